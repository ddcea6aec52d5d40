// Made by scripts/generate-codecs.ts from proto/dra/dra.proto. Do not edit.
import { Reader, Writer } from "../protobuf.ts";

export interface Claim {
  namespace: string;
  uid: string;
  name: string;
}
export interface ClaimInit {
  readonly namespace?: string | undefined;
  readonly uid?: string | undefined;
  readonly name?: string | undefined;
}
export const Claim = {
  encode(m: ClaimInit, w: Writer = Writer.create()): Writer {
    if (m.namespace) w.uint32(10).string(m.namespace);
    if (m.uid) w.uint32(18).string(m.uid);
    if (m.name) w.uint32(26).string(m.name);
    return w;
  },
  decode(r: Reader, end: number = r.len): Claim {
    const m: Claim = { namespace: "", uid: "", name: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.namespace = r.string();
          break;
        case 18:
          m.uid = r.string();
          break;
        case 26:
          m.name = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Claim runs past its end");
    return m;
  },
  bytes(m: ClaimInit): Uint8Array {
    return Claim.encode(m).finish();
  },
  from(bytes: Uint8Array): Claim {
    return Claim.decode(Reader.create(bytes));
  },
};

export interface Device {
  requestNames: readonly string[];
  poolName: string;
  deviceName: string;
  cdiDeviceIds: readonly string[];
  shareId: string;
}
export interface DeviceInit {
  readonly requestNames?: readonly string[] | undefined;
  readonly poolName?: string | undefined;
  readonly deviceName?: string | undefined;
  readonly cdiDeviceIds?: readonly string[] | undefined;
  readonly shareId?: string | undefined;
}
export const Device = {
  encode(m: DeviceInit, w: Writer = Writer.create()): Writer {
    if (m.requestNames) for (const x of m.requestNames) w.uint32(10).string(x);
    if (m.poolName) w.uint32(18).string(m.poolName);
    if (m.deviceName) w.uint32(26).string(m.deviceName);
    if (m.cdiDeviceIds) for (const x of m.cdiDeviceIds) w.uint32(34).string(x);
    if (m.shareId) w.uint32(42).string(m.shareId);
    return w;
  },
  decode(r: Reader, end: number = r.len): Device {
    const m: Device = { requestNames: [], poolName: "", deviceName: "", cdiDeviceIds: [], shareId: "" };
    const requestNames: string[] = [];
    const cdiDeviceIds: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          requestNames.push(r.string());
          break;
        case 18:
          m.poolName = r.string();
          break;
        case 26:
          m.deviceName = r.string();
          break;
        case 34:
          cdiDeviceIds.push(r.string());
          break;
        case 42:
          m.shareId = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Device runs past its end");
    m.requestNames = requestNames;
    m.cdiDeviceIds = cdiDeviceIds;
    return m;
  },
  bytes(m: DeviceInit): Uint8Array {
    return Device.encode(m).finish();
  },
  from(bytes: Uint8Array): Device {
    return Device.decode(Reader.create(bytes));
  },
};

export interface NodePrepareResourcesRequest {
  claims: readonly Claim[];
}
export interface NodePrepareResourcesRequestInit {
  readonly claims?: readonly ClaimInit[] | undefined;
}
export const NodePrepareResourcesRequest = {
  encode(m: NodePrepareResourcesRequestInit, w: Writer = Writer.create()): Writer {
    if (m.claims) for (const x of m.claims) Claim.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): NodePrepareResourcesRequest {
    const m: NodePrepareResourcesRequest = { claims: [] };
    const claims: Claim[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          claims.push(Claim.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodePrepareResourcesRequest runs past its end");
    m.claims = claims;
    return m;
  },
  bytes(m: NodePrepareResourcesRequestInit): Uint8Array {
    return NodePrepareResourcesRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): NodePrepareResourcesRequest {
    return NodePrepareResourcesRequest.decode(Reader.create(bytes));
  },
};

export interface PreparedClaim {
  devices: readonly Device[];
  error: string;
}
export interface PreparedClaimInit {
  readonly devices?: readonly DeviceInit[] | undefined;
  readonly error?: string | undefined;
}
export const PreparedClaim = {
  encode(m: PreparedClaimInit, w: Writer = Writer.create()): Writer {
    if (m.devices) for (const x of m.devices) Device.encode(x, w.uint32(10).fork()).ldelim();
    if (m.error) w.uint32(18).string(m.error);
    return w;
  },
  decode(r: Reader, end: number = r.len): PreparedClaim {
    const m: PreparedClaim = { devices: [], error: "" };
    const devices: Device[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          devices.push(Device.decode(r, r.uint32() + r.pos));
          break;
        case 18:
          m.error = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PreparedClaim runs past its end");
    m.devices = devices;
    return m;
  },
  bytes(m: PreparedClaimInit): Uint8Array {
    return PreparedClaim.encode(m).finish();
  },
  from(bytes: Uint8Array): PreparedClaim {
    return PreparedClaim.decode(Reader.create(bytes));
  },
};

export interface PreparedEntry {
  key: string;
  value: PreparedClaim | undefined;
}
export interface PreparedEntryInit {
  readonly key?: string | undefined;
  readonly value?: PreparedClaimInit | undefined;
}
export const PreparedEntry = {
  encode(m: PreparedEntryInit, w: Writer = Writer.create()): Writer {
    if (m.key) w.uint32(10).string(m.key);
    if (m.value !== undefined) PreparedClaim.encode(m.value, w.uint32(18).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): PreparedEntry {
    const m: PreparedEntry = { key: "", value: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.key = r.string();
          break;
        case 18:
          m.value = PreparedClaim.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PreparedEntry runs past its end");
    return m;
  },
  bytes(m: PreparedEntryInit): Uint8Array {
    return PreparedEntry.encode(m).finish();
  },
  from(bytes: Uint8Array): PreparedEntry {
    return PreparedEntry.decode(Reader.create(bytes));
  },
};

export interface NodePrepareResourcesResponse {
  claims: readonly PreparedEntry[];
}
export interface NodePrepareResourcesResponseInit {
  readonly claims?: readonly PreparedEntryInit[] | undefined;
}
export const NodePrepareResourcesResponse = {
  encode(m: NodePrepareResourcesResponseInit, w: Writer = Writer.create()): Writer {
    if (m.claims) for (const x of m.claims) PreparedEntry.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): NodePrepareResourcesResponse {
    const m: NodePrepareResourcesResponse = { claims: [] };
    const claims: PreparedEntry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          claims.push(PreparedEntry.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodePrepareResourcesResponse runs past its end");
    m.claims = claims;
    return m;
  },
  bytes(m: NodePrepareResourcesResponseInit): Uint8Array {
    return NodePrepareResourcesResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): NodePrepareResourcesResponse {
    return NodePrepareResourcesResponse.decode(Reader.create(bytes));
  },
};

export interface NodeUnprepareResourcesRequest {
  claims: readonly Claim[];
}
export interface NodeUnprepareResourcesRequestInit {
  readonly claims?: readonly ClaimInit[] | undefined;
}
export const NodeUnprepareResourcesRequest = {
  encode(m: NodeUnprepareResourcesRequestInit, w: Writer = Writer.create()): Writer {
    if (m.claims) for (const x of m.claims) Claim.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeUnprepareResourcesRequest {
    const m: NodeUnprepareResourcesRequest = { claims: [] };
    const claims: Claim[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          claims.push(Claim.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeUnprepareResourcesRequest runs past its end");
    m.claims = claims;
    return m;
  },
  bytes(m: NodeUnprepareResourcesRequestInit): Uint8Array {
    return NodeUnprepareResourcesRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeUnprepareResourcesRequest {
    return NodeUnprepareResourcesRequest.decode(Reader.create(bytes));
  },
};

export interface UnpreparedClaim {
  error: string;
}
export interface UnpreparedClaimInit {
  readonly error?: string | undefined;
}
export const UnpreparedClaim = {
  encode(m: UnpreparedClaimInit, w: Writer = Writer.create()): Writer {
    if (m.error) w.uint32(10).string(m.error);
    return w;
  },
  decode(r: Reader, end: number = r.len): UnpreparedClaim {
    const m: UnpreparedClaim = { error: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.error = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("UnpreparedClaim runs past its end");
    return m;
  },
  bytes(m: UnpreparedClaimInit): Uint8Array {
    return UnpreparedClaim.encode(m).finish();
  },
  from(bytes: Uint8Array): UnpreparedClaim {
    return UnpreparedClaim.decode(Reader.create(bytes));
  },
};

export interface UnpreparedEntry {
  key: string;
  value: UnpreparedClaim | undefined;
}
export interface UnpreparedEntryInit {
  readonly key?: string | undefined;
  readonly value?: UnpreparedClaimInit | undefined;
}
export const UnpreparedEntry = {
  encode(m: UnpreparedEntryInit, w: Writer = Writer.create()): Writer {
    if (m.key) w.uint32(10).string(m.key);
    if (m.value !== undefined) UnpreparedClaim.encode(m.value, w.uint32(18).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): UnpreparedEntry {
    const m: UnpreparedEntry = { key: "", value: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.key = r.string();
          break;
        case 18:
          m.value = UnpreparedClaim.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("UnpreparedEntry runs past its end");
    return m;
  },
  bytes(m: UnpreparedEntryInit): Uint8Array {
    return UnpreparedEntry.encode(m).finish();
  },
  from(bytes: Uint8Array): UnpreparedEntry {
    return UnpreparedEntry.decode(Reader.create(bytes));
  },
};

export interface NodeUnprepareResourcesResponse {
  claims: readonly UnpreparedEntry[];
}
export interface NodeUnprepareResourcesResponseInit {
  readonly claims?: readonly UnpreparedEntryInit[] | undefined;
}
export const NodeUnprepareResourcesResponse = {
  encode(m: NodeUnprepareResourcesResponseInit, w: Writer = Writer.create()): Writer {
    if (m.claims) for (const x of m.claims) UnpreparedEntry.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeUnprepareResourcesResponse {
    const m: NodeUnprepareResourcesResponse = { claims: [] };
    const claims: UnpreparedEntry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          claims.push(UnpreparedEntry.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeUnprepareResourcesResponse runs past its end");
    m.claims = claims;
    return m;
  },
  bytes(m: NodeUnprepareResourcesResponseInit): Uint8Array {
    return NodeUnprepareResourcesResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeUnprepareResourcesResponse {
    return NodeUnprepareResourcesResponse.decode(Reader.create(bytes));
  },
};

export const DRAPluginService = {
  nodePrepareResources: { path: "/k8s.io.kubelet.pkg.apis.dra.v1.DRAPlugin/NodePrepareResources", request: NodePrepareResourcesRequest, response: NodePrepareResourcesResponse, requestStream: false, responseStream: false },
  nodeUnprepareResources: { path: "/k8s.io.kubelet.pkg.apis.dra.v1.DRAPlugin/NodeUnprepareResources", request: NodeUnprepareResourcesRequest, response: NodeUnprepareResourcesResponse, requestStream: false, responseStream: false },
} as const;
