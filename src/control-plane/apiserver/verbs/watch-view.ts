import { apiVersionOf, type Json, type KubeObject } from "../../../kube/meta/index.js";
import { encodeJson, encodeProtobuf, encodeWatchEvent } from "../../../kube/schema/index.js";
import { type Bytes, concatBytes, listKey, utf8 } from "../../../lib/base/index.js";
import { canServeStoredBytes, getStorageCodec, prefixOf } from "../registry/index.js";
import type { CacheChange, CachedObject } from "../storage/index.js";
import { type Api, type Exchange, targetOf } from "./exchange.js";
import type { Output } from "./negotiation.js";
import type { ListOptions } from "./options.js";
import { findKindSchema, table, toPartialObjectMetadata } from "./respond.js";
import type { Filter } from "./selection.js";

type EventType = "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK" | "ERROR";

/** A watch event before it is encoded. A deleted object is sent in its last state, with the revision that deleted it. */
export interface ViewEvent {
  readonly type: EventType;
  readonly object: CachedObject;
  readonly revision: number;
  /** The encoded event. It is undefined until `encodeShared` has encoded it. */
  bytes: Bytes | undefined;
}
export const eventOf = (type: EventType, object: CachedObject, revision = object.revision): ViewEvent => ({
  type,
  object,
  revision,
  bytes: undefined,
});

export interface WatchViewOptions {
  /** The requested response. `format` is the encoding, and `as` selects whole objects, a Table or only the objects' metadata. */
  readonly output: Output;
  readonly options: ListOptions;
  readonly filter: Filter;
}
const VIEWS = new WeakMap<Api, Map<string, WatchView>>();

/**
 * Selects and encodes the events of a watch. Identical watches share one view, so that each change is selected and encoded
 * only once.
 *
 * An `Exchange` is an authorized request. Its `found` field is the result of looking up the request's URL in the table of served
 * resources: `row` describes the resource (its group, kind and so on), and `version` is the requested API version.
 */
export class WatchView {
  /** The key prefix of the watched objects. */
  readonly prefix: string;
  /** The request of the first watch that joined this view. */
  readonly #exchange: Exchange;
  readonly #output: Output;
  readonly #filter: Filter;
  /** Views with the same key produce identical encodings, and share the bytes of an event. */
  readonly #encodingKey: string;
  readonly #unregister: () => void;
  #watchCount = 0;
  #lastChange: CacheChange | undefined;
  #lastEvent: ViewEvent | undefined;

  private constructor(exchange: Exchange, { output, filter }: WatchViewOptions, encodingKey: string, unregister: () => void) {
    this.prefix = prefixOf(targetOf(exchange));
    this.#exchange = exchange;
    this.#output = output;
    this.#filter = filter;
    this.#encodingKey = encodingKey;
    this.#unregister = unregister;
  }
  /** Each call must be paired with one call of `leave`. */
  static join(exchange: Exchange, viewOptions: WatchViewOptions): WatchView {
    const { row, version } = exchange.found;
    const { output, options } = viewOptions;
    const includeObject = exchange.info.query.get("includeObject") ?? "";
    const encodingKey = listKey([
      row.group,
      version.name,
      output.format,
      output.as,
      output.metaVersion,
      includeObject,
      // `serial` changes when a CRD is updated, so encodings for its former schema are not reused.
      String(row.custom?.serial ?? ""),
    ]);
    const key = listKey([encodingKey, prefixOf(targetOf(exchange)), exchange.info.name, options.labelSelector, options.fieldSelector]);
    const views = VIEWS.get(exchange.api) ?? new Map<string, WatchView>();
    const view = views.get(key) ?? new WatchView(exchange, viewOptions, encodingKey, () => views.delete(key));
    VIEWS.set(exchange.api, views.set(key, view));
    view.#watchCount++;
    return view;
  }
  leave(): void {
    this.#watchCount--;
    if (this.#watchCount === 0) this.#unregister();
  }

  selects(object: CachedObject | undefined): object is CachedObject {
    // If the watch has no selector, the object does not have to be decoded.
    const { selectsEverything } = this.#filter;
    return object !== undefined && (selectsEverything || this.#filter.matches(object));
  }
  /** Returns undefined if the change does not concern this view. */
  eventForChange(change: CacheChange): ViewEvent | undefined {
    if (change === this.#lastChange) return this.#lastEvent;
    const event = this.#select(change);
    // Cache the result only if other watches can reuse it, because it keeps the objects alive.
    if (this.#watchCount > 1) [this.#lastChange, this.#lastEvent] = [change, event];
    return event;
  }
  /** An object that enters or leaves the selection is added or deleted for these clients. */
  #select({ key, object, previous, revision }: CacheChange): ViewEvent | undefined {
    if (!key.startsWith(this.prefix)) return undefined;
    if (this.selects(object)) return eventOf(this.selects(previous) ? "MODIFIED" : "ADDED", object);
    return this.selects(previous) ? eventOf("DELETED", previous, revision) : undefined;
  }

  /** Encodes a change once for all watches that receive it. */
  encodeShared(event: ViewEvent): Bytes {
    event.bytes ??= event.object.memo(`${event.type} ${this.#encodingKey} ${event.revision}`, () => this.encodeEvent(event));
    return event.bytes;
  }
  /** Encodes an event. If possible, it reuses the object's stored JSON, which the cache holds as either a string or bytes. */
  encodeEvent(event: ViewEvent): Bytes {
    const text = this.encodeFromStoredString(event);
    if (text !== undefined) return utf8(text);
    const stored = this.#canSendStoredJson(event)
      ? event.object.storedJsonBytes(getStorageCodec(this.#exchange.found.row).decode)
      : undefined;
    if (stored) return concatBytes([utf8(`{"type":"${event.type}","object":`), stored, utf8("}\n")]);
    return this.#output.as === "Table"
      ? this.encodeTableEvent(event, /* hasColumns */ false)
      : this.encodeFrame(event.type, this.toClientObject(event));
  }
  /** Returns the encoded event as a string, if the cache holds the object's JSON as a string and it can be sent unchanged. */
  encodeFromStoredString(event: ViewEvent): string | undefined {
    const text = this.#canSendStoredJson(event) ? event.object.storedJsonString : undefined;
    return text && eventText(event.type, text);
  }
  #canSendStoredJson({ object, revision }: ViewEvent): boolean {
    const { row, version } = this.#exchange.found;
    return (
      this.#output.as === "object" && this.#output.format === "json" && canServeStoredBytes(row, version) && revision === object.revision
    );
  }
  /** Encodes an event as a Table with one row. If `hasColumns` is true, the table includes its column definitions. */
  encodeTableEvent(event: ViewEvent, hasColumns: boolean): Bytes {
    return this.encodeFrame(event.type, this.#toTable(this.#decodeForClient(event), hasColumns));
  }
  encodeBookmark(metadata: KubeObject["metadata"], hasColumns: boolean): Bytes {
    const { row, version } = this.#exchange.found;
    const object: KubeObject = { kind: row.kind, apiVersion: apiVersionOf({ group: row.group, version: version.name }), metadata };
    return this.encodeFrame("BOOKMARK", this.#output.as === "Table" ? this.#toTable(object, hasColumns) : this.#inRequestedForm(object));
  }
  toClientObject(event: ViewEvent): KubeObject {
    return this.#inRequestedForm(this.#decodeForClient(event));
  }
  encodeFrame(type: EventType, object: KubeObject | Json): Bytes {
    if (this.#output.format !== "protobuf") return utf8(eventText(type, encodeJson(object)));
    return lengthPrefixed(encodeWatchEvent(type, encodeProtobuf(object as KubeObject, findKindSchema(object as KubeObject))));
  }

  /** Returns the object, or only its metadata if the client requested that. */
  #inRequestedForm(object: KubeObject): KubeObject {
    return this.#output.as === "object" ? object : toPartialObjectMetadata(object, this.#metaVersion());
  }
  #metaVersion(): string {
    return apiVersionOf({ group: "meta.k8s.io", version: this.#output.metaVersion });
  }
  #toTable(object: KubeObject, hasColumns: boolean): KubeObject {
    // Compute the table's ages from the current time, not from the start of the request.
    const exchangeNow = { ...this.#exchange, nowMs: this.#exchange.api.clock.wallMs() };
    return table(exchangeNow, [object], this.#metaVersion(), { resourceVersion: object.metadata.resourceVersion ?? "" }, hasColumns);
  }
  #decodeForClient({ object: cached, revision }: ViewEvent): KubeObject {
    const { row, version } = this.#exchange.found;
    // Webhook conversions have already been done by the time an event gets here, so the conversion below is synchronous.
    const stored = cached.object(getStorageCodec(row).decode);
    const atRevision =
      revision === cached.revision ? stored : { ...stored, metadata: { ...stored.metadata, resourceVersion: String(revision) } };
    if (!version.conversion) return atRevision;
    const converted = version.conversion.fromStored([atRevision]);
    return (converted as readonly KubeObject[])[0] as KubeObject;
  }
}

const eventText = (type: EventType, json: string): string => `{"type":"${type}","object":${json}}\n`;

/** A frame of a protobuf stream: four bytes of length, then the message. */
function lengthPrefixed(message: Bytes): Bytes {
  const frame = Buffer.allocUnsafe(4 + message.length);
  frame.writeUInt32BE(message.length);
  frame.set(message, 4);
  return frame;
}
