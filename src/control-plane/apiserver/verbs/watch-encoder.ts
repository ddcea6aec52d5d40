import { apiVersionOf, encodeJson, type Json, type KubeObject } from "../../../kube/meta/index.ts";
import { encodeProtobuf, encodeWatchEvent } from "../../../kube/schema/index.ts";
import { type Bytes, concatBytes, listKey, utf8 } from "../../../lib/base/index.ts";
import { canServeStoredBytes, getStorageCodec } from "../registry/index.ts";
import type { ResourceRow, ServedVersion } from "../resources/index.ts";
import type { CachedObject, EncodedForm } from "../storage/index.ts";
import type { Exchange } from "./exchange.ts";
import type { Output } from "./negotiation.ts";
import { findEncodedForm, findKindSchema, table, toPartialObjectMetadata } from "./respond.ts";

// Encodes watch events in the form that a client requested: in JSON or protobuf, and as whole objects, Tables or only metadata.
// `Output` describes that form. `Exchange` is the context of the watch request, and includes the resource and API version that were
// found for its URL.
//
// Two shortcuts save work:
// - Watches that request the same form share each encoded event, which is memoized on the object in the watch cache.
// - If a client wants the object as JSON in its storage version, the stored JSON is sent without being parsed.

type EventType = "ADDED" | "MODIFIED" | "DELETED" | "BOOKMARK" | "ERROR";

/** A watch event before it is encoded. A deleted object is sent in its last state, with the revision that deleted it. */
export interface OutgoingEvent {
  readonly type: EventType;
  readonly object: CachedObject;
  readonly revision: number;
  /** The encoded event. It is undefined until `encodeShared` has encoded it. */
  bytes: Bytes | undefined;
}

export const eventOf = (type: EventType, object: CachedObject, revision = object.revision): OutgoingEvent => ({
  type,
  object,
  revision,
  bytes: undefined,
});

/** Returns a key that is equal for all watch requests whose events are encoded identically. */
export function buildEncodingKey(exchange: Exchange, output: Output): string {
  const { row: resource, version } = exchange.found;
  const includeObject = exchange.info.query.get("includeObject") ?? "";
  // A CRD gets a new serial number when it is updated, so encodings for its former schema are not reused.
  const crdSerial = String(resource.custom?.serial ?? "");
  return listKey([resource.group, version.name, output.format, output.as, output.metaVersion, includeObject, crdSerial]);
}

export class WatchEncoder {
  /** The watch request. If several watches share this encoder, it is the request of the first one. */
  readonly #exchange: Exchange;
  readonly #resource: ResourceRow;
  readonly #version: ServedVersion;
  readonly #output: Output;
  readonly #encodingKey: string;
  readonly #initialEvents: EncodedForm | undefined;

  constructor(exchange: Exchange, output: Output, encodingKey: string) {
    this.#exchange = exchange;
    this.#resource = exchange.found.row;
    this.#version = exchange.found.version;
    this.#output = output;
    this.#encodingKey = encodingKey;
    this.#initialEvents = findEncodedForm(exchange, output, "event");
  }

  /** Encodes a change once for all watches that receive it. */
  encodeShared(event: OutgoingEvent): Bytes {
    event.bytes ??= event.object.memo(`${event.type} ${this.#encodingKey} ${event.revision}`, () => this.encodeEvent(event));
    return event.bytes;
  }

  /** Encodes the event that a watch begins with for an object. Other watches that begin soon get the same bytes. */
  encodeInitial(event: OutgoingEvent): Bytes {
    const encode = (): Bytes => this.encodeEvent(event);
    return this.#initialEvents === undefined || this.#canSendStoredJson(event) ? encode() : this.#initialEvents.get(event.object, encode);
  }

  /** Encodes an event. If possible, it reuses the object's stored JSON, which the cache holds as either a string or bytes. */
  encodeEvent(event: OutgoingEvent): Bytes {
    const text = this.encodeFromStoredString(event);
    if (text !== undefined) return utf8(text);

    if (this.#canSendStoredJson(event)) {
      const storedJson = event.object.storedJsonBytes(getStorageCodec(this.#resource).decode);
      if (storedJson) return concatBytes([utf8(`{"type":"${event.type}","object":`), storedJson, utf8("}\n")]);
    }

    if (this.#output.as === "Table") return this.encodeTableEvent(event, /* hasColumns */ false);
    return this.encodeFrame(event.type, this.toClientObject(event));
  }

  /** Returns the encoded event as a string, if the cache holds the object's JSON as a string and it can be sent unchanged. */
  encodeFromStoredString(event: OutgoingEvent): string | undefined {
    const text = this.#canSendStoredJson(event) ? event.object.storedJsonString : undefined;
    return text && eventText(event.type, text);
  }

  #canSendStoredJson({ object, revision }: OutgoingEvent): boolean {
    const wantsPlainJson = this.#output.as === "object" && this.#output.format === "json";
    // A DELETED event carries a newer resourceVersion than the stored object, which must then be encoded again.
    return wantsPlainJson && canServeStoredBytes(this.#resource, this.#version) && revision === object.revision;
  }

  /** Encodes an event as a Table with one row. If `hasColumns` is true, the table includes its column definitions. */
  encodeTableEvent(event: OutgoingEvent, hasColumns: boolean): Bytes {
    return this.encodeFrame(event.type, this.#toTable(this.#decodeForClient(event), hasColumns));
  }

  encodeBookmark(metadata: KubeObject["metadata"], hasColumns: boolean): Bytes {
    const { group, kind } = this.#resource;
    const object: KubeObject = { kind, apiVersion: apiVersionOf({ group, version: this.#version.name }), metadata };
    return this.encodeFrame("BOOKMARK", this.#output.as === "Table" ? this.#toTable(object, hasColumns) : this.#inRequestedForm(object));
  }

  /** Returns the event's object in the requested API version, reduced to its metadata if the client asked for that. */
  toClientObject(event: OutgoingEvent): KubeObject {
    return this.#inRequestedForm(this.#decodeForClient(event));
  }

  /** Encodes one message of the response stream: a line of JSON, or a length-prefixed protobuf message. */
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

  #decodeForClient({ object: cached, revision }: OutgoingEvent): KubeObject {
    const stored = cached.object(getStorageCodec(this.#resource).decode);
    const atRevision =
      revision === cached.revision ? stored : { ...stored, metadata: { ...stored.metadata, resourceVersion: String(revision) } };
    if (!this.#version.conversion) return atRevision;
    // Webhook conversions have already been done by the time an event gets here, so the conversion below is synchronous.
    const converted = this.#version.conversion.fromStored([atRevision]);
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
