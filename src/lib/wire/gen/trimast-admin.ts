// Made by scripts/generate-codecs.ts from proto/trimast/admin.proto. Do not edit.
import type { Bytes } from "../../base/index.ts";
import { EMPTY, Reader, readBytes, Writer } from "../protobuf.ts";

export interface TracePutRequest {
  put: Bytes;
}
export interface TracePutRequestInit {
  readonly put?: Bytes | undefined;
}
export const TracePutRequest = {
  encode(m: TracePutRequestInit, w: Writer = Writer.create()): Writer {
    if (m.put?.length) w.uint32(10).bytes(m.put);
    return w;
  },
  decode(r: Reader, end: number = r.len): TracePutRequest {
    const m: TracePutRequest = { put: EMPTY };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.put = readBytes(r);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("TracePutRequest runs past its end");
    return m;
  },
  bytes(m: TracePutRequestInit): Uint8Array {
    return TracePutRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): TracePutRequest {
    return TracePutRequest.decode(Reader.create(bytes));
  },
};

export interface TracePutResponse {
  put: Bytes;
  error: string;
  traceJson: string;
}
export interface TracePutResponseInit {
  readonly put?: Bytes | undefined;
  readonly error?: string | undefined;
  readonly traceJson?: string | undefined;
}
export const TracePutResponse = {
  encode(m: TracePutResponseInit, w: Writer = Writer.create()): Writer {
    if (m.put?.length) w.uint32(10).bytes(m.put);
    if (m.error) w.uint32(18).string(m.error);
    if (m.traceJson) w.uint32(26).string(m.traceJson);
    return w;
  },
  decode(r: Reader, end: number = r.len): TracePutResponse {
    const m: TracePutResponse = { put: EMPTY, error: "", traceJson: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.put = readBytes(r);
          break;
        case 18:
          m.error = r.string();
          break;
        case 26:
          m.traceJson = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("TracePutResponse runs past its end");
    return m;
  },
  bytes(m: TracePutResponseInit): Uint8Array {
    return TracePutResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): TracePutResponse {
    return TracePutResponse.decode(Reader.create(bytes));
  },
};

export interface BackUpRequest {
}
export interface BackUpRequestInit {
}
export const BackUpRequest = {
  encode(_m: BackUpRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): BackUpRequest {
    const m: BackUpRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("BackUpRequest runs past its end");
    return m;
  },
  bytes(m: BackUpRequestInit): Uint8Array {
    return BackUpRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): BackUpRequest {
    return BackUpRequest.decode(Reader.create(bytes));
  },
};

export interface BackUpResponse {
  name: string;
  path: string;
  why: string;
  fix: string;
}
export interface BackUpResponseInit {
  readonly name?: string | undefined;
  readonly path?: string | undefined;
  readonly why?: string | undefined;
  readonly fix?: string | undefined;
}
export const BackUpResponse = {
  encode(m: BackUpResponseInit, w: Writer = Writer.create()): Writer {
    if (m.name) w.uint32(10).string(m.name);
    if (m.path) w.uint32(18).string(m.path);
    if (m.why) w.uint32(26).string(m.why);
    if (m.fix) w.uint32(34).string(m.fix);
    return w;
  },
  decode(r: Reader, end: number = r.len): BackUpResponse {
    const m: BackUpResponse = { name: "", path: "", why: "", fix: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.name = r.string();
          break;
        case 18:
          m.path = r.string();
          break;
        case 26:
          m.why = r.string();
          break;
        case 34:
          m.fix = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("BackUpResponse runs past its end");
    return m;
  },
  bytes(m: BackUpResponseInit): Uint8Array {
    return BackUpResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): BackUpResponse {
    return BackUpResponse.decode(Reader.create(bytes));
  },
};

export interface LeaveRequest {
}
export interface LeaveRequestInit {
}
export const LeaveRequest = {
  encode(_m: LeaveRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): LeaveRequest {
    const m: LeaveRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("LeaveRequest runs past its end");
    return m;
  },
  bytes(m: LeaveRequestInit): Uint8Array {
    return LeaveRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): LeaveRequest {
    return LeaveRequest.decode(Reader.create(bytes));
  },
};

export interface LeaveResponse {
  hasLeft: boolean;
}
export interface LeaveResponseInit {
  readonly hasLeft?: boolean | undefined;
}
export const LeaveResponse = {
  encode(m: LeaveResponseInit, w: Writer = Writer.create()): Writer {
    if (m.hasLeft) w.uint32(8).bool(m.hasLeft);
    return w;
  },
  decode(r: Reader, end: number = r.len): LeaveResponse {
    const m: LeaveResponse = { hasLeft: false };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.hasLeft = r.bool();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("LeaveResponse runs past its end");
    return m;
  },
  bytes(m: LeaveResponseInit): Uint8Array {
    return LeaveResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): LeaveResponse {
    return LeaveResponse.decode(Reader.create(bytes));
  },
};

export interface RestartRequest {
}
export interface RestartRequestInit {
}
export const RestartRequest = {
  encode(_m: RestartRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): RestartRequest {
    const m: RestartRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RestartRequest runs past its end");
    return m;
  },
  bytes(m: RestartRequestInit): Uint8Array {
    return RestartRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): RestartRequest {
    return RestartRequest.decode(Reader.create(bytes));
  },
};

export interface RestartResponse {
}
export interface RestartResponseInit {
}
export const RestartResponse = {
  encode(_m: RestartResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): RestartResponse {
    const m: RestartResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RestartResponse runs past its end");
    return m;
  },
  bytes(m: RestartResponseInit): Uint8Array {
    return RestartResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): RestartResponse {
    return RestartResponse.decode(Reader.create(bytes));
  },
};

export interface StatusRequest {
}
export interface StatusRequestInit {
}
export const StatusRequest = {
  encode(_m: StatusRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): StatusRequest {
    const m: StatusRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("StatusRequest runs past its end");
    return m;
  },
  bytes(m: StatusRequestInit): Uint8Array {
    return StatusRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): StatusRequest {
    return StatusRequest.decode(Reader.create(bytes));
  },
};

export interface StatusResponse {
  json: string;
}
export interface StatusResponseInit {
  readonly json?: string | undefined;
}
export const StatusResponse = {
  encode(m: StatusResponseInit, w: Writer = Writer.create()): Writer {
    if (m.json) w.uint32(10).string(m.json);
    return w;
  },
  decode(r: Reader, end: number = r.len): StatusResponse {
    const m: StatusResponse = { json: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.json = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("StatusResponse runs past its end");
    return m;
  },
  bytes(m: StatusResponseInit): Uint8Array {
    return StatusResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): StatusResponse {
    return StatusResponse.decode(Reader.create(bytes));
  },
};

export interface FinishUpgradeRequest {
  dryRun: boolean;
}
export interface FinishUpgradeRequestInit {
  readonly dryRun?: boolean | undefined;
}
export const FinishUpgradeRequest = {
  encode(m: FinishUpgradeRequestInit, w: Writer = Writer.create()): Writer {
    if (m.dryRun) w.uint32(8).bool(m.dryRun);
    return w;
  },
  decode(r: Reader, end: number = r.len): FinishUpgradeRequest {
    const m: FinishUpgradeRequest = { dryRun: false };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.dryRun = r.bool();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("FinishUpgradeRequest runs past its end");
    return m;
  },
  bytes(m: FinishUpgradeRequestInit): Uint8Array {
    return FinishUpgradeRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): FinishUpgradeRequest {
    return FinishUpgradeRequest.decode(Reader.create(bytes));
  },
};

export interface FinishUpgradeResponse {
  clusterVersion: number;
  newestVersion: number;
  raised: boolean;
  blockers: readonly string[];
  kubernetes: string;
  kubernetesIsBehind: boolean;
}
export interface FinishUpgradeResponseInit {
  readonly clusterVersion?: number | undefined;
  readonly newestVersion?: number | undefined;
  readonly raised?: boolean | undefined;
  readonly blockers?: readonly string[] | undefined;
  readonly kubernetes?: string | undefined;
  readonly kubernetesIsBehind?: boolean | undefined;
}
export const FinishUpgradeResponse = {
  encode(m: FinishUpgradeResponseInit, w: Writer = Writer.create()): Writer {
    if (m.clusterVersion) w.uint32(8).uint32(m.clusterVersion);
    if (m.newestVersion) w.uint32(16).uint32(m.newestVersion);
    if (m.raised) w.uint32(24).bool(m.raised);
    if (m.blockers) for (const x of m.blockers) w.uint32(34).string(x);
    if (m.kubernetes) w.uint32(42).string(m.kubernetes);
    if (m.kubernetesIsBehind) w.uint32(48).bool(m.kubernetesIsBehind);
    return w;
  },
  decode(r: Reader, end: number = r.len): FinishUpgradeResponse {
    const m: FinishUpgradeResponse = { clusterVersion: 0, newestVersion: 0, raised: false, blockers: [], kubernetes: "", kubernetesIsBehind: false };
    const blockers: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.clusterVersion = r.uint32();
          break;
        case 16:
          m.newestVersion = r.uint32();
          break;
        case 24:
          m.raised = r.bool();
          break;
        case 34:
          blockers.push(r.string());
          break;
        case 42:
          m.kubernetes = r.string();
          break;
        case 48:
          m.kubernetesIsBehind = r.bool();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("FinishUpgradeResponse runs past its end");
    m.blockers = blockers;
    return m;
  },
  bytes(m: FinishUpgradeResponseInit): Uint8Array {
    return FinishUpgradeResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): FinishUpgradeResponse {
    return FinishUpgradeResponse.decode(Reader.create(bytes));
  },
};

export const AdminService = {
  finishUpgrade: { path: "/trimast.admin.v1.Admin/FinishUpgrade", request: FinishUpgradeRequest, response: FinishUpgradeResponse, requestStream: false, responseStream: false },
  status: { path: "/trimast.admin.v1.Admin/Status", request: StatusRequest, response: StatusResponse, requestStream: false, responseStream: false },
  restart: { path: "/trimast.admin.v1.Admin/Restart", request: RestartRequest, response: RestartResponse, requestStream: false, responseStream: false },
  leave: { path: "/trimast.admin.v1.Admin/Leave", request: LeaveRequest, response: LeaveResponse, requestStream: false, responseStream: false },
  backUpForUpgrade: { path: "/trimast.admin.v1.Admin/BackUpForUpgrade", request: BackUpRequest, response: BackUpResponse, requestStream: false, responseStream: false },
  raft: { path: "/trimast.admin.v1.Admin/Raft", request: StatusRequest, response: StatusResponse, requestStream: false, responseStream: false },
  tracePut: { path: "/trimast.admin.v1.Admin/TracePut", request: TracePutRequest, response: TracePutResponse, requestStream: false, responseStream: false },
} as const;
