// Made by scripts/generate-codecs.ts from proto/csi/csi.proto. Do not edit.
import { Reader, readSigned, Writer, writeCounter } from "../protobuf.ts";

export interface Pair {
  key: string;
  value: string;
}
export interface PairInit {
  readonly key?: string | undefined;
  readonly value?: string | undefined;
}
export const Pair = {
  encode(m: PairInit, w: Writer = Writer.create()): Writer {
    if (m.key) w.uint32(10).string(m.key);
    if (m.value) w.uint32(18).string(m.value);
    return w;
  },
  decode(r: Reader, end: number = r.len): Pair {
    const m: Pair = { key: "", value: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.key = r.string();
          break;
        case 18:
          m.value = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Pair runs past its end");
    return m;
  },
  bytes(m: PairInit): Uint8Array {
    return Pair.encode(m).finish();
  },
  from(bytes: Uint8Array): Pair {
    return Pair.decode(Reader.create(bytes));
  },
};

export interface GetPluginInfoRequest {
}
export interface GetPluginInfoRequestInit {
}
export const GetPluginInfoRequest = {
  encode(_m: GetPluginInfoRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): GetPluginInfoRequest {
    const m: GetPluginInfoRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("GetPluginInfoRequest runs past its end");
    return m;
  },
  bytes(m: GetPluginInfoRequestInit): Uint8Array {
    return GetPluginInfoRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): GetPluginInfoRequest {
    return GetPluginInfoRequest.decode(Reader.create(bytes));
  },
};

export interface GetPluginInfoResponse {
  name: string;
  vendorVersion: string;
}
export interface GetPluginInfoResponseInit {
  readonly name?: string | undefined;
  readonly vendorVersion?: string | undefined;
}
export const GetPluginInfoResponse = {
  encode(m: GetPluginInfoResponseInit, w: Writer = Writer.create()): Writer {
    if (m.name) w.uint32(10).string(m.name);
    if (m.vendorVersion) w.uint32(18).string(m.vendorVersion);
    return w;
  },
  decode(r: Reader, end: number = r.len): GetPluginInfoResponse {
    const m: GetPluginInfoResponse = { name: "", vendorVersion: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.name = r.string();
          break;
        case 18:
          m.vendorVersion = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("GetPluginInfoResponse runs past its end");
    return m;
  },
  bytes(m: GetPluginInfoResponseInit): Uint8Array {
    return GetPluginInfoResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): GetPluginInfoResponse {
    return GetPluginInfoResponse.decode(Reader.create(bytes));
  },
};

export interface VolumeCapability {
  block: VolumeCapabilityBlockVolume | undefined;
  mount: VolumeCapabilityMountVolume | undefined;
  accessMode: VolumeCapabilityAccessMode | undefined;
}
export interface VolumeCapabilityInit {
  readonly block?: VolumeCapabilityBlockVolumeInit | undefined;
  readonly mount?: VolumeCapabilityMountVolumeInit | undefined;
  readonly accessMode?: VolumeCapabilityAccessModeInit | undefined;
}
export const VolumeCapability = {
  encode(m: VolumeCapabilityInit, w: Writer = Writer.create()): Writer {
    if (m.block !== undefined) VolumeCapabilityBlockVolume.encode(m.block, w.uint32(10).fork()).ldelim();
    if (m.mount !== undefined) VolumeCapabilityMountVolume.encode(m.mount, w.uint32(18).fork()).ldelim();
    if (m.accessMode !== undefined) VolumeCapabilityAccessMode.encode(m.accessMode, w.uint32(26).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): VolumeCapability {
    const m: VolumeCapability = { block: undefined, mount: undefined, accessMode: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.block = VolumeCapabilityBlockVolume.decode(r, r.uint32() + r.pos);
          break;
        case 18:
          m.mount = VolumeCapabilityMountVolume.decode(r, r.uint32() + r.pos);
          break;
        case 26:
          m.accessMode = VolumeCapabilityAccessMode.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("VolumeCapability runs past its end");
    return m;
  },
  bytes(m: VolumeCapabilityInit): Uint8Array {
    return VolumeCapability.encode(m).finish();
  },
  from(bytes: Uint8Array): VolumeCapability {
    return VolumeCapability.decode(Reader.create(bytes));
  },
};

export interface VolumeCapabilityBlockVolume {
}
export interface VolumeCapabilityBlockVolumeInit {
}
export const VolumeCapabilityBlockVolume = {
  encode(_m: VolumeCapabilityBlockVolumeInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): VolumeCapabilityBlockVolume {
    const m: VolumeCapabilityBlockVolume = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("VolumeCapabilityBlockVolume runs past its end");
    return m;
  },
  bytes(m: VolumeCapabilityBlockVolumeInit): Uint8Array {
    return VolumeCapabilityBlockVolume.encode(m).finish();
  },
  from(bytes: Uint8Array): VolumeCapabilityBlockVolume {
    return VolumeCapabilityBlockVolume.decode(Reader.create(bytes));
  },
};

export interface VolumeCapabilityMountVolume {
  fsType: string;
  mountFlags: readonly string[];
  volumeMountGroup: string;
}
export interface VolumeCapabilityMountVolumeInit {
  readonly fsType?: string | undefined;
  readonly mountFlags?: readonly string[] | undefined;
  readonly volumeMountGroup?: string | undefined;
}
export const VolumeCapabilityMountVolume = {
  encode(m: VolumeCapabilityMountVolumeInit, w: Writer = Writer.create()): Writer {
    if (m.fsType) w.uint32(10).string(m.fsType);
    if (m.mountFlags) for (const x of m.mountFlags) w.uint32(18).string(x);
    if (m.volumeMountGroup) w.uint32(26).string(m.volumeMountGroup);
    return w;
  },
  decode(r: Reader, end: number = r.len): VolumeCapabilityMountVolume {
    const m: VolumeCapabilityMountVolume = { fsType: "", mountFlags: [], volumeMountGroup: "" };
    const mountFlags: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.fsType = r.string();
          break;
        case 18:
          mountFlags.push(r.string());
          break;
        case 26:
          m.volumeMountGroup = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("VolumeCapabilityMountVolume runs past its end");
    m.mountFlags = mountFlags;
    return m;
  },
  bytes(m: VolumeCapabilityMountVolumeInit): Uint8Array {
    return VolumeCapabilityMountVolume.encode(m).finish();
  },
  from(bytes: Uint8Array): VolumeCapabilityMountVolume {
    return VolumeCapabilityMountVolume.decode(Reader.create(bytes));
  },
};

export interface VolumeCapabilityAccessMode {
  mode: number;
}
export interface VolumeCapabilityAccessModeInit {
  readonly mode?: number | undefined;
}
export const VolumeCapabilityAccessMode = {
  encode(m: VolumeCapabilityAccessModeInit, w: Writer = Writer.create()): Writer {
    if (m.mode) w.uint32(8).int32(m.mode);
    return w;
  },
  decode(r: Reader, end: number = r.len): VolumeCapabilityAccessMode {
    const m: VolumeCapabilityAccessMode = { mode: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.mode = r.int32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("VolumeCapabilityAccessMode runs past its end");
    return m;
  },
  bytes(m: VolumeCapabilityAccessModeInit): Uint8Array {
    return VolumeCapabilityAccessMode.encode(m).finish();
  },
  from(bytes: Uint8Array): VolumeCapabilityAccessMode {
    return VolumeCapabilityAccessMode.decode(Reader.create(bytes));
  },
};

export interface NodeStageVolumeRequest {
  volumeId: string;
  publishContext: readonly Pair[];
  stagingTargetPath: string;
  volumeCapability: VolumeCapability | undefined;
  secrets: readonly Pair[];
  volumeContext: readonly Pair[];
}
export interface NodeStageVolumeRequestInit {
  readonly volumeId?: string | undefined;
  readonly publishContext?: readonly PairInit[] | undefined;
  readonly stagingTargetPath?: string | undefined;
  readonly volumeCapability?: VolumeCapabilityInit | undefined;
  readonly secrets?: readonly PairInit[] | undefined;
  readonly volumeContext?: readonly PairInit[] | undefined;
}
export const NodeStageVolumeRequest = {
  encode(m: NodeStageVolumeRequestInit, w: Writer = Writer.create()): Writer {
    if (m.volumeId) w.uint32(10).string(m.volumeId);
    if (m.publishContext) for (const x of m.publishContext) Pair.encode(x, w.uint32(18).fork()).ldelim();
    if (m.stagingTargetPath) w.uint32(26).string(m.stagingTargetPath);
    if (m.volumeCapability !== undefined) VolumeCapability.encode(m.volumeCapability, w.uint32(34).fork()).ldelim();
    if (m.secrets) for (const x of m.secrets) Pair.encode(x, w.uint32(42).fork()).ldelim();
    if (m.volumeContext) for (const x of m.volumeContext) Pair.encode(x, w.uint32(50).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeStageVolumeRequest {
    const m: NodeStageVolumeRequest = { volumeId: "", publishContext: [], stagingTargetPath: "", volumeCapability: undefined, secrets: [], volumeContext: [] };
    const publishContext: Pair[] = [];
    const secrets: Pair[] = [];
    const volumeContext: Pair[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.volumeId = r.string();
          break;
        case 18:
          publishContext.push(Pair.decode(r, r.uint32() + r.pos));
          break;
        case 26:
          m.stagingTargetPath = r.string();
          break;
        case 34:
          m.volumeCapability = VolumeCapability.decode(r, r.uint32() + r.pos);
          break;
        case 42:
          secrets.push(Pair.decode(r, r.uint32() + r.pos));
          break;
        case 50:
          volumeContext.push(Pair.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeStageVolumeRequest runs past its end");
    m.publishContext = publishContext;
    m.secrets = secrets;
    m.volumeContext = volumeContext;
    return m;
  },
  bytes(m: NodeStageVolumeRequestInit): Uint8Array {
    return NodeStageVolumeRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeStageVolumeRequest {
    return NodeStageVolumeRequest.decode(Reader.create(bytes));
  },
};

export interface NodeStageVolumeResponse {
}
export interface NodeStageVolumeResponseInit {
}
export const NodeStageVolumeResponse = {
  encode(_m: NodeStageVolumeResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeStageVolumeResponse {
    const m: NodeStageVolumeResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeStageVolumeResponse runs past its end");
    return m;
  },
  bytes(m: NodeStageVolumeResponseInit): Uint8Array {
    return NodeStageVolumeResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeStageVolumeResponse {
    return NodeStageVolumeResponse.decode(Reader.create(bytes));
  },
};

export interface NodeUnstageVolumeRequest {
  volumeId: string;
  stagingTargetPath: string;
}
export interface NodeUnstageVolumeRequestInit {
  readonly volumeId?: string | undefined;
  readonly stagingTargetPath?: string | undefined;
}
export const NodeUnstageVolumeRequest = {
  encode(m: NodeUnstageVolumeRequestInit, w: Writer = Writer.create()): Writer {
    if (m.volumeId) w.uint32(10).string(m.volumeId);
    if (m.stagingTargetPath) w.uint32(18).string(m.stagingTargetPath);
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeUnstageVolumeRequest {
    const m: NodeUnstageVolumeRequest = { volumeId: "", stagingTargetPath: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.volumeId = r.string();
          break;
        case 18:
          m.stagingTargetPath = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeUnstageVolumeRequest runs past its end");
    return m;
  },
  bytes(m: NodeUnstageVolumeRequestInit): Uint8Array {
    return NodeUnstageVolumeRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeUnstageVolumeRequest {
    return NodeUnstageVolumeRequest.decode(Reader.create(bytes));
  },
};

export interface NodeUnstageVolumeResponse {
}
export interface NodeUnstageVolumeResponseInit {
}
export const NodeUnstageVolumeResponse = {
  encode(_m: NodeUnstageVolumeResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeUnstageVolumeResponse {
    const m: NodeUnstageVolumeResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeUnstageVolumeResponse runs past its end");
    return m;
  },
  bytes(m: NodeUnstageVolumeResponseInit): Uint8Array {
    return NodeUnstageVolumeResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeUnstageVolumeResponse {
    return NodeUnstageVolumeResponse.decode(Reader.create(bytes));
  },
};

export interface NodePublishVolumeRequest {
  volumeId: string;
  publishContext: readonly Pair[];
  stagingTargetPath: string;
  targetPath: string;
  volumeCapability: VolumeCapability | undefined;
  readonly: boolean;
  secrets: readonly Pair[];
  volumeContext: readonly Pair[];
}
export interface NodePublishVolumeRequestInit {
  readonly volumeId?: string | undefined;
  readonly publishContext?: readonly PairInit[] | undefined;
  readonly stagingTargetPath?: string | undefined;
  readonly targetPath?: string | undefined;
  readonly volumeCapability?: VolumeCapabilityInit | undefined;
  readonly readonly?: boolean | undefined;
  readonly secrets?: readonly PairInit[] | undefined;
  readonly volumeContext?: readonly PairInit[] | undefined;
}
export const NodePublishVolumeRequest = {
  encode(m: NodePublishVolumeRequestInit, w: Writer = Writer.create()): Writer {
    if (m.volumeId) w.uint32(10).string(m.volumeId);
    if (m.publishContext) for (const x of m.publishContext) Pair.encode(x, w.uint32(18).fork()).ldelim();
    if (m.stagingTargetPath) w.uint32(26).string(m.stagingTargetPath);
    if (m.targetPath) w.uint32(34).string(m.targetPath);
    if (m.volumeCapability !== undefined) VolumeCapability.encode(m.volumeCapability, w.uint32(42).fork()).ldelim();
    if (m.readonly) w.uint32(48).bool(m.readonly);
    if (m.secrets) for (const x of m.secrets) Pair.encode(x, w.uint32(58).fork()).ldelim();
    if (m.volumeContext) for (const x of m.volumeContext) Pair.encode(x, w.uint32(66).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): NodePublishVolumeRequest {
    const m: NodePublishVolumeRequest = { volumeId: "", publishContext: [], stagingTargetPath: "", targetPath: "", volumeCapability: undefined, readonly: false, secrets: [], volumeContext: [] };
    const publishContext: Pair[] = [];
    const secrets: Pair[] = [];
    const volumeContext: Pair[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.volumeId = r.string();
          break;
        case 18:
          publishContext.push(Pair.decode(r, r.uint32() + r.pos));
          break;
        case 26:
          m.stagingTargetPath = r.string();
          break;
        case 34:
          m.targetPath = r.string();
          break;
        case 42:
          m.volumeCapability = VolumeCapability.decode(r, r.uint32() + r.pos);
          break;
        case 48:
          m.readonly = r.bool();
          break;
        case 58:
          secrets.push(Pair.decode(r, r.uint32() + r.pos));
          break;
        case 66:
          volumeContext.push(Pair.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodePublishVolumeRequest runs past its end");
    m.publishContext = publishContext;
    m.secrets = secrets;
    m.volumeContext = volumeContext;
    return m;
  },
  bytes(m: NodePublishVolumeRequestInit): Uint8Array {
    return NodePublishVolumeRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): NodePublishVolumeRequest {
    return NodePublishVolumeRequest.decode(Reader.create(bytes));
  },
};

export interface NodePublishVolumeResponse {
}
export interface NodePublishVolumeResponseInit {
}
export const NodePublishVolumeResponse = {
  encode(_m: NodePublishVolumeResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): NodePublishVolumeResponse {
    const m: NodePublishVolumeResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodePublishVolumeResponse runs past its end");
    return m;
  },
  bytes(m: NodePublishVolumeResponseInit): Uint8Array {
    return NodePublishVolumeResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): NodePublishVolumeResponse {
    return NodePublishVolumeResponse.decode(Reader.create(bytes));
  },
};

export interface NodeUnpublishVolumeRequest {
  volumeId: string;
  targetPath: string;
}
export interface NodeUnpublishVolumeRequestInit {
  readonly volumeId?: string | undefined;
  readonly targetPath?: string | undefined;
}
export const NodeUnpublishVolumeRequest = {
  encode(m: NodeUnpublishVolumeRequestInit, w: Writer = Writer.create()): Writer {
    if (m.volumeId) w.uint32(10).string(m.volumeId);
    if (m.targetPath) w.uint32(18).string(m.targetPath);
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeUnpublishVolumeRequest {
    const m: NodeUnpublishVolumeRequest = { volumeId: "", targetPath: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.volumeId = r.string();
          break;
        case 18:
          m.targetPath = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeUnpublishVolumeRequest runs past its end");
    return m;
  },
  bytes(m: NodeUnpublishVolumeRequestInit): Uint8Array {
    return NodeUnpublishVolumeRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeUnpublishVolumeRequest {
    return NodeUnpublishVolumeRequest.decode(Reader.create(bytes));
  },
};

export interface NodeUnpublishVolumeResponse {
}
export interface NodeUnpublishVolumeResponseInit {
}
export const NodeUnpublishVolumeResponse = {
  encode(_m: NodeUnpublishVolumeResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeUnpublishVolumeResponse {
    const m: NodeUnpublishVolumeResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeUnpublishVolumeResponse runs past its end");
    return m;
  },
  bytes(m: NodeUnpublishVolumeResponseInit): Uint8Array {
    return NodeUnpublishVolumeResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeUnpublishVolumeResponse {
    return NodeUnpublishVolumeResponse.decode(Reader.create(bytes));
  },
};

export interface NodeExpandVolumeRequest {
  volumeId: string;
  volumePath: string;
  capacityRange: CapacityRange | undefined;
  stagingTargetPath: string;
  volumeCapability: VolumeCapability | undefined;
  secrets: readonly Pair[];
}
export interface NodeExpandVolumeRequestInit {
  readonly volumeId?: string | undefined;
  readonly volumePath?: string | undefined;
  readonly capacityRange?: CapacityRangeInit | undefined;
  readonly stagingTargetPath?: string | undefined;
  readonly volumeCapability?: VolumeCapabilityInit | undefined;
  readonly secrets?: readonly PairInit[] | undefined;
}
export const NodeExpandVolumeRequest = {
  encode(m: NodeExpandVolumeRequestInit, w: Writer = Writer.create()): Writer {
    if (m.volumeId) w.uint32(10).string(m.volumeId);
    if (m.volumePath) w.uint32(18).string(m.volumePath);
    if (m.capacityRange !== undefined) CapacityRange.encode(m.capacityRange, w.uint32(26).fork()).ldelim();
    if (m.stagingTargetPath) w.uint32(34).string(m.stagingTargetPath);
    if (m.volumeCapability !== undefined) VolumeCapability.encode(m.volumeCapability, w.uint32(42).fork()).ldelim();
    if (m.secrets) for (const x of m.secrets) Pair.encode(x, w.uint32(50).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeExpandVolumeRequest {
    const m: NodeExpandVolumeRequest = { volumeId: "", volumePath: "", capacityRange: undefined, stagingTargetPath: "", volumeCapability: undefined, secrets: [] };
    const secrets: Pair[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.volumeId = r.string();
          break;
        case 18:
          m.volumePath = r.string();
          break;
        case 26:
          m.capacityRange = CapacityRange.decode(r, r.uint32() + r.pos);
          break;
        case 34:
          m.stagingTargetPath = r.string();
          break;
        case 42:
          m.volumeCapability = VolumeCapability.decode(r, r.uint32() + r.pos);
          break;
        case 50:
          secrets.push(Pair.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeExpandVolumeRequest runs past its end");
    m.secrets = secrets;
    return m;
  },
  bytes(m: NodeExpandVolumeRequestInit): Uint8Array {
    return NodeExpandVolumeRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeExpandVolumeRequest {
    return NodeExpandVolumeRequest.decode(Reader.create(bytes));
  },
};

export interface CapacityRange {
  requiredBytes: number;
}
export interface CapacityRangeInit {
  readonly requiredBytes?: number | undefined;
}
export const CapacityRange = {
  encode(m: CapacityRangeInit, w: Writer = Writer.create()): Writer {
    if (m.requiredBytes) writeCounter(w.uint32(8), m.requiredBytes);
    return w;
  },
  decode(r: Reader, end: number = r.len): CapacityRange {
    const m: CapacityRange = { requiredBytes: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.requiredBytes = readSigned(r);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("CapacityRange runs past its end");
    return m;
  },
  bytes(m: CapacityRangeInit): Uint8Array {
    return CapacityRange.encode(m).finish();
  },
  from(bytes: Uint8Array): CapacityRange {
    return CapacityRange.decode(Reader.create(bytes));
  },
};

export interface NodeExpandVolumeResponse {
}
export interface NodeExpandVolumeResponseInit {
}
export const NodeExpandVolumeResponse = {
  encode(_m: NodeExpandVolumeResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeExpandVolumeResponse {
    const m: NodeExpandVolumeResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeExpandVolumeResponse runs past its end");
    return m;
  },
  bytes(m: NodeExpandVolumeResponseInit): Uint8Array {
    return NodeExpandVolumeResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeExpandVolumeResponse {
    return NodeExpandVolumeResponse.decode(Reader.create(bytes));
  },
};

export interface NodeGetCapabilitiesRequest {
}
export interface NodeGetCapabilitiesRequestInit {
}
export const NodeGetCapabilitiesRequest = {
  encode(_m: NodeGetCapabilitiesRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeGetCapabilitiesRequest {
    const m: NodeGetCapabilitiesRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeGetCapabilitiesRequest runs past its end");
    return m;
  },
  bytes(m: NodeGetCapabilitiesRequestInit): Uint8Array {
    return NodeGetCapabilitiesRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeGetCapabilitiesRequest {
    return NodeGetCapabilitiesRequest.decode(Reader.create(bytes));
  },
};

export interface NodeGetCapabilitiesResponse {
  capabilities: readonly NodeServiceCapability[];
}
export interface NodeGetCapabilitiesResponseInit {
  readonly capabilities?: readonly NodeServiceCapabilityInit[] | undefined;
}
export const NodeGetCapabilitiesResponse = {
  encode(m: NodeGetCapabilitiesResponseInit, w: Writer = Writer.create()): Writer {
    if (m.capabilities) for (const x of m.capabilities) NodeServiceCapability.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeGetCapabilitiesResponse {
    const m: NodeGetCapabilitiesResponse = { capabilities: [] };
    const capabilities: NodeServiceCapability[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          capabilities.push(NodeServiceCapability.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeGetCapabilitiesResponse runs past its end");
    m.capabilities = capabilities;
    return m;
  },
  bytes(m: NodeGetCapabilitiesResponseInit): Uint8Array {
    return NodeGetCapabilitiesResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeGetCapabilitiesResponse {
    return NodeGetCapabilitiesResponse.decode(Reader.create(bytes));
  },
};

export interface NodeServiceCapability {
  rpc: NodeServiceCapabilityRpc | undefined;
}
export interface NodeServiceCapabilityInit {
  readonly rpc?: NodeServiceCapabilityRpcInit | undefined;
}
export const NodeServiceCapability = {
  encode(m: NodeServiceCapabilityInit, w: Writer = Writer.create()): Writer {
    if (m.rpc !== undefined) NodeServiceCapabilityRpc.encode(m.rpc, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeServiceCapability {
    const m: NodeServiceCapability = { rpc: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.rpc = NodeServiceCapabilityRpc.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeServiceCapability runs past its end");
    return m;
  },
  bytes(m: NodeServiceCapabilityInit): Uint8Array {
    return NodeServiceCapability.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeServiceCapability {
    return NodeServiceCapability.decode(Reader.create(bytes));
  },
};

export interface NodeServiceCapabilityRpc {
  type: number;
}
export interface NodeServiceCapabilityRpcInit {
  readonly type?: number | undefined;
}
export const NodeServiceCapabilityRpc = {
  encode(m: NodeServiceCapabilityRpcInit, w: Writer = Writer.create()): Writer {
    if (m.type) w.uint32(8).int32(m.type);
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeServiceCapabilityRpc {
    const m: NodeServiceCapabilityRpc = { type: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.type = r.int32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeServiceCapabilityRpc runs past its end");
    return m;
  },
  bytes(m: NodeServiceCapabilityRpcInit): Uint8Array {
    return NodeServiceCapabilityRpc.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeServiceCapabilityRpc {
    return NodeServiceCapabilityRpc.decode(Reader.create(bytes));
  },
};

export interface NodeGetInfoRequest {
}
export interface NodeGetInfoRequestInit {
}
export const NodeGetInfoRequest = {
  encode(_m: NodeGetInfoRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeGetInfoRequest {
    const m: NodeGetInfoRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeGetInfoRequest runs past its end");
    return m;
  },
  bytes(m: NodeGetInfoRequestInit): Uint8Array {
    return NodeGetInfoRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeGetInfoRequest {
    return NodeGetInfoRequest.decode(Reader.create(bytes));
  },
};

export interface NodeGetInfoResponse {
  nodeId: string;
  maxVolumesPerNode: number;
  accessibleTopology: Topology | undefined;
}
export interface NodeGetInfoResponseInit {
  readonly nodeId?: string | undefined;
  readonly maxVolumesPerNode?: number | undefined;
  readonly accessibleTopology?: TopologyInit | undefined;
}
export const NodeGetInfoResponse = {
  encode(m: NodeGetInfoResponseInit, w: Writer = Writer.create()): Writer {
    if (m.nodeId) w.uint32(10).string(m.nodeId);
    if (m.maxVolumesPerNode) writeCounter(w.uint32(16), m.maxVolumesPerNode);
    if (m.accessibleTopology !== undefined) Topology.encode(m.accessibleTopology, w.uint32(26).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeGetInfoResponse {
    const m: NodeGetInfoResponse = { nodeId: "", maxVolumesPerNode: 0, accessibleTopology: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.nodeId = r.string();
          break;
        case 16:
          m.maxVolumesPerNode = readSigned(r);
          break;
        case 26:
          m.accessibleTopology = Topology.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeGetInfoResponse runs past its end");
    return m;
  },
  bytes(m: NodeGetInfoResponseInit): Uint8Array {
    return NodeGetInfoResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeGetInfoResponse {
    return NodeGetInfoResponse.decode(Reader.create(bytes));
  },
};

export interface Topology {
  segments: readonly Pair[];
}
export interface TopologyInit {
  readonly segments?: readonly PairInit[] | undefined;
}
export const Topology = {
  encode(m: TopologyInit, w: Writer = Writer.create()): Writer {
    if (m.segments) for (const x of m.segments) Pair.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): Topology {
    const m: Topology = { segments: [] };
    const segments: Pair[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          segments.push(Pair.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Topology runs past its end");
    m.segments = segments;
    return m;
  },
  bytes(m: TopologyInit): Uint8Array {
    return Topology.encode(m).finish();
  },
  from(bytes: Uint8Array): Topology {
    return Topology.decode(Reader.create(bytes));
  },
};

export const IdentityService = {
  getPluginInfo: { path: "/csi.v1.Identity/GetPluginInfo", request: GetPluginInfoRequest, response: GetPluginInfoResponse, requestStream: false, responseStream: false },
} as const;

export const NodeService = {
  nodeStageVolume: { path: "/csi.v1.Node/NodeStageVolume", request: NodeStageVolumeRequest, response: NodeStageVolumeResponse, requestStream: false, responseStream: false },
  nodeUnstageVolume: { path: "/csi.v1.Node/NodeUnstageVolume", request: NodeUnstageVolumeRequest, response: NodeUnstageVolumeResponse, requestStream: false, responseStream: false },
  nodePublishVolume: { path: "/csi.v1.Node/NodePublishVolume", request: NodePublishVolumeRequest, response: NodePublishVolumeResponse, requestStream: false, responseStream: false },
  nodeUnpublishVolume: { path: "/csi.v1.Node/NodeUnpublishVolume", request: NodeUnpublishVolumeRequest, response: NodeUnpublishVolumeResponse, requestStream: false, responseStream: false },
  nodeExpandVolume: { path: "/csi.v1.Node/NodeExpandVolume", request: NodeExpandVolumeRequest, response: NodeExpandVolumeResponse, requestStream: false, responseStream: false },
  nodeGetCapabilities: { path: "/csi.v1.Node/NodeGetCapabilities", request: NodeGetCapabilitiesRequest, response: NodeGetCapabilitiesResponse, requestStream: false, responseStream: false },
  nodeGetInfo: { path: "/csi.v1.Node/NodeGetInfo", request: NodeGetInfoRequest, response: NodeGetInfoResponse, requestStream: false, responseStream: false },
} as const;
