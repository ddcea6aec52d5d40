// Made by scripts/generate-codecs.ts from proto/grpc/health.proto. Do not edit.
import { Reader, Writer } from "../protobuf.ts";

export const HealthCheckResponseServingStatus = { UNKNOWN: 0, SERVING: 1, NOT_SERVING: 2, SERVICE_UNKNOWN: 3 } as const;

export interface HealthCheckRequest {
  service: string;
}
export interface HealthCheckRequestInit {
  readonly service?: string | undefined;
}
export const HealthCheckRequest = {
  encode(m: HealthCheckRequestInit, w: Writer = Writer.create()): Writer {
    if (m.service) w.uint32(10).string(m.service);
    return w;
  },
  decode(r: Reader, end: number = r.len): HealthCheckRequest {
    const m: HealthCheckRequest = { service: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.service = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("HealthCheckRequest runs past its end");
    return m;
  },
  bytes(m: HealthCheckRequestInit): Uint8Array {
    return HealthCheckRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): HealthCheckRequest {
    return HealthCheckRequest.decode(Reader.create(bytes));
  },
};

export interface HealthCheckResponse {
  status: number;
}
export interface HealthCheckResponseInit {
  readonly status?: number | undefined;
}
export const HealthCheckResponse = {
  encode(m: HealthCheckResponseInit, w: Writer = Writer.create()): Writer {
    if (m.status) w.uint32(8).int32(m.status);
    return w;
  },
  decode(r: Reader, end: number = r.len): HealthCheckResponse {
    const m: HealthCheckResponse = { status: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.status = r.int32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("HealthCheckResponse runs past its end");
    return m;
  },
  bytes(m: HealthCheckResponseInit): Uint8Array {
    return HealthCheckResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): HealthCheckResponse {
    return HealthCheckResponse.decode(Reader.create(bytes));
  },
};

export interface HealthListRequest {
}
export interface HealthListRequestInit {
}
export const HealthListRequest = {
  encode(_m: HealthListRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): HealthListRequest {
    const m: HealthListRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("HealthListRequest runs past its end");
    return m;
  },
  bytes(m: HealthListRequestInit): Uint8Array {
    return HealthListRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): HealthListRequest {
    return HealthListRequest.decode(Reader.create(bytes));
  },
};

export interface HealthListResponse {
  statuses: readonly HealthListEntry[];
}
export interface HealthListResponseInit {
  readonly statuses?: readonly HealthListEntryInit[] | undefined;
}
export const HealthListResponse = {
  encode(m: HealthListResponseInit, w: Writer = Writer.create()): Writer {
    if (m.statuses) for (const x of m.statuses) HealthListEntry.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): HealthListResponse {
    const m: HealthListResponse = { statuses: [] };
    const statuses: HealthListEntry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          statuses.push(HealthListEntry.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("HealthListResponse runs past its end");
    m.statuses = statuses;
    return m;
  },
  bytes(m: HealthListResponseInit): Uint8Array {
    return HealthListResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): HealthListResponse {
    return HealthListResponse.decode(Reader.create(bytes));
  },
};

export interface HealthListEntry {
  key: string;
  value: HealthCheckResponse | undefined;
}
export interface HealthListEntryInit {
  readonly key?: string | undefined;
  readonly value?: HealthCheckResponseInit | undefined;
}
export const HealthListEntry = {
  encode(m: HealthListEntryInit, w: Writer = Writer.create()): Writer {
    if (m.key) w.uint32(10).string(m.key);
    if (m.value !== undefined) HealthCheckResponse.encode(m.value, w.uint32(18).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): HealthListEntry {
    const m: HealthListEntry = { key: "", value: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.key = r.string();
          break;
        case 18:
          m.value = HealthCheckResponse.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("HealthListEntry runs past its end");
    return m;
  },
  bytes(m: HealthListEntryInit): Uint8Array {
    return HealthListEntry.encode(m).finish();
  },
  from(bytes: Uint8Array): HealthListEntry {
    return HealthListEntry.decode(Reader.create(bytes));
  },
};

export const HealthService = {
  check: { path: "/grpc.health.v1.Health/Check", request: HealthCheckRequest, response: HealthCheckResponse, requestStream: false, responseStream: false },
  list: { path: "/grpc.health.v1.Health/List", request: HealthListRequest, response: HealthListResponse, requestStream: false, responseStream: false },
  watch: { path: "/grpc.health.v1.Health/Watch", request: HealthCheckRequest, response: HealthCheckResponse, requestStream: false, responseStream: true },
} as const;
