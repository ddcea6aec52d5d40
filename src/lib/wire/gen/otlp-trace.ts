// Made by scripts/generate-codecs.ts from proto/otlp/trace.proto. Do not edit.
import type { Bytes } from "../../base/index.ts";
import { EMPTY, Reader, readFixed64, readSigned, Writer, writeCounter, writeFixed64 } from "../protobuf.ts";

export interface ExportTraceServiceRequest {
  resourceSpans: readonly ResourceSpans[];
}
export interface ExportTraceServiceRequestInit {
  readonly resourceSpans?: readonly ResourceSpansInit[] | undefined;
}
export const ExportTraceServiceRequest = {
  encode(m: ExportTraceServiceRequestInit, w: Writer = Writer.create()): Writer {
    if (m.resourceSpans) for (const x of m.resourceSpans) ResourceSpans.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ExportTraceServiceRequest {
    const m: ExportTraceServiceRequest = { resourceSpans: [] };
    const resourceSpans: ResourceSpans[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          resourceSpans.push(ResourceSpans.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ExportTraceServiceRequest runs past its end");
    m.resourceSpans = resourceSpans;
    return m;
  },
  bytes(m: ExportTraceServiceRequestInit): Uint8Array {
    return ExportTraceServiceRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ExportTraceServiceRequest {
    return ExportTraceServiceRequest.decode(Reader.create(bytes));
  },
};

export interface ExportTraceServiceResponse {
}
export interface ExportTraceServiceResponseInit {
}
export const ExportTraceServiceResponse = {
  encode(_m: ExportTraceServiceResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): ExportTraceServiceResponse {
    const m: ExportTraceServiceResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ExportTraceServiceResponse runs past its end");
    return m;
  },
  bytes(m: ExportTraceServiceResponseInit): Uint8Array {
    return ExportTraceServiceResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ExportTraceServiceResponse {
    return ExportTraceServiceResponse.decode(Reader.create(bytes));
  },
};

export interface ResourceSpans {
  resource: Resource | undefined;
  scopeSpans: readonly ScopeSpans[];
}
export interface ResourceSpansInit {
  readonly resource?: ResourceInit | undefined;
  readonly scopeSpans?: readonly ScopeSpansInit[] | undefined;
}
export const ResourceSpans = {
  encode(m: ResourceSpansInit, w: Writer = Writer.create()): Writer {
    if (m.resource !== undefined) Resource.encode(m.resource, w.uint32(10).fork()).ldelim();
    if (m.scopeSpans) for (const x of m.scopeSpans) ScopeSpans.encode(x, w.uint32(18).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ResourceSpans {
    const m: ResourceSpans = { resource: undefined, scopeSpans: [] };
    const scopeSpans: ScopeSpans[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.resource = Resource.decode(r, r.uint32() + r.pos);
          break;
        case 18:
          scopeSpans.push(ScopeSpans.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ResourceSpans runs past its end");
    m.scopeSpans = scopeSpans;
    return m;
  },
  bytes(m: ResourceSpansInit): Uint8Array {
    return ResourceSpans.encode(m).finish();
  },
  from(bytes: Uint8Array): ResourceSpans {
    return ResourceSpans.decode(Reader.create(bytes));
  },
};

export interface Resource {
  attributes: readonly KeyValue[];
}
export interface ResourceInit {
  readonly attributes?: readonly KeyValueInit[] | undefined;
}
export const Resource = {
  encode(m: ResourceInit, w: Writer = Writer.create()): Writer {
    if (m.attributes) for (const x of m.attributes) KeyValue.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): Resource {
    const m: Resource = { attributes: [] };
    const attributes: KeyValue[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          attributes.push(KeyValue.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Resource runs past its end");
    m.attributes = attributes;
    return m;
  },
  bytes(m: ResourceInit): Uint8Array {
    return Resource.encode(m).finish();
  },
  from(bytes: Uint8Array): Resource {
    return Resource.decode(Reader.create(bytes));
  },
};

export interface ScopeSpans {
  scope: InstrumentationScope | undefined;
  spans: readonly Span[];
}
export interface ScopeSpansInit {
  readonly scope?: InstrumentationScopeInit | undefined;
  readonly spans?: readonly SpanInit[] | undefined;
}
export const ScopeSpans = {
  encode(m: ScopeSpansInit, w: Writer = Writer.create()): Writer {
    if (m.scope !== undefined) InstrumentationScope.encode(m.scope, w.uint32(10).fork()).ldelim();
    if (m.spans) for (const x of m.spans) Span.encode(x, w.uint32(18).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ScopeSpans {
    const m: ScopeSpans = { scope: undefined, spans: [] };
    const spans: Span[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.scope = InstrumentationScope.decode(r, r.uint32() + r.pos);
          break;
        case 18:
          spans.push(Span.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ScopeSpans runs past its end");
    m.spans = spans;
    return m;
  },
  bytes(m: ScopeSpansInit): Uint8Array {
    return ScopeSpans.encode(m).finish();
  },
  from(bytes: Uint8Array): ScopeSpans {
    return ScopeSpans.decode(Reader.create(bytes));
  },
};

export interface InstrumentationScope {
  name: string;
  version: string;
}
export interface InstrumentationScopeInit {
  readonly name?: string | undefined;
  readonly version?: string | undefined;
}
export const InstrumentationScope = {
  encode(m: InstrumentationScopeInit, w: Writer = Writer.create()): Writer {
    if (m.name) w.uint32(10).string(m.name);
    if (m.version) w.uint32(18).string(m.version);
    return w;
  },
  decode(r: Reader, end: number = r.len): InstrumentationScope {
    const m: InstrumentationScope = { name: "", version: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.name = r.string();
          break;
        case 18:
          m.version = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("InstrumentationScope runs past its end");
    return m;
  },
  bytes(m: InstrumentationScopeInit): Uint8Array {
    return InstrumentationScope.encode(m).finish();
  },
  from(bytes: Uint8Array): InstrumentationScope {
    return InstrumentationScope.decode(Reader.create(bytes));
  },
};

export interface Span {
  traceId: Bytes;
  spanId: Bytes;
  parentSpanId: Bytes;
  name: string;
  kind: number;
  startTimeUnixNano: bigint;
  endTimeUnixNano: bigint;
  attributes: readonly KeyValue[];
  links: readonly Link[];
  status: SpanStatus | undefined;
}
export interface SpanInit {
  readonly traceId?: Bytes | undefined;
  readonly spanId?: Bytes | undefined;
  readonly parentSpanId?: Bytes | undefined;
  readonly name?: string | undefined;
  readonly kind?: number | undefined;
  readonly startTimeUnixNano?: bigint | undefined;
  readonly endTimeUnixNano?: bigint | undefined;
  readonly attributes?: readonly KeyValueInit[] | undefined;
  readonly links?: readonly LinkInit[] | undefined;
  readonly status?: SpanStatusInit | undefined;
}
export const Span = {
  encode(m: SpanInit, w: Writer = Writer.create()): Writer {
    if (m.traceId?.length) w.uint32(10).bytes(m.traceId);
    if (m.spanId?.length) w.uint32(18).bytes(m.spanId);
    if (m.parentSpanId?.length) w.uint32(34).bytes(m.parentSpanId);
    if (m.name) w.uint32(42).string(m.name);
    if (m.kind) w.uint32(48).int32(m.kind);
    if (m.startTimeUnixNano) writeFixed64(w.uint32(57), m.startTimeUnixNano);
    if (m.endTimeUnixNano) writeFixed64(w.uint32(65), m.endTimeUnixNano);
    if (m.attributes) for (const x of m.attributes) KeyValue.encode(x, w.uint32(74).fork()).ldelim();
    if (m.links) for (const x of m.links) Link.encode(x, w.uint32(106).fork()).ldelim();
    if (m.status !== undefined) SpanStatus.encode(m.status, w.uint32(122).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): Span {
    const m: Span = { traceId: EMPTY, spanId: EMPTY, parentSpanId: EMPTY, name: "", kind: 0, startTimeUnixNano: 0n, endTimeUnixNano: 0n, attributes: [], links: [], status: undefined };
    const attributes: KeyValue[] = [];
    const links: Link[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.traceId = r.bytes();
          break;
        case 18:
          m.spanId = r.bytes();
          break;
        case 34:
          m.parentSpanId = r.bytes();
          break;
        case 42:
          m.name = r.string();
          break;
        case 48:
          m.kind = r.int32();
          break;
        case 57:
          m.startTimeUnixNano = readFixed64(r);
          break;
        case 65:
          m.endTimeUnixNano = readFixed64(r);
          break;
        case 74:
          attributes.push(KeyValue.decode(r, r.uint32() + r.pos));
          break;
        case 106:
          links.push(Link.decode(r, r.uint32() + r.pos));
          break;
        case 122:
          m.status = SpanStatus.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Span runs past its end");
    m.attributes = attributes;
    m.links = links;
    return m;
  },
  bytes(m: SpanInit): Uint8Array {
    return Span.encode(m).finish();
  },
  from(bytes: Uint8Array): Span {
    return Span.decode(Reader.create(bytes));
  },
};

export interface Link {
  traceId: Bytes;
  spanId: Bytes;
}
export interface LinkInit {
  readonly traceId?: Bytes | undefined;
  readonly spanId?: Bytes | undefined;
}
export const Link = {
  encode(m: LinkInit, w: Writer = Writer.create()): Writer {
    if (m.traceId?.length) w.uint32(10).bytes(m.traceId);
    if (m.spanId?.length) w.uint32(18).bytes(m.spanId);
    return w;
  },
  decode(r: Reader, end: number = r.len): Link {
    const m: Link = { traceId: EMPTY, spanId: EMPTY };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.traceId = r.bytes();
          break;
        case 18:
          m.spanId = r.bytes();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Link runs past its end");
    return m;
  },
  bytes(m: LinkInit): Uint8Array {
    return Link.encode(m).finish();
  },
  from(bytes: Uint8Array): Link {
    return Link.decode(Reader.create(bytes));
  },
};

export interface SpanStatus {
  message: string;
  code: number;
}
export interface SpanStatusInit {
  readonly message?: string | undefined;
  readonly code?: number | undefined;
}
export const SpanStatus = {
  encode(m: SpanStatusInit, w: Writer = Writer.create()): Writer {
    if (m.message) w.uint32(18).string(m.message);
    if (m.code) w.uint32(24).int32(m.code);
    return w;
  },
  decode(r: Reader, end: number = r.len): SpanStatus {
    const m: SpanStatus = { message: "", code: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 18:
          m.message = r.string();
          break;
        case 24:
          m.code = r.int32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("SpanStatus runs past its end");
    return m;
  },
  bytes(m: SpanStatusInit): Uint8Array {
    return SpanStatus.encode(m).finish();
  },
  from(bytes: Uint8Array): SpanStatus {
    return SpanStatus.decode(Reader.create(bytes));
  },
};

export interface KeyValue {
  key: string;
  value: AnyValue | undefined;
}
export interface KeyValueInit {
  readonly key?: string | undefined;
  readonly value?: AnyValueInit | undefined;
}
export const KeyValue = {
  encode(m: KeyValueInit, w: Writer = Writer.create()): Writer {
    if (m.key) w.uint32(10).string(m.key);
    if (m.value !== undefined) AnyValue.encode(m.value, w.uint32(18).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): KeyValue {
    const m: KeyValue = { key: "", value: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.key = r.string();
          break;
        case 18:
          m.value = AnyValue.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("KeyValue runs past its end");
    return m;
  },
  bytes(m: KeyValueInit): Uint8Array {
    return KeyValue.encode(m).finish();
  },
  from(bytes: Uint8Array): KeyValue {
    return KeyValue.decode(Reader.create(bytes));
  },
};

export interface AnyValue {
  stringValue: string;
  intValue: number;
}
export interface AnyValueInit {
  readonly stringValue?: string | undefined;
  readonly intValue?: number | undefined;
}
export const AnyValue = {
  encode(m: AnyValueInit, w: Writer = Writer.create()): Writer {
    if (m.stringValue) w.uint32(10).string(m.stringValue);
    if (m.intValue) writeCounter(w.uint32(24), m.intValue);
    return w;
  },
  decode(r: Reader, end: number = r.len): AnyValue {
    const m: AnyValue = { stringValue: "", intValue: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.stringValue = r.string();
          break;
        case 24:
          m.intValue = readSigned(r);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("AnyValue runs past its end");
    return m;
  },
  bytes(m: AnyValueInit): Uint8Array {
    return AnyValue.encode(m).finish();
  },
  from(bytes: Uint8Array): AnyValue {
    return AnyValue.decode(Reader.create(bytes));
  },
};

export const TraceServiceService = {
  export: { path: "/opentelemetry.proto.collector.trace.v1.TraceService/Export", request: ExportTraceServiceRequest, response: ExportTraceServiceResponse, requestStream: false, responseStream: false },
} as const;
