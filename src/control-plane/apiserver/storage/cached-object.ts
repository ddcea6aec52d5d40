import { asRead, equalJson, isObject, type Json, type JsonObject, type KubeObject, sharing } from "../../../kube/meta/index.ts";
import { asBuffer, asciiText, type Bytes, keptBytes, utf8, utf8Text, verify } from "../../../lib/base/index.ts";
import { formatOf, isComplete, itemPieces, itemText, textWithRevision, withRevision } from "./codec.ts";
import type { Sought } from "./differences.ts";
import { deepFreeze, type Encoded } from "./handover.ts";
import type { LargeObjects } from "./large-objects.ts";
import { TEXT_BYTES_MAX } from "./limits.ts";
import type { Packed, Packer } from "./packed.ts";
import type { Stored } from "./types.ts";

/** Reads stored bytes: our JSON, and what another apiserver or an earlier release wrote. */
export interface DecodeStored {
  (value: Bytes): KubeObject;
  /** The same for the text of a value that is complete. */
  readonly fromText?: (text: string) => KubeObject;
  /** The bytes as they would be written today. Absent: whatever is stored of the kind is handed out as it is. */
  readonly complete?: (object: KubeObject) => Bytes;
}

/** The newest object of each kind: the next one shares its equal parts. */
const newest = new WeakMap<DecodeStored, KubeObject>();

/** With its revision where the text has it. */
function revised(metadata: JsonObject, revision: number): JsonObject {
  const all: JsonObject = {};
  for (const key in metadata) {
    all[key] = metadata[key] as Json;
    if (key === "uid") all["resourceVersion"] = String(revision);
  }
  return all;
}

/** What objects of one kind share. */
export interface RetentionPolicy {
  /** This is set for kinds with many objects that are rarely read once their change is no longer recent. */
  readonly packer?: Packer | undefined;
  /** Hears of what is decoded, and has large objects forgotten. */
  readonly large?: LargeObjects | undefined;
  /** Its bytes stay. */
  readonly isPinned?: true;
}
const AS_IT_IS: RetentionPolicy = {};
/** The change is recent, and nothing was made of the object yet. */
const NOTHING_MADE: ReadonlyMap<string, unknown> = new Map();

/** A stored object with its derived forms: decoded once, and encoded once per format, for all requests. */
export class CachedObject implements Stored {
  readonly key: string;
  readonly revision: number;
  /** Of its value, in bytes. */
  readonly size: number;
  /** The value, or what it can be made of again. Only a complete value is kept in another form than bytes. */
  #value: Bytes | string | Packed;
  #retention: RetentionPolicy;
  #object: KubeObject | undefined;
  #decodedBy: DecodeStored | undefined;
  #encoded: Encoded | undefined;
  /** The value as it would be written today, where that is not what is stored. */
  #today: Bytes | undefined;
  /** What was made of it for watchers, while its change is recent. */
  #memo: ReadonlyMap<string, unknown> | undefined;

  /** `encoded`: what the bytes were made of, where that is at hand. */
  constructor(from: Stored, encoded?: Encoded, retention = AS_IT_IS) {
    this.key = from.key;
    this.#value = from.value;
    this.size = from.value.length;
    this.revision = from.revision;
    this.#encoded = encoded;
    this.#retention = retention;
  }

  /**
   * For the cache. The store's bytes may be a view of a larger buffer, which they would keep alive. Most values become a text: V8 moves texts together,
   * while one value keeps a whole slab of bytes alive, and each 64 MB of them begin a full collection, however large the heap is.
   */
  static toKeep(from: Stored, encoded: Encoded | undefined, retention: RetentionPolicy): CachedObject {
    const { value } = from;
    const object = new CachedObject(from, encoded, retention);
    object.#value = (value.length <= TEXT_BYTES_MAX && isComplete(value) ? asciiText(value) : undefined) ?? keptBytes(value);
    return object;
  }

  get value(): Bytes {
    return this.#value instanceof Uint8Array ? this.#value : utf8(this.#text as string);
  }
  /** From now on `value` is the same bytes at each call, so that they can be the key of a map. */
  pin(): void {
    if (!this.#retention.isPinned) this.#retention = { large: this.#retention.large, isPinned: true };
    if (!(this.#value instanceof Uint8Array)) this.#value = keptBytes(this.value);
  }
  /** undefined: it is kept as bytes. */
  get #text(): string | undefined {
    const value = this.#value;
    if (typeof value === "string") return value;
    return value instanceof Uint8Array ? undefined : value.text(this.key);
  }
  get #isPacked(): boolean {
    return typeof this.#value !== "string" && !(this.#value instanceof Uint8Array);
  }
  get #isComplete(): boolean {
    return !(this.#value instanceof Uint8Array) || isComplete(this.#value);
  }

  /** Returns the JSON in the current storage format without copying it, or undefined if the object is stored in another form. */
  get searchable(): string | Buffer | undefined {
    return this.#text ?? (this.#isComplete ? asBuffer(this.value) : undefined);
  }
  get isJson(): boolean {
    return this.#isComplete || formatOf(this.value) === "json";
  }
  /** False: the key that it is encrypted with is not there. To decode it fails. */
  get isReadable(): boolean {
    return this.#isComplete || formatOf(this.value) !== "encrypted";
  }
  /** The shared object, in the storage version, with its resourceVersion: copy it before you change it. */
  object(decode: DecodeStored): KubeObject {
    // A custom kind's schema can change, and each of its versions decodes the bytes differently.
    if (this.#isPacked) return this.#decode(decode);
    if (this.#object === undefined || this.#decodedBy !== decode) {
      this.#object = this.#decode(decode);
      this.#decodedBy = decode;
      this.#retention.large?.note(this);
    }
    return this.#object;
  }
  /** False: no text in the object is this one, which needs no escapes in JSON. Packed objects are told apart by it without being decoded. */
  mayHave(text: Sought): boolean {
    const value = this.#value;
    return typeof value === "string" || value instanceof Uint8Array || value.mayHave(text, this.key);
  }
  /** Decoded anew at the next use: the bytes mean something else by now, or it takes much memory. */
  forget(): void {
    this.#object = undefined;
    this.#decodedBy = undefined;
    this.#today = undefined;
  }
  /** Returns true if the object is already decoded or is packed, so that decoding ahead would gain nothing. */
  isDecoded(decode: DecodeStored): boolean {
    return this.#isPacked || (this.#object !== undefined && this.#decodedBy === decode);
  }
  #decode(decode: DecodeStored): KubeObject {
    const object = this.#unchanged(decode) ?? this.#read(decode);
    newest.set(decode, object);
    // With assertions on, the object is frozen, so that code that changes a shared object fails at once.
    verify("what is read from bytes is frozen like what was handed over", () => deepFreeze(object) || !Object.isFrozen(object));
    return object;
  }
  #read(decode: DecodeStored): KubeObject {
    const text = decode.fromText && this.#text;
    const object = (text === undefined ? undefined : decode.fromText?.(text)) ?? decode(this.value);
    object.metadata.resourceVersion = String(this.revision);
    return sharing(object, newest.get(decode));
  }
  #unchanged(decode: DecodeStored): KubeObject | undefined {
    const encoded = this.#encoded;
    this.#encoded = undefined;
    if (encoded?.decode !== decode) return undefined;
    sharing(encoded.object, newest.get(decode));
    if (!deepFreeze(encoded.object)) return undefined;
    verify("an object handed over reads as its bytes", () => equalJson(encoded.object as Json, decode(this.value) as Json));
    return { ...encoded.object, metadata: { ...encoded.object.metadata, resourceVersion: String(this.revision) } };
  }
  /** A copy equal to the parsed JSON, if the decoded object is available, because that is cheaper. */
  copy(decode: DecodeStored): Json | undefined {
    const copy = this.#copy(decode);
    verify("a copy says what the bytes say", () => {
      const json = this.storedJsonBytes(decode);
      return copy === undefined || json === undefined || equalJson(copy, decode(json) as Json);
    });
    return copy;
  }
  #copy(decode: DecodeStored): Json | undefined {
    if (this.#object !== undefined && this.#decodedBy === decode) return asRead(this.#object);
    if (this.#encoded?.decode !== decode) return undefined;
    const copy = asRead(this.#encoded.object);
    if (isObject(copy)) copy["metadata"] = revised(copy["metadata"] as JsonObject, this.revision);
    return copy;
  }
  /** The object was not used while its change was recent: from now on, keep only its bytes. */
  settle(): void {
    this.#encoded = undefined;
  }

  /** Its JSON can be had without decoding. */
  isEncoded(decode: DecodeStored): boolean {
    return this.#isComplete || this.#today !== undefined || (decode.complete === undefined && formatOf(this.value) === "json");
  }
  /** The JSON of the storage version, its resourceVersion included. What was not written today is decoded for it, once. */
  storedJsonBytes(decode: DecodeStored): Bytes | undefined {
    const text = this.storedJsonString;
    if (text !== undefined) return utf8(text);
    const json = this.#json(decode);
    return json && withRevision(json, this.revision);
  }
  /** The same as text, where no bytes are kept: they would be made of it, and many together take a quarter of the time. */
  get storedJsonString(): string | undefined {
    const stored = this.#text;
    const text = stored && textWithRevision(stored, this.revision);
    verify("the text says what the bytes say", () => {
      const bytes = withRevision(this.value, this.revision);
      return bytes === undefined || text === undefined || text === utf8Text(bytes);
    });
    return text;
  }
  /** The same as an item of a list: as text, or in pieces. */
  storedItem(decode: DecodeStored): string | readonly Bytes[] | undefined {
    const text = this.#text;
    if (text !== undefined) return itemText(text, this.revision);
    const json = this.#json(decode);
    return json && itemPieces(json, this.revision);
  }
  #json(decode: DecodeStored): Bytes | undefined {
    const { value } = this;
    if (isComplete(value)) return value;
    if (decode.complete === undefined) return formatOf(value) === "json" ? value : undefined;
    this.#today ??= decode.complete(this.object(decode));
    return this.#today;
  }

  /** Set while the change is being sent to watchers. */
  set isRecent(isRecent: boolean) {
    if (isRecent) {
      this.#memo ??= NOTHING_MADE;
      return;
    }
    this.#memo = undefined;
    this.#pack(this.#retention.packer);
  }
  /** Another version took its place: only watches that begin in the past read it. */
  supersede(packer: Packer): void {
    this.#pack(packer);
  }
  #pack(packer: Packer | undefined): void {
    if (packer === undefined || this.#isPacked || !this.#isComplete || this.#retention.isPinned) return;
    const text = this.#text ?? utf8Text(this.value);
    const packed = packer.pack(text, this.key);
    if (packed === undefined) return;
    verify("a packed value has the same text", () => packed.text(this.key) === text);
    this.#value = packed;
    this.settle();
    this.forget();
  }
  /** Caches the result of `make` by name while the change is recent: many watchers need it at the same time, and hardly any later. */
  memo<T>(name: string, make: () => T): T {
    if (this.#memo === undefined) return make();
    if (!this.#memo.has(name)) this.#memo = new Map([...this.#memo, [name, make()]]);
    return this.#memo.get(name) as T;
  }
}
