// Made by scripts/generate-codecs.ts from proto/cri/runtime.proto. Do not edit.
import type { Bytes } from "../../base/index.ts";
import { EMPTY, Reader, readCounter, readInt64, readSigned, readUint64, Writer, writeCounter, writeId } from "../protobuf.ts";

export const CgroupDriver = { SYSTEMD: 0, CGROUPFS: 1 } as const;

export const Protocol = { TCP: 0, UDP: 1, SCTP: 2 } as const;

export const SupplementalGroupsPolicy = { Merge: 0, Strict: 1 } as const;

export const NamespaceMode = { POD: 0, CONTAINER: 1, NODE: 2, TARGET: 3 } as const;

export const SecurityProfileProfileType = { RuntimeDefault: 0, Unconfined: 1, Localhost: 2 } as const;

export const PodSandboxState = { SANDBOX_READY: 0, SANDBOX_NOTREADY: 1 } as const;

export const MountPropagation = { PROPAGATION_PRIVATE: 0, PROPAGATION_HOST_TO_CONTAINER: 1, PROPAGATION_BIDIRECTIONAL: 2 } as const;

export const Signal = { RUNTIME_DEFAULT: 0, SIGABRT: 1, SIGALRM: 2, SIGBUS: 3, SIGCHLD: 4, SIGCLD: 5, SIGCONT: 6, SIGFPE: 7, SIGHUP: 8, SIGILL: 9, SIGINT: 10, SIGIO: 11, SIGIOT: 12, SIGKILL: 13, SIGPIPE: 14, SIGPOLL: 15, SIGPROF: 16, SIGPWR: 17, SIGQUIT: 18, SIGSEGV: 19, SIGSTKFLT: 20, SIGSTOP: 21, SIGSYS: 22, SIGTERM: 23, SIGTRAP: 24, SIGTSTP: 25, SIGTTIN: 26, SIGTTOU: 27, SIGURG: 28, SIGUSR1: 29, SIGUSR2: 30, SIGVTALRM: 31, SIGWINCH: 32, SIGXCPU: 33, SIGXFSZ: 34, SIGRTMIN: 35, SIGRTMINPLUS1: 36, SIGRTMINPLUS2: 37, SIGRTMINPLUS3: 38, SIGRTMINPLUS4: 39, SIGRTMINPLUS5: 40, SIGRTMINPLUS6: 41, SIGRTMINPLUS7: 42, SIGRTMINPLUS8: 43, SIGRTMINPLUS9: 44, SIGRTMINPLUS10: 45, SIGRTMINPLUS11: 46, SIGRTMINPLUS12: 47, SIGRTMINPLUS13: 48, SIGRTMINPLUS14: 49, SIGRTMINPLUS15: 50, SIGRTMAXMINUS14: 51, SIGRTMAXMINUS13: 52, SIGRTMAXMINUS12: 53, SIGRTMAXMINUS11: 54, SIGRTMAXMINUS10: 55, SIGRTMAXMINUS9: 56, SIGRTMAXMINUS8: 57, SIGRTMAXMINUS7: 58, SIGRTMAXMINUS6: 59, SIGRTMAXMINUS5: 60, SIGRTMAXMINUS4: 61, SIGRTMAXMINUS3: 62, SIGRTMAXMINUS2: 63, SIGRTMAXMINUS1: 64, SIGRTMAX: 65 } as const;

export const ContainerState = { CONTAINER_CREATED: 0, CONTAINER_RUNNING: 1, CONTAINER_EXITED: 2, CONTAINER_UNKNOWN: 3 } as const;

export const ContainerEventType = { CONTAINER_CREATED_EVENT: 0, CONTAINER_STARTED_EVENT: 1, CONTAINER_STOPPED_EVENT: 2, CONTAINER_DELETED_EVENT: 3 } as const;

export interface Entry {
  key: string;
  value: string;
}
export interface EntryInit {
  readonly key?: string | undefined;
  readonly value?: string | undefined;
}
export const Entry = {
  encode(m: EntryInit, w: Writer = Writer.create()): Writer {
    if (m.key) w.uint32(10).string(m.key);
    if (m.value) w.uint32(18).string(m.value);
    return w;
  },
  decode(r: Reader, end: number = r.len): Entry {
    const m: Entry = { key: "", value: "" };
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
    if (r.pos !== end) throw new RangeError("Entry runs past its end");
    return m;
  },
  bytes(m: EntryInit): Uint8Array {
    return Entry.encode(m).finish();
  },
  from(bytes: Uint8Array): Entry {
    return Entry.decode(Reader.create(bytes));
  },
};

export interface Int64Value {
  value: number;
}
export interface Int64ValueInit {
  readonly value?: number | undefined;
}
export const Int64Value = {
  encode(m: Int64ValueInit, w: Writer = Writer.create()): Writer {
    if (m.value) writeCounter(w.uint32(8), m.value);
    return w;
  },
  decode(r: Reader, end: number = r.len): Int64Value {
    const m: Int64Value = { value: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.value = readSigned(r);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Int64Value runs past its end");
    return m;
  },
  bytes(m: Int64ValueInit): Uint8Array {
    return Int64Value.encode(m).finish();
  },
  from(bytes: Uint8Array): Int64Value {
    return Int64Value.decode(Reader.create(bytes));
  },
};

export interface UInt64Value {
  value: number;
}
export interface UInt64ValueInit {
  readonly value?: number | undefined;
}
export const UInt64Value = {
  encode(m: UInt64ValueInit, w: Writer = Writer.create()): Writer {
    if (m.value) writeCounter(w.uint32(8), m.value);
    return w;
  },
  decode(r: Reader, end: number = r.len): UInt64Value {
    const m: UInt64Value = { value: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.value = readCounter(r);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("UInt64Value runs past its end");
    return m;
  },
  bytes(m: UInt64ValueInit): Uint8Array {
    return UInt64Value.encode(m).finish();
  },
  from(bytes: Uint8Array): UInt64Value {
    return UInt64Value.decode(Reader.create(bytes));
  },
};

export interface NanosecondsValue {
  nanoseconds: bigint;
}
export interface NanosecondsValueInit {
  readonly nanoseconds?: bigint | undefined;
}
export const NanosecondsValue = {
  encode(m: NanosecondsValueInit, w: Writer = Writer.create()): Writer {
    if (m.nanoseconds) writeId(w.uint32(8), m.nanoseconds);
    return w;
  },
  decode(r: Reader, end: number = r.len): NanosecondsValue {
    const m: NanosecondsValue = { nanoseconds: 0n };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.nanoseconds = readUint64(r);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NanosecondsValue runs past its end");
    return m;
  },
  bytes(m: NanosecondsValueInit): Uint8Array {
    return NanosecondsValue.encode(m).finish();
  },
  from(bytes: Uint8Array): NanosecondsValue {
    return NanosecondsValue.decode(Reader.create(bytes));
  },
};

export interface VersionRequest {
  version: string;
}
export interface VersionRequestInit {
  readonly version?: string | undefined;
}
export const VersionRequest = {
  encode(m: VersionRequestInit, w: Writer = Writer.create()): Writer {
    if (m.version) w.uint32(10).string(m.version);
    return w;
  },
  decode(r: Reader, end: number = r.len): VersionRequest {
    const m: VersionRequest = { version: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.version = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("VersionRequest runs past its end");
    return m;
  },
  bytes(m: VersionRequestInit): Uint8Array {
    return VersionRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): VersionRequest {
    return VersionRequest.decode(Reader.create(bytes));
  },
};

export interface VersionResponse {
  version: string;
  runtimeName: string;
  runtimeVersion: string;
  runtimeApiVersion: string;
}
export interface VersionResponseInit {
  readonly version?: string | undefined;
  readonly runtimeName?: string | undefined;
  readonly runtimeVersion?: string | undefined;
  readonly runtimeApiVersion?: string | undefined;
}
export const VersionResponse = {
  encode(m: VersionResponseInit, w: Writer = Writer.create()): Writer {
    if (m.version) w.uint32(10).string(m.version);
    if (m.runtimeName) w.uint32(18).string(m.runtimeName);
    if (m.runtimeVersion) w.uint32(26).string(m.runtimeVersion);
    if (m.runtimeApiVersion) w.uint32(34).string(m.runtimeApiVersion);
    return w;
  },
  decode(r: Reader, end: number = r.len): VersionResponse {
    const m: VersionResponse = { version: "", runtimeName: "", runtimeVersion: "", runtimeApiVersion: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.version = r.string();
          break;
        case 18:
          m.runtimeName = r.string();
          break;
        case 26:
          m.runtimeVersion = r.string();
          break;
        case 34:
          m.runtimeApiVersion = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("VersionResponse runs past its end");
    return m;
  },
  bytes(m: VersionResponseInit): Uint8Array {
    return VersionResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): VersionResponse {
    return VersionResponse.decode(Reader.create(bytes));
  },
};

export interface StatusRequest {
  verbose: boolean;
}
export interface StatusRequestInit {
  readonly verbose?: boolean | undefined;
}
export const StatusRequest = {
  encode(m: StatusRequestInit, w: Writer = Writer.create()): Writer {
    if (m.verbose) w.uint32(8).bool(m.verbose);
    return w;
  },
  decode(r: Reader, end: number = r.len): StatusRequest {
    const m: StatusRequest = { verbose: false };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.verbose = r.bool();
          break;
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
  status: RuntimeStatus | undefined;
  info: readonly Entry[];
  runtimeHandlers: readonly RuntimeHandler[];
  features: RuntimeFeatures | undefined;
}
export interface StatusResponseInit {
  readonly status?: RuntimeStatusInit | undefined;
  readonly info?: readonly EntryInit[] | undefined;
  readonly runtimeHandlers?: readonly RuntimeHandlerInit[] | undefined;
  readonly features?: RuntimeFeaturesInit | undefined;
}
export const StatusResponse = {
  encode(m: StatusResponseInit, w: Writer = Writer.create()): Writer {
    if (m.status !== undefined) RuntimeStatus.encode(m.status, w.uint32(10).fork()).ldelim();
    if (m.info) for (const x of m.info) Entry.encode(x, w.uint32(18).fork()).ldelim();
    if (m.runtimeHandlers) for (const x of m.runtimeHandlers) RuntimeHandler.encode(x, w.uint32(26).fork()).ldelim();
    if (m.features !== undefined) RuntimeFeatures.encode(m.features, w.uint32(34).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): StatusResponse {
    const m: StatusResponse = { status: undefined, info: [], runtimeHandlers: [], features: undefined };
    const info: Entry[] = [];
    const runtimeHandlers: RuntimeHandler[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.status = RuntimeStatus.decode(r, r.uint32() + r.pos);
          break;
        case 18:
          info.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 26:
          runtimeHandlers.push(RuntimeHandler.decode(r, r.uint32() + r.pos));
          break;
        case 34:
          m.features = RuntimeFeatures.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("StatusResponse runs past its end");
    m.info = info;
    m.runtimeHandlers = runtimeHandlers;
    return m;
  },
  bytes(m: StatusResponseInit): Uint8Array {
    return StatusResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): StatusResponse {
    return StatusResponse.decode(Reader.create(bytes));
  },
};

export interface RuntimeHandler {
  name: string;
  features: RuntimeHandlerFeatures | undefined;
}
export interface RuntimeHandlerInit {
  readonly name?: string | undefined;
  readonly features?: RuntimeHandlerFeaturesInit | undefined;
}
export const RuntimeHandler = {
  encode(m: RuntimeHandlerInit, w: Writer = Writer.create()): Writer {
    if (m.name) w.uint32(10).string(m.name);
    if (m.features !== undefined) RuntimeHandlerFeatures.encode(m.features, w.uint32(18).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): RuntimeHandler {
    const m: RuntimeHandler = { name: "", features: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.name = r.string();
          break;
        case 18:
          m.features = RuntimeHandlerFeatures.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RuntimeHandler runs past its end");
    return m;
  },
  bytes(m: RuntimeHandlerInit): Uint8Array {
    return RuntimeHandler.encode(m).finish();
  },
  from(bytes: Uint8Array): RuntimeHandler {
    return RuntimeHandler.decode(Reader.create(bytes));
  },
};

export interface RuntimeHandlerFeatures {
  recursiveReadOnlyMounts: boolean;
  userNamespaces: boolean;
}
export interface RuntimeHandlerFeaturesInit {
  readonly recursiveReadOnlyMounts?: boolean | undefined;
  readonly userNamespaces?: boolean | undefined;
}
export const RuntimeHandlerFeatures = {
  encode(m: RuntimeHandlerFeaturesInit, w: Writer = Writer.create()): Writer {
    if (m.recursiveReadOnlyMounts) w.uint32(8).bool(m.recursiveReadOnlyMounts);
    if (m.userNamespaces) w.uint32(16).bool(m.userNamespaces);
    return w;
  },
  decode(r: Reader, end: number = r.len): RuntimeHandlerFeatures {
    const m: RuntimeHandlerFeatures = { recursiveReadOnlyMounts: false, userNamespaces: false };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.recursiveReadOnlyMounts = r.bool();
          break;
        case 16:
          m.userNamespaces = r.bool();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RuntimeHandlerFeatures runs past its end");
    return m;
  },
  bytes(m: RuntimeHandlerFeaturesInit): Uint8Array {
    return RuntimeHandlerFeatures.encode(m).finish();
  },
  from(bytes: Uint8Array): RuntimeHandlerFeatures {
    return RuntimeHandlerFeatures.decode(Reader.create(bytes));
  },
};

export interface RuntimeFeatures {
  supplementalGroupsPolicy: boolean;
  userNamespacesHostNetwork: boolean;
}
export interface RuntimeFeaturesInit {
  readonly supplementalGroupsPolicy?: boolean | undefined;
  readonly userNamespacesHostNetwork?: boolean | undefined;
}
export const RuntimeFeatures = {
  encode(m: RuntimeFeaturesInit, w: Writer = Writer.create()): Writer {
    if (m.supplementalGroupsPolicy) w.uint32(8).bool(m.supplementalGroupsPolicy);
    if (m.userNamespacesHostNetwork) w.uint32(16).bool(m.userNamespacesHostNetwork);
    return w;
  },
  decode(r: Reader, end: number = r.len): RuntimeFeatures {
    const m: RuntimeFeatures = { supplementalGroupsPolicy: false, userNamespacesHostNetwork: false };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.supplementalGroupsPolicy = r.bool();
          break;
        case 16:
          m.userNamespacesHostNetwork = r.bool();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RuntimeFeatures runs past its end");
    return m;
  },
  bytes(m: RuntimeFeaturesInit): Uint8Array {
    return RuntimeFeatures.encode(m).finish();
  },
  from(bytes: Uint8Array): RuntimeFeatures {
    return RuntimeFeatures.decode(Reader.create(bytes));
  },
};

export interface RuntimeStatus {
  conditions: readonly RuntimeCondition[];
}
export interface RuntimeStatusInit {
  readonly conditions?: readonly RuntimeConditionInit[] | undefined;
}
export const RuntimeStatus = {
  encode(m: RuntimeStatusInit, w: Writer = Writer.create()): Writer {
    if (m.conditions) for (const x of m.conditions) RuntimeCondition.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): RuntimeStatus {
    const m: RuntimeStatus = { conditions: [] };
    const conditions: RuntimeCondition[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          conditions.push(RuntimeCondition.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RuntimeStatus runs past its end");
    m.conditions = conditions;
    return m;
  },
  bytes(m: RuntimeStatusInit): Uint8Array {
    return RuntimeStatus.encode(m).finish();
  },
  from(bytes: Uint8Array): RuntimeStatus {
    return RuntimeStatus.decode(Reader.create(bytes));
  },
};

export interface RuntimeCondition {
  type: string;
  status: boolean;
  reason: string;
  message: string;
}
export interface RuntimeConditionInit {
  readonly type?: string | undefined;
  readonly status?: boolean | undefined;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
}
export const RuntimeCondition = {
  encode(m: RuntimeConditionInit, w: Writer = Writer.create()): Writer {
    if (m.type) w.uint32(10).string(m.type);
    if (m.status) w.uint32(16).bool(m.status);
    if (m.reason) w.uint32(26).string(m.reason);
    if (m.message) w.uint32(34).string(m.message);
    return w;
  },
  decode(r: Reader, end: number = r.len): RuntimeCondition {
    const m: RuntimeCondition = { type: "", status: false, reason: "", message: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.type = r.string();
          break;
        case 16:
          m.status = r.bool();
          break;
        case 26:
          m.reason = r.string();
          break;
        case 34:
          m.message = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RuntimeCondition runs past its end");
    return m;
  },
  bytes(m: RuntimeConditionInit): Uint8Array {
    return RuntimeCondition.encode(m).finish();
  },
  from(bytes: Uint8Array): RuntimeCondition {
    return RuntimeCondition.decode(Reader.create(bytes));
  },
};

export interface RuntimeConfigRequest {
}
export interface RuntimeConfigRequestInit {
}
export const RuntimeConfigRequest = {
  encode(_m: RuntimeConfigRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): RuntimeConfigRequest {
    const m: RuntimeConfigRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RuntimeConfigRequest runs past its end");
    return m;
  },
  bytes(m: RuntimeConfigRequestInit): Uint8Array {
    return RuntimeConfigRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): RuntimeConfigRequest {
    return RuntimeConfigRequest.decode(Reader.create(bytes));
  },
};

export interface RuntimeConfigResponse {
  linux: LinuxRuntimeConfiguration | undefined;
}
export interface RuntimeConfigResponseInit {
  readonly linux?: LinuxRuntimeConfigurationInit | undefined;
}
export const RuntimeConfigResponse = {
  encode(m: RuntimeConfigResponseInit, w: Writer = Writer.create()): Writer {
    if (m.linux !== undefined) LinuxRuntimeConfiguration.encode(m.linux, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): RuntimeConfigResponse {
    const m: RuntimeConfigResponse = { linux: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.linux = LinuxRuntimeConfiguration.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RuntimeConfigResponse runs past its end");
    return m;
  },
  bytes(m: RuntimeConfigResponseInit): Uint8Array {
    return RuntimeConfigResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): RuntimeConfigResponse {
    return RuntimeConfigResponse.decode(Reader.create(bytes));
  },
};

export interface LinuxRuntimeConfiguration {
  cgroupDriver: number;
}
export interface LinuxRuntimeConfigurationInit {
  readonly cgroupDriver?: number | undefined;
}
export const LinuxRuntimeConfiguration = {
  encode(m: LinuxRuntimeConfigurationInit, w: Writer = Writer.create()): Writer {
    if (m.cgroupDriver) w.uint32(8).int32(m.cgroupDriver);
    return w;
  },
  decode(r: Reader, end: number = r.len): LinuxRuntimeConfiguration {
    const m: LinuxRuntimeConfiguration = { cgroupDriver: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.cgroupDriver = r.int32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("LinuxRuntimeConfiguration runs past its end");
    return m;
  },
  bytes(m: LinuxRuntimeConfigurationInit): Uint8Array {
    return LinuxRuntimeConfiguration.encode(m).finish();
  },
  from(bytes: Uint8Array): LinuxRuntimeConfiguration {
    return LinuxRuntimeConfiguration.decode(Reader.create(bytes));
  },
};

export interface UpdateRuntimeConfigRequest {
  runtimeConfig: RuntimeConfig | undefined;
}
export interface UpdateRuntimeConfigRequestInit {
  readonly runtimeConfig?: RuntimeConfigInit | undefined;
}
export const UpdateRuntimeConfigRequest = {
  encode(m: UpdateRuntimeConfigRequestInit, w: Writer = Writer.create()): Writer {
    if (m.runtimeConfig !== undefined) RuntimeConfig.encode(m.runtimeConfig, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): UpdateRuntimeConfigRequest {
    const m: UpdateRuntimeConfigRequest = { runtimeConfig: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.runtimeConfig = RuntimeConfig.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("UpdateRuntimeConfigRequest runs past its end");
    return m;
  },
  bytes(m: UpdateRuntimeConfigRequestInit): Uint8Array {
    return UpdateRuntimeConfigRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): UpdateRuntimeConfigRequest {
    return UpdateRuntimeConfigRequest.decode(Reader.create(bytes));
  },
};

export interface UpdateRuntimeConfigResponse {
}
export interface UpdateRuntimeConfigResponseInit {
}
export const UpdateRuntimeConfigResponse = {
  encode(_m: UpdateRuntimeConfigResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): UpdateRuntimeConfigResponse {
    const m: UpdateRuntimeConfigResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("UpdateRuntimeConfigResponse runs past its end");
    return m;
  },
  bytes(m: UpdateRuntimeConfigResponseInit): Uint8Array {
    return UpdateRuntimeConfigResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): UpdateRuntimeConfigResponse {
    return UpdateRuntimeConfigResponse.decode(Reader.create(bytes));
  },
};

export interface RuntimeConfig {
  networkConfig: NetworkConfig | undefined;
}
export interface RuntimeConfigInit {
  readonly networkConfig?: NetworkConfigInit | undefined;
}
export const RuntimeConfig = {
  encode(m: RuntimeConfigInit, w: Writer = Writer.create()): Writer {
    if (m.networkConfig !== undefined) NetworkConfig.encode(m.networkConfig, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): RuntimeConfig {
    const m: RuntimeConfig = { networkConfig: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.networkConfig = NetworkConfig.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RuntimeConfig runs past its end");
    return m;
  },
  bytes(m: RuntimeConfigInit): Uint8Array {
    return RuntimeConfig.encode(m).finish();
  },
  from(bytes: Uint8Array): RuntimeConfig {
    return RuntimeConfig.decode(Reader.create(bytes));
  },
};

export interface NetworkConfig {
  podCidr: string;
}
export interface NetworkConfigInit {
  readonly podCidr?: string | undefined;
}
export const NetworkConfig = {
  encode(m: NetworkConfigInit, w: Writer = Writer.create()): Writer {
    if (m.podCidr) w.uint32(10).string(m.podCidr);
    return w;
  },
  decode(r: Reader, end: number = r.len): NetworkConfig {
    const m: NetworkConfig = { podCidr: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.podCidr = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NetworkConfig runs past its end");
    return m;
  },
  bytes(m: NetworkConfigInit): Uint8Array {
    return NetworkConfig.encode(m).finish();
  },
  from(bytes: Uint8Array): NetworkConfig {
    return NetworkConfig.decode(Reader.create(bytes));
  },
};

export interface PodSandboxMetadata {
  name: string;
  uid: string;
  namespace: string;
  attempt: number;
}
export interface PodSandboxMetadataInit {
  readonly name?: string | undefined;
  readonly uid?: string | undefined;
  readonly namespace?: string | undefined;
  readonly attempt?: number | undefined;
}
export const PodSandboxMetadata = {
  encode(m: PodSandboxMetadataInit, w: Writer = Writer.create()): Writer {
    if (m.name) w.uint32(10).string(m.name);
    if (m.uid) w.uint32(18).string(m.uid);
    if (m.namespace) w.uint32(26).string(m.namespace);
    if (m.attempt) w.uint32(32).uint32(m.attempt);
    return w;
  },
  decode(r: Reader, end: number = r.len): PodSandboxMetadata {
    const m: PodSandboxMetadata = { name: "", uid: "", namespace: "", attempt: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.name = r.string();
          break;
        case 18:
          m.uid = r.string();
          break;
        case 26:
          m.namespace = r.string();
          break;
        case 32:
          m.attempt = r.uint32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PodSandboxMetadata runs past its end");
    return m;
  },
  bytes(m: PodSandboxMetadataInit): Uint8Array {
    return PodSandboxMetadata.encode(m).finish();
  },
  from(bytes: Uint8Array): PodSandboxMetadata {
    return PodSandboxMetadata.decode(Reader.create(bytes));
  },
};

export interface PodSandboxConfig {
  metadata: PodSandboxMetadata | undefined;
  hostname: string;
  logDirectory: string;
  dnsConfig: DNSConfig | undefined;
  portMappings: readonly PortMapping[];
  labels: readonly Entry[];
  annotations: readonly Entry[];
  linux: LinuxPodSandboxConfig | undefined;
}
export interface PodSandboxConfigInit {
  readonly metadata?: PodSandboxMetadataInit | undefined;
  readonly hostname?: string | undefined;
  readonly logDirectory?: string | undefined;
  readonly dnsConfig?: DNSConfigInit | undefined;
  readonly portMappings?: readonly PortMappingInit[] | undefined;
  readonly labels?: readonly EntryInit[] | undefined;
  readonly annotations?: readonly EntryInit[] | undefined;
  readonly linux?: LinuxPodSandboxConfigInit | undefined;
}
export const PodSandboxConfig = {
  encode(m: PodSandboxConfigInit, w: Writer = Writer.create()): Writer {
    if (m.metadata !== undefined) PodSandboxMetadata.encode(m.metadata, w.uint32(10).fork()).ldelim();
    if (m.hostname) w.uint32(18).string(m.hostname);
    if (m.logDirectory) w.uint32(26).string(m.logDirectory);
    if (m.dnsConfig !== undefined) DNSConfig.encode(m.dnsConfig, w.uint32(34).fork()).ldelim();
    if (m.portMappings) for (const x of m.portMappings) PortMapping.encode(x, w.uint32(42).fork()).ldelim();
    if (m.labels) for (const x of m.labels) Entry.encode(x, w.uint32(50).fork()).ldelim();
    if (m.annotations) for (const x of m.annotations) Entry.encode(x, w.uint32(58).fork()).ldelim();
    if (m.linux !== undefined) LinuxPodSandboxConfig.encode(m.linux, w.uint32(66).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): PodSandboxConfig {
    const m: PodSandboxConfig = { metadata: undefined, hostname: "", logDirectory: "", dnsConfig: undefined, portMappings: [], labels: [], annotations: [], linux: undefined };
    const portMappings: PortMapping[] = [];
    const labels: Entry[] = [];
    const annotations: Entry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.metadata = PodSandboxMetadata.decode(r, r.uint32() + r.pos);
          break;
        case 18:
          m.hostname = r.string();
          break;
        case 26:
          m.logDirectory = r.string();
          break;
        case 34:
          m.dnsConfig = DNSConfig.decode(r, r.uint32() + r.pos);
          break;
        case 42:
          portMappings.push(PortMapping.decode(r, r.uint32() + r.pos));
          break;
        case 50:
          labels.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 58:
          annotations.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 66:
          m.linux = LinuxPodSandboxConfig.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PodSandboxConfig runs past its end");
    m.portMappings = portMappings;
    m.labels = labels;
    m.annotations = annotations;
    return m;
  },
  bytes(m: PodSandboxConfigInit): Uint8Array {
    return PodSandboxConfig.encode(m).finish();
  },
  from(bytes: Uint8Array): PodSandboxConfig {
    return PodSandboxConfig.decode(Reader.create(bytes));
  },
};

export interface DNSConfig {
  servers: readonly string[];
  searches: readonly string[];
  options: readonly string[];
}
export interface DNSConfigInit {
  readonly servers?: readonly string[] | undefined;
  readonly searches?: readonly string[] | undefined;
  readonly options?: readonly string[] | undefined;
}
export const DNSConfig = {
  encode(m: DNSConfigInit, w: Writer = Writer.create()): Writer {
    if (m.servers) for (const x of m.servers) w.uint32(10).string(x);
    if (m.searches) for (const x of m.searches) w.uint32(18).string(x);
    if (m.options) for (const x of m.options) w.uint32(26).string(x);
    return w;
  },
  decode(r: Reader, end: number = r.len): DNSConfig {
    const m: DNSConfig = { servers: [], searches: [], options: [] };
    const servers: string[] = [];
    const searches: string[] = [];
    const options: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          servers.push(r.string());
          break;
        case 18:
          searches.push(r.string());
          break;
        case 26:
          options.push(r.string());
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("DNSConfig runs past its end");
    m.servers = servers;
    m.searches = searches;
    m.options = options;
    return m;
  },
  bytes(m: DNSConfigInit): Uint8Array {
    return DNSConfig.encode(m).finish();
  },
  from(bytes: Uint8Array): DNSConfig {
    return DNSConfig.decode(Reader.create(bytes));
  },
};

export interface PortMapping {
  protocol: number;
  containerPort: number;
  hostPort: number;
  hostIp: string;
}
export interface PortMappingInit {
  readonly protocol?: number | undefined;
  readonly containerPort?: number | undefined;
  readonly hostPort?: number | undefined;
  readonly hostIp?: string | undefined;
}
export const PortMapping = {
  encode(m: PortMappingInit, w: Writer = Writer.create()): Writer {
    if (m.protocol) w.uint32(8).int32(m.protocol);
    if (m.containerPort) w.uint32(16).int32(m.containerPort);
    if (m.hostPort) w.uint32(24).int32(m.hostPort);
    if (m.hostIp) w.uint32(34).string(m.hostIp);
    return w;
  },
  decode(r: Reader, end: number = r.len): PortMapping {
    const m: PortMapping = { protocol: 0, containerPort: 0, hostPort: 0, hostIp: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.protocol = r.int32();
          break;
        case 16:
          m.containerPort = r.int32();
          break;
        case 24:
          m.hostPort = r.int32();
          break;
        case 34:
          m.hostIp = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PortMapping runs past its end");
    return m;
  },
  bytes(m: PortMappingInit): Uint8Array {
    return PortMapping.encode(m).finish();
  },
  from(bytes: Uint8Array): PortMapping {
    return PortMapping.decode(Reader.create(bytes));
  },
};

export interface LinuxPodSandboxConfig {
  cgroupParent: string;
  securityContext: LinuxSandboxSecurityContext | undefined;
  sysctls: readonly Entry[];
  overhead: LinuxContainerResources | undefined;
  resources: LinuxContainerResources | undefined;
}
export interface LinuxPodSandboxConfigInit {
  readonly cgroupParent?: string | undefined;
  readonly securityContext?: LinuxSandboxSecurityContextInit | undefined;
  readonly sysctls?: readonly EntryInit[] | undefined;
  readonly overhead?: LinuxContainerResourcesInit | undefined;
  readonly resources?: LinuxContainerResourcesInit | undefined;
}
export const LinuxPodSandboxConfig = {
  encode(m: LinuxPodSandboxConfigInit, w: Writer = Writer.create()): Writer {
    if (m.cgroupParent) w.uint32(10).string(m.cgroupParent);
    if (m.securityContext !== undefined) LinuxSandboxSecurityContext.encode(m.securityContext, w.uint32(18).fork()).ldelim();
    if (m.sysctls) for (const x of m.sysctls) Entry.encode(x, w.uint32(26).fork()).ldelim();
    if (m.overhead !== undefined) LinuxContainerResources.encode(m.overhead, w.uint32(34).fork()).ldelim();
    if (m.resources !== undefined) LinuxContainerResources.encode(m.resources, w.uint32(42).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): LinuxPodSandboxConfig {
    const m: LinuxPodSandboxConfig = { cgroupParent: "", securityContext: undefined, sysctls: [], overhead: undefined, resources: undefined };
    const sysctls: Entry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.cgroupParent = r.string();
          break;
        case 18:
          m.securityContext = LinuxSandboxSecurityContext.decode(r, r.uint32() + r.pos);
          break;
        case 26:
          sysctls.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 34:
          m.overhead = LinuxContainerResources.decode(r, r.uint32() + r.pos);
          break;
        case 42:
          m.resources = LinuxContainerResources.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("LinuxPodSandboxConfig runs past its end");
    m.sysctls = sysctls;
    return m;
  },
  bytes(m: LinuxPodSandboxConfigInit): Uint8Array {
    return LinuxPodSandboxConfig.encode(m).finish();
  },
  from(bytes: Uint8Array): LinuxPodSandboxConfig {
    return LinuxPodSandboxConfig.decode(Reader.create(bytes));
  },
};

export interface SELinuxOption {
  user: string;
  role: string;
  type: string;
  level: string;
}
export interface SELinuxOptionInit {
  readonly user?: string | undefined;
  readonly role?: string | undefined;
  readonly type?: string | undefined;
  readonly level?: string | undefined;
}
export const SELinuxOption = {
  encode(m: SELinuxOptionInit, w: Writer = Writer.create()): Writer {
    if (m.user) w.uint32(10).string(m.user);
    if (m.role) w.uint32(18).string(m.role);
    if (m.type) w.uint32(26).string(m.type);
    if (m.level) w.uint32(34).string(m.level);
    return w;
  },
  decode(r: Reader, end: number = r.len): SELinuxOption {
    const m: SELinuxOption = { user: "", role: "", type: "", level: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.user = r.string();
          break;
        case 18:
          m.role = r.string();
          break;
        case 26:
          m.type = r.string();
          break;
        case 34:
          m.level = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("SELinuxOption runs past its end");
    return m;
  },
  bytes(m: SELinuxOptionInit): Uint8Array {
    return SELinuxOption.encode(m).finish();
  },
  from(bytes: Uint8Array): SELinuxOption {
    return SELinuxOption.decode(Reader.create(bytes));
  },
};

export interface LinuxSandboxSecurityContext {
  namespaceOptions: NamespaceOption | undefined;
  selinuxOptions: SELinuxOption | undefined;
  runAsUser: Int64Value | undefined;
  readonlyRootfs: boolean;
  supplementalGroups: readonly number[];
  privileged: boolean;
  seccompProfilePath: string;
  runAsGroup: Int64Value | undefined;
  seccomp: SecurityProfile | undefined;
  apparmor: SecurityProfile | undefined;
  supplementalGroupsPolicy: number;
}
export interface LinuxSandboxSecurityContextInit {
  readonly namespaceOptions?: NamespaceOptionInit | undefined;
  readonly selinuxOptions?: SELinuxOptionInit | undefined;
  readonly runAsUser?: Int64ValueInit | undefined;
  readonly readonlyRootfs?: boolean | undefined;
  readonly supplementalGroups?: readonly number[] | undefined;
  readonly privileged?: boolean | undefined;
  readonly seccompProfilePath?: string | undefined;
  readonly runAsGroup?: Int64ValueInit | undefined;
  readonly seccomp?: SecurityProfileInit | undefined;
  readonly apparmor?: SecurityProfileInit | undefined;
  readonly supplementalGroupsPolicy?: number | undefined;
}
export const LinuxSandboxSecurityContext = {
  encode(m: LinuxSandboxSecurityContextInit, w: Writer = Writer.create()): Writer {
    if (m.namespaceOptions !== undefined) NamespaceOption.encode(m.namespaceOptions, w.uint32(10).fork()).ldelim();
    if (m.selinuxOptions !== undefined) SELinuxOption.encode(m.selinuxOptions, w.uint32(18).fork()).ldelim();
    if (m.runAsUser !== undefined) Int64Value.encode(m.runAsUser, w.uint32(26).fork()).ldelim();
    if (m.readonlyRootfs) w.uint32(32).bool(m.readonlyRootfs);
    if (m.supplementalGroups?.length) {
      w.uint32(42).fork();
      for (const x of m.supplementalGroups) writeCounter(w, x);
      w.ldelim();
    }
    if (m.privileged) w.uint32(48).bool(m.privileged);
    if (m.seccompProfilePath) w.uint32(58).string(m.seccompProfilePath);
    if (m.runAsGroup !== undefined) Int64Value.encode(m.runAsGroup, w.uint32(66).fork()).ldelim();
    if (m.seccomp !== undefined) SecurityProfile.encode(m.seccomp, w.uint32(74).fork()).ldelim();
    if (m.apparmor !== undefined) SecurityProfile.encode(m.apparmor, w.uint32(82).fork()).ldelim();
    if (m.supplementalGroupsPolicy) w.uint32(88).int32(m.supplementalGroupsPolicy);
    return w;
  },
  decode(r: Reader, end: number = r.len): LinuxSandboxSecurityContext {
    const m: LinuxSandboxSecurityContext = { namespaceOptions: undefined, selinuxOptions: undefined, runAsUser: undefined, readonlyRootfs: false, supplementalGroups: [], privileged: false, seccompProfilePath: "", runAsGroup: undefined, seccomp: undefined, apparmor: undefined, supplementalGroupsPolicy: 0 };
    const supplementalGroups: number[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.namespaceOptions = NamespaceOption.decode(r, r.uint32() + r.pos);
          break;
        case 18:
          m.selinuxOptions = SELinuxOption.decode(r, r.uint32() + r.pos);
          break;
        case 26:
          m.runAsUser = Int64Value.decode(r, r.uint32() + r.pos);
          break;
        case 32:
          m.readonlyRootfs = r.bool();
          break;
        case 40:
          supplementalGroups.push(readSigned(r));
          break;
        case 42:
          for (const stop = r.uint32() + r.pos; r.pos < stop; ) supplementalGroups.push(readSigned(r));
          break;
        case 48:
          m.privileged = r.bool();
          break;
        case 58:
          m.seccompProfilePath = r.string();
          break;
        case 66:
          m.runAsGroup = Int64Value.decode(r, r.uint32() + r.pos);
          break;
        case 74:
          m.seccomp = SecurityProfile.decode(r, r.uint32() + r.pos);
          break;
        case 82:
          m.apparmor = SecurityProfile.decode(r, r.uint32() + r.pos);
          break;
        case 88:
          m.supplementalGroupsPolicy = r.int32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("LinuxSandboxSecurityContext runs past its end");
    m.supplementalGroups = supplementalGroups;
    return m;
  },
  bytes(m: LinuxSandboxSecurityContextInit): Uint8Array {
    return LinuxSandboxSecurityContext.encode(m).finish();
  },
  from(bytes: Uint8Array): LinuxSandboxSecurityContext {
    return LinuxSandboxSecurityContext.decode(Reader.create(bytes));
  },
};

export interface NamespaceOption {
  network: number;
  pid: number;
  ipc: number;
  targetId: string;
  usernsOptions: UserNamespace | undefined;
}
export interface NamespaceOptionInit {
  readonly network?: number | undefined;
  readonly pid?: number | undefined;
  readonly ipc?: number | undefined;
  readonly targetId?: string | undefined;
  readonly usernsOptions?: UserNamespaceInit | undefined;
}
export const NamespaceOption = {
  encode(m: NamespaceOptionInit, w: Writer = Writer.create()): Writer {
    if (m.network) w.uint32(8).int32(m.network);
    if (m.pid) w.uint32(16).int32(m.pid);
    if (m.ipc) w.uint32(24).int32(m.ipc);
    if (m.targetId) w.uint32(34).string(m.targetId);
    if (m.usernsOptions !== undefined) UserNamespace.encode(m.usernsOptions, w.uint32(42).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): NamespaceOption {
    const m: NamespaceOption = { network: 0, pid: 0, ipc: 0, targetId: "", usernsOptions: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.network = r.int32();
          break;
        case 16:
          m.pid = r.int32();
          break;
        case 24:
          m.ipc = r.int32();
          break;
        case 34:
          m.targetId = r.string();
          break;
        case 42:
          m.usernsOptions = UserNamespace.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NamespaceOption runs past its end");
    return m;
  },
  bytes(m: NamespaceOptionInit): Uint8Array {
    return NamespaceOption.encode(m).finish();
  },
  from(bytes: Uint8Array): NamespaceOption {
    return NamespaceOption.decode(Reader.create(bytes));
  },
};

export interface UserNamespace {
  mode: number;
  uids: readonly IDMapping[];
  gids: readonly IDMapping[];
}
export interface UserNamespaceInit {
  readonly mode?: number | undefined;
  readonly uids?: readonly IDMappingInit[] | undefined;
  readonly gids?: readonly IDMappingInit[] | undefined;
}
export const UserNamespace = {
  encode(m: UserNamespaceInit, w: Writer = Writer.create()): Writer {
    if (m.mode) w.uint32(8).int32(m.mode);
    if (m.uids) for (const x of m.uids) IDMapping.encode(x, w.uint32(18).fork()).ldelim();
    if (m.gids) for (const x of m.gids) IDMapping.encode(x, w.uint32(26).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): UserNamespace {
    const m: UserNamespace = { mode: 0, uids: [], gids: [] };
    const uids: IDMapping[] = [];
    const gids: IDMapping[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.mode = r.int32();
          break;
        case 18:
          uids.push(IDMapping.decode(r, r.uint32() + r.pos));
          break;
        case 26:
          gids.push(IDMapping.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("UserNamespace runs past its end");
    m.uids = uids;
    m.gids = gids;
    return m;
  },
  bytes(m: UserNamespaceInit): Uint8Array {
    return UserNamespace.encode(m).finish();
  },
  from(bytes: Uint8Array): UserNamespace {
    return UserNamespace.decode(Reader.create(bytes));
  },
};

export interface IDMapping {
  hostId: number;
  containerId: number;
  length: number;
}
export interface IDMappingInit {
  readonly hostId?: number | undefined;
  readonly containerId?: number | undefined;
  readonly length?: number | undefined;
}
export const IDMapping = {
  encode(m: IDMappingInit, w: Writer = Writer.create()): Writer {
    if (m.hostId) w.uint32(8).uint32(m.hostId);
    if (m.containerId) w.uint32(16).uint32(m.containerId);
    if (m.length) w.uint32(24).uint32(m.length);
    return w;
  },
  decode(r: Reader, end: number = r.len): IDMapping {
    const m: IDMapping = { hostId: 0, containerId: 0, length: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.hostId = r.uint32();
          break;
        case 16:
          m.containerId = r.uint32();
          break;
        case 24:
          m.length = r.uint32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("IDMapping runs past its end");
    return m;
  },
  bytes(m: IDMappingInit): Uint8Array {
    return IDMapping.encode(m).finish();
  },
  from(bytes: Uint8Array): IDMapping {
    return IDMapping.decode(Reader.create(bytes));
  },
};

export interface SecurityProfile {
  profileType: number;
  localhostRef: string;
}
export interface SecurityProfileInit {
  readonly profileType?: number | undefined;
  readonly localhostRef?: string | undefined;
}
export const SecurityProfile = {
  encode(m: SecurityProfileInit, w: Writer = Writer.create()): Writer {
    if (m.profileType) w.uint32(8).int32(m.profileType);
    if (m.localhostRef) w.uint32(18).string(m.localhostRef);
    return w;
  },
  decode(r: Reader, end: number = r.len): SecurityProfile {
    const m: SecurityProfile = { profileType: 0, localhostRef: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.profileType = r.int32();
          break;
        case 18:
          m.localhostRef = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("SecurityProfile runs past its end");
    return m;
  },
  bytes(m: SecurityProfileInit): Uint8Array {
    return SecurityProfile.encode(m).finish();
  },
  from(bytes: Uint8Array): SecurityProfile {
    return SecurityProfile.decode(Reader.create(bytes));
  },
};

export interface RunPodSandboxRequest {
  config: PodSandboxConfig | undefined;
  runtimeHandler: string;
}
export interface RunPodSandboxRequestInit {
  readonly config?: PodSandboxConfigInit | undefined;
  readonly runtimeHandler?: string | undefined;
}
export const RunPodSandboxRequest = {
  encode(m: RunPodSandboxRequestInit, w: Writer = Writer.create()): Writer {
    if (m.config !== undefined) PodSandboxConfig.encode(m.config, w.uint32(10).fork()).ldelim();
    if (m.runtimeHandler) w.uint32(18).string(m.runtimeHandler);
    return w;
  },
  decode(r: Reader, end: number = r.len): RunPodSandboxRequest {
    const m: RunPodSandboxRequest = { config: undefined, runtimeHandler: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.config = PodSandboxConfig.decode(r, r.uint32() + r.pos);
          break;
        case 18:
          m.runtimeHandler = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RunPodSandboxRequest runs past its end");
    return m;
  },
  bytes(m: RunPodSandboxRequestInit): Uint8Array {
    return RunPodSandboxRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): RunPodSandboxRequest {
    return RunPodSandboxRequest.decode(Reader.create(bytes));
  },
};

export interface RunPodSandboxResponse {
  podSandboxId: string;
}
export interface RunPodSandboxResponseInit {
  readonly podSandboxId?: string | undefined;
}
export const RunPodSandboxResponse = {
  encode(m: RunPodSandboxResponseInit, w: Writer = Writer.create()): Writer {
    if (m.podSandboxId) w.uint32(10).string(m.podSandboxId);
    return w;
  },
  decode(r: Reader, end: number = r.len): RunPodSandboxResponse {
    const m: RunPodSandboxResponse = { podSandboxId: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.podSandboxId = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RunPodSandboxResponse runs past its end");
    return m;
  },
  bytes(m: RunPodSandboxResponseInit): Uint8Array {
    return RunPodSandboxResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): RunPodSandboxResponse {
    return RunPodSandboxResponse.decode(Reader.create(bytes));
  },
};

export interface StopPodSandboxRequest {
  podSandboxId: string;
}
export interface StopPodSandboxRequestInit {
  readonly podSandboxId?: string | undefined;
}
export const StopPodSandboxRequest = {
  encode(m: StopPodSandboxRequestInit, w: Writer = Writer.create()): Writer {
    if (m.podSandboxId) w.uint32(10).string(m.podSandboxId);
    return w;
  },
  decode(r: Reader, end: number = r.len): StopPodSandboxRequest {
    const m: StopPodSandboxRequest = { podSandboxId: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.podSandboxId = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("StopPodSandboxRequest runs past its end");
    return m;
  },
  bytes(m: StopPodSandboxRequestInit): Uint8Array {
    return StopPodSandboxRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): StopPodSandboxRequest {
    return StopPodSandboxRequest.decode(Reader.create(bytes));
  },
};

export interface StopPodSandboxResponse {
}
export interface StopPodSandboxResponseInit {
}
export const StopPodSandboxResponse = {
  encode(_m: StopPodSandboxResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): StopPodSandboxResponse {
    const m: StopPodSandboxResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("StopPodSandboxResponse runs past its end");
    return m;
  },
  bytes(m: StopPodSandboxResponseInit): Uint8Array {
    return StopPodSandboxResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): StopPodSandboxResponse {
    return StopPodSandboxResponse.decode(Reader.create(bytes));
  },
};

export interface RemovePodSandboxRequest {
  podSandboxId: string;
}
export interface RemovePodSandboxRequestInit {
  readonly podSandboxId?: string | undefined;
}
export const RemovePodSandboxRequest = {
  encode(m: RemovePodSandboxRequestInit, w: Writer = Writer.create()): Writer {
    if (m.podSandboxId) w.uint32(10).string(m.podSandboxId);
    return w;
  },
  decode(r: Reader, end: number = r.len): RemovePodSandboxRequest {
    const m: RemovePodSandboxRequest = { podSandboxId: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.podSandboxId = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RemovePodSandboxRequest runs past its end");
    return m;
  },
  bytes(m: RemovePodSandboxRequestInit): Uint8Array {
    return RemovePodSandboxRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): RemovePodSandboxRequest {
    return RemovePodSandboxRequest.decode(Reader.create(bytes));
  },
};

export interface RemovePodSandboxResponse {
}
export interface RemovePodSandboxResponseInit {
}
export const RemovePodSandboxResponse = {
  encode(_m: RemovePodSandboxResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): RemovePodSandboxResponse {
    const m: RemovePodSandboxResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RemovePodSandboxResponse runs past its end");
    return m;
  },
  bytes(m: RemovePodSandboxResponseInit): Uint8Array {
    return RemovePodSandboxResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): RemovePodSandboxResponse {
    return RemovePodSandboxResponse.decode(Reader.create(bytes));
  },
};

export interface PodSandboxStatusRequest {
  podSandboxId: string;
  verbose: boolean;
}
export interface PodSandboxStatusRequestInit {
  readonly podSandboxId?: string | undefined;
  readonly verbose?: boolean | undefined;
}
export const PodSandboxStatusRequest = {
  encode(m: PodSandboxStatusRequestInit, w: Writer = Writer.create()): Writer {
    if (m.podSandboxId) w.uint32(10).string(m.podSandboxId);
    if (m.verbose) w.uint32(16).bool(m.verbose);
    return w;
  },
  decode(r: Reader, end: number = r.len): PodSandboxStatusRequest {
    const m: PodSandboxStatusRequest = { podSandboxId: "", verbose: false };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.podSandboxId = r.string();
          break;
        case 16:
          m.verbose = r.bool();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PodSandboxStatusRequest runs past its end");
    return m;
  },
  bytes(m: PodSandboxStatusRequestInit): Uint8Array {
    return PodSandboxStatusRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): PodSandboxStatusRequest {
    return PodSandboxStatusRequest.decode(Reader.create(bytes));
  },
};

export interface PodSandboxStatusResponse {
  status: PodSandboxStatus | undefined;
}
export interface PodSandboxStatusResponseInit {
  readonly status?: PodSandboxStatusInit | undefined;
}
export const PodSandboxStatusResponse = {
  encode(m: PodSandboxStatusResponseInit, w: Writer = Writer.create()): Writer {
    if (m.status !== undefined) PodSandboxStatus.encode(m.status, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): PodSandboxStatusResponse {
    const m: PodSandboxStatusResponse = { status: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.status = PodSandboxStatus.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PodSandboxStatusResponse runs past its end");
    return m;
  },
  bytes(m: PodSandboxStatusResponseInit): Uint8Array {
    return PodSandboxStatusResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): PodSandboxStatusResponse {
    return PodSandboxStatusResponse.decode(Reader.create(bytes));
  },
};

export interface PodSandboxStatus {
  id: string;
  metadata: PodSandboxMetadata | undefined;
  state: number;
  createdAt: bigint;
  network: PodSandboxNetworkStatus | undefined;
  linux: LinuxPodSandboxStatus | undefined;
  labels: readonly Entry[];
  annotations: readonly Entry[];
  runtimeHandler: string;
}
export interface PodSandboxStatusInit {
  readonly id?: string | undefined;
  readonly metadata?: PodSandboxMetadataInit | undefined;
  readonly state?: number | undefined;
  readonly createdAt?: bigint | undefined;
  readonly network?: PodSandboxNetworkStatusInit | undefined;
  readonly linux?: LinuxPodSandboxStatusInit | undefined;
  readonly labels?: readonly EntryInit[] | undefined;
  readonly annotations?: readonly EntryInit[] | undefined;
  readonly runtimeHandler?: string | undefined;
}
export const PodSandboxStatus = {
  encode(m: PodSandboxStatusInit, w: Writer = Writer.create()): Writer {
    if (m.id) w.uint32(10).string(m.id);
    if (m.metadata !== undefined) PodSandboxMetadata.encode(m.metadata, w.uint32(18).fork()).ldelim();
    if (m.state) w.uint32(24).int32(m.state);
    if (m.createdAt) writeId(w.uint32(32), m.createdAt);
    if (m.network !== undefined) PodSandboxNetworkStatus.encode(m.network, w.uint32(42).fork()).ldelim();
    if (m.linux !== undefined) LinuxPodSandboxStatus.encode(m.linux, w.uint32(50).fork()).ldelim();
    if (m.labels) for (const x of m.labels) Entry.encode(x, w.uint32(58).fork()).ldelim();
    if (m.annotations) for (const x of m.annotations) Entry.encode(x, w.uint32(66).fork()).ldelim();
    if (m.runtimeHandler) w.uint32(74).string(m.runtimeHandler);
    return w;
  },
  decode(r: Reader, end: number = r.len): PodSandboxStatus {
    const m: PodSandboxStatus = { id: "", metadata: undefined, state: 0, createdAt: 0n, network: undefined, linux: undefined, labels: [], annotations: [], runtimeHandler: "" };
    const labels: Entry[] = [];
    const annotations: Entry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.id = r.string();
          break;
        case 18:
          m.metadata = PodSandboxMetadata.decode(r, r.uint32() + r.pos);
          break;
        case 24:
          m.state = r.int32();
          break;
        case 32:
          m.createdAt = readInt64(r);
          break;
        case 42:
          m.network = PodSandboxNetworkStatus.decode(r, r.uint32() + r.pos);
          break;
        case 50:
          m.linux = LinuxPodSandboxStatus.decode(r, r.uint32() + r.pos);
          break;
        case 58:
          labels.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 66:
          annotations.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 74:
          m.runtimeHandler = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PodSandboxStatus runs past its end");
    m.labels = labels;
    m.annotations = annotations;
    return m;
  },
  bytes(m: PodSandboxStatusInit): Uint8Array {
    return PodSandboxStatus.encode(m).finish();
  },
  from(bytes: Uint8Array): PodSandboxStatus {
    return PodSandboxStatus.decode(Reader.create(bytes));
  },
};

export interface PodSandboxNetworkStatus {
  ip: string;
  additionalIps: readonly PodIP[];
}
export interface PodSandboxNetworkStatusInit {
  readonly ip?: string | undefined;
  readonly additionalIps?: readonly PodIPInit[] | undefined;
}
export const PodSandboxNetworkStatus = {
  encode(m: PodSandboxNetworkStatusInit, w: Writer = Writer.create()): Writer {
    if (m.ip) w.uint32(10).string(m.ip);
    if (m.additionalIps) for (const x of m.additionalIps) PodIP.encode(x, w.uint32(18).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): PodSandboxNetworkStatus {
    const m: PodSandboxNetworkStatus = { ip: "", additionalIps: [] };
    const additionalIps: PodIP[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.ip = r.string();
          break;
        case 18:
          additionalIps.push(PodIP.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PodSandboxNetworkStatus runs past its end");
    m.additionalIps = additionalIps;
    return m;
  },
  bytes(m: PodSandboxNetworkStatusInit): Uint8Array {
    return PodSandboxNetworkStatus.encode(m).finish();
  },
  from(bytes: Uint8Array): PodSandboxNetworkStatus {
    return PodSandboxNetworkStatus.decode(Reader.create(bytes));
  },
};

export interface PodIP {
  ip: string;
}
export interface PodIPInit {
  readonly ip?: string | undefined;
}
export const PodIP = {
  encode(m: PodIPInit, w: Writer = Writer.create()): Writer {
    if (m.ip) w.uint32(10).string(m.ip);
    return w;
  },
  decode(r: Reader, end: number = r.len): PodIP {
    const m: PodIP = { ip: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.ip = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PodIP runs past its end");
    return m;
  },
  bytes(m: PodIPInit): Uint8Array {
    return PodIP.encode(m).finish();
  },
  from(bytes: Uint8Array): PodIP {
    return PodIP.decode(Reader.create(bytes));
  },
};

export interface LinuxPodSandboxStatus {
  namespaces: Namespace | undefined;
}
export interface LinuxPodSandboxStatusInit {
  readonly namespaces?: NamespaceInit | undefined;
}
export const LinuxPodSandboxStatus = {
  encode(m: LinuxPodSandboxStatusInit, w: Writer = Writer.create()): Writer {
    if (m.namespaces !== undefined) Namespace.encode(m.namespaces, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): LinuxPodSandboxStatus {
    const m: LinuxPodSandboxStatus = { namespaces: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.namespaces = Namespace.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("LinuxPodSandboxStatus runs past its end");
    return m;
  },
  bytes(m: LinuxPodSandboxStatusInit): Uint8Array {
    return LinuxPodSandboxStatus.encode(m).finish();
  },
  from(bytes: Uint8Array): LinuxPodSandboxStatus {
    return LinuxPodSandboxStatus.decode(Reader.create(bytes));
  },
};

export interface Namespace {
  options: NamespaceOption | undefined;
}
export interface NamespaceInit {
  readonly options?: NamespaceOptionInit | undefined;
}
export const Namespace = {
  encode(m: NamespaceInit, w: Writer = Writer.create()): Writer {
    if (m.options !== undefined) NamespaceOption.encode(m.options, w.uint32(18).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): Namespace {
    const m: Namespace = { options: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 18:
          m.options = NamespaceOption.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Namespace runs past its end");
    return m;
  },
  bytes(m: NamespaceInit): Uint8Array {
    return Namespace.encode(m).finish();
  },
  from(bytes: Uint8Array): Namespace {
    return Namespace.decode(Reader.create(bytes));
  },
};

export interface ListPodSandboxRequest {
  filter: PodSandboxFilter | undefined;
}
export interface ListPodSandboxRequestInit {
  readonly filter?: PodSandboxFilterInit | undefined;
}
export const ListPodSandboxRequest = {
  encode(m: ListPodSandboxRequestInit, w: Writer = Writer.create()): Writer {
    if (m.filter !== undefined) PodSandboxFilter.encode(m.filter, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ListPodSandboxRequest {
    const m: ListPodSandboxRequest = { filter: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.filter = PodSandboxFilter.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ListPodSandboxRequest runs past its end");
    return m;
  },
  bytes(m: ListPodSandboxRequestInit): Uint8Array {
    return ListPodSandboxRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ListPodSandboxRequest {
    return ListPodSandboxRequest.decode(Reader.create(bytes));
  },
};

export interface PodSandboxFilter {
  id: string;
  state: PodSandboxStateValue | undefined;
  labelSelector: readonly Entry[];
}
export interface PodSandboxFilterInit {
  readonly id?: string | undefined;
  readonly state?: PodSandboxStateValueInit | undefined;
  readonly labelSelector?: readonly EntryInit[] | undefined;
}
export const PodSandboxFilter = {
  encode(m: PodSandboxFilterInit, w: Writer = Writer.create()): Writer {
    if (m.id) w.uint32(10).string(m.id);
    if (m.state !== undefined) PodSandboxStateValue.encode(m.state, w.uint32(18).fork()).ldelim();
    if (m.labelSelector) for (const x of m.labelSelector) Entry.encode(x, w.uint32(26).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): PodSandboxFilter {
    const m: PodSandboxFilter = { id: "", state: undefined, labelSelector: [] };
    const labelSelector: Entry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.id = r.string();
          break;
        case 18:
          m.state = PodSandboxStateValue.decode(r, r.uint32() + r.pos);
          break;
        case 26:
          labelSelector.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PodSandboxFilter runs past its end");
    m.labelSelector = labelSelector;
    return m;
  },
  bytes(m: PodSandboxFilterInit): Uint8Array {
    return PodSandboxFilter.encode(m).finish();
  },
  from(bytes: Uint8Array): PodSandboxFilter {
    return PodSandboxFilter.decode(Reader.create(bytes));
  },
};

export interface PodSandboxStateValue {
  state: number;
}
export interface PodSandboxStateValueInit {
  readonly state?: number | undefined;
}
export const PodSandboxStateValue = {
  encode(m: PodSandboxStateValueInit, w: Writer = Writer.create()): Writer {
    if (m.state) w.uint32(8).int32(m.state);
    return w;
  },
  decode(r: Reader, end: number = r.len): PodSandboxStateValue {
    const m: PodSandboxStateValue = { state: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.state = r.int32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PodSandboxStateValue runs past its end");
    return m;
  },
  bytes(m: PodSandboxStateValueInit): Uint8Array {
    return PodSandboxStateValue.encode(m).finish();
  },
  from(bytes: Uint8Array): PodSandboxStateValue {
    return PodSandboxStateValue.decode(Reader.create(bytes));
  },
};

export interface ListPodSandboxResponse {
  items: readonly PodSandbox[];
}
export interface ListPodSandboxResponseInit {
  readonly items?: readonly PodSandboxInit[] | undefined;
}
export const ListPodSandboxResponse = {
  encode(m: ListPodSandboxResponseInit, w: Writer = Writer.create()): Writer {
    if (m.items) for (const x of m.items) PodSandbox.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ListPodSandboxResponse {
    const m: ListPodSandboxResponse = { items: [] };
    const items: PodSandbox[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          items.push(PodSandbox.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ListPodSandboxResponse runs past its end");
    m.items = items;
    return m;
  },
  bytes(m: ListPodSandboxResponseInit): Uint8Array {
    return ListPodSandboxResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ListPodSandboxResponse {
    return ListPodSandboxResponse.decode(Reader.create(bytes));
  },
};

export interface PodSandbox {
  id: string;
  metadata: PodSandboxMetadata | undefined;
  state: number;
  createdAt: bigint;
  labels: readonly Entry[];
  annotations: readonly Entry[];
  runtimeHandler: string;
}
export interface PodSandboxInit {
  readonly id?: string | undefined;
  readonly metadata?: PodSandboxMetadataInit | undefined;
  readonly state?: number | undefined;
  readonly createdAt?: bigint | undefined;
  readonly labels?: readonly EntryInit[] | undefined;
  readonly annotations?: readonly EntryInit[] | undefined;
  readonly runtimeHandler?: string | undefined;
}
export const PodSandbox = {
  encode(m: PodSandboxInit, w: Writer = Writer.create()): Writer {
    if (m.id) w.uint32(10).string(m.id);
    if (m.metadata !== undefined) PodSandboxMetadata.encode(m.metadata, w.uint32(18).fork()).ldelim();
    if (m.state) w.uint32(24).int32(m.state);
    if (m.createdAt) writeId(w.uint32(32), m.createdAt);
    if (m.labels) for (const x of m.labels) Entry.encode(x, w.uint32(42).fork()).ldelim();
    if (m.annotations) for (const x of m.annotations) Entry.encode(x, w.uint32(50).fork()).ldelim();
    if (m.runtimeHandler) w.uint32(58).string(m.runtimeHandler);
    return w;
  },
  decode(r: Reader, end: number = r.len): PodSandbox {
    const m: PodSandbox = { id: "", metadata: undefined, state: 0, createdAt: 0n, labels: [], annotations: [], runtimeHandler: "" };
    const labels: Entry[] = [];
    const annotations: Entry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.id = r.string();
          break;
        case 18:
          m.metadata = PodSandboxMetadata.decode(r, r.uint32() + r.pos);
          break;
        case 24:
          m.state = r.int32();
          break;
        case 32:
          m.createdAt = readInt64(r);
          break;
        case 42:
          labels.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 50:
          annotations.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 58:
          m.runtimeHandler = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PodSandbox runs past its end");
    m.labels = labels;
    m.annotations = annotations;
    return m;
  },
  bytes(m: PodSandboxInit): Uint8Array {
    return PodSandbox.encode(m).finish();
  },
  from(bytes: Uint8Array): PodSandbox {
    return PodSandbox.decode(Reader.create(bytes));
  },
};

export interface ContainerMetadata {
  name: string;
  attempt: number;
}
export interface ContainerMetadataInit {
  readonly name?: string | undefined;
  readonly attempt?: number | undefined;
}
export const ContainerMetadata = {
  encode(m: ContainerMetadataInit, w: Writer = Writer.create()): Writer {
    if (m.name) w.uint32(10).string(m.name);
    if (m.attempt) w.uint32(16).uint32(m.attempt);
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerMetadata {
    const m: ContainerMetadata = { name: "", attempt: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.name = r.string();
          break;
        case 16:
          m.attempt = r.uint32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerMetadata runs past its end");
    return m;
  },
  bytes(m: ContainerMetadataInit): Uint8Array {
    return ContainerMetadata.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerMetadata {
    return ContainerMetadata.decode(Reader.create(bytes));
  },
};

export interface ImageSpec {
  image: string;
  annotations: readonly Entry[];
  userSpecifiedImage: string;
  runtimeHandler: string;
  imageRef: string;
}
export interface ImageSpecInit {
  readonly image?: string | undefined;
  readonly annotations?: readonly EntryInit[] | undefined;
  readonly userSpecifiedImage?: string | undefined;
  readonly runtimeHandler?: string | undefined;
  readonly imageRef?: string | undefined;
}
export const ImageSpec = {
  encode(m: ImageSpecInit, w: Writer = Writer.create()): Writer {
    if (m.image) w.uint32(10).string(m.image);
    if (m.annotations) for (const x of m.annotations) Entry.encode(x, w.uint32(18).fork()).ldelim();
    if (m.userSpecifiedImage) w.uint32(146).string(m.userSpecifiedImage);
    if (m.runtimeHandler) w.uint32(154).string(m.runtimeHandler);
    if (m.imageRef) w.uint32(162).string(m.imageRef);
    return w;
  },
  decode(r: Reader, end: number = r.len): ImageSpec {
    const m: ImageSpec = { image: "", annotations: [], userSpecifiedImage: "", runtimeHandler: "", imageRef: "" };
    const annotations: Entry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.image = r.string();
          break;
        case 18:
          annotations.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 146:
          m.userSpecifiedImage = r.string();
          break;
        case 154:
          m.runtimeHandler = r.string();
          break;
        case 162:
          m.imageRef = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ImageSpec runs past its end");
    m.annotations = annotations;
    return m;
  },
  bytes(m: ImageSpecInit): Uint8Array {
    return ImageSpec.encode(m).finish();
  },
  from(bytes: Uint8Array): ImageSpec {
    return ImageSpec.decode(Reader.create(bytes));
  },
};

export interface ContainerConfig {
  metadata: ContainerMetadata | undefined;
  image: ImageSpec | undefined;
  command: readonly string[];
  args: readonly string[];
  workingDir: string;
  envs: readonly KeyValue[];
  mounts: readonly Mount[];
  devices: readonly Device[];
  labels: readonly Entry[];
  annotations: readonly Entry[];
  logPath: string;
  stdin: boolean;
  stdinOnce: boolean;
  tty: boolean;
  linux: LinuxContainerConfig | undefined;
  cdiDevices: readonly CDIDevice[];
  stopSignal: number;
}
export interface ContainerConfigInit {
  readonly metadata?: ContainerMetadataInit | undefined;
  readonly image?: ImageSpecInit | undefined;
  readonly command?: readonly string[] | undefined;
  readonly args?: readonly string[] | undefined;
  readonly workingDir?: string | undefined;
  readonly envs?: readonly KeyValueInit[] | undefined;
  readonly mounts?: readonly MountInit[] | undefined;
  readonly devices?: readonly DeviceInit[] | undefined;
  readonly labels?: readonly EntryInit[] | undefined;
  readonly annotations?: readonly EntryInit[] | undefined;
  readonly logPath?: string | undefined;
  readonly stdin?: boolean | undefined;
  readonly stdinOnce?: boolean | undefined;
  readonly tty?: boolean | undefined;
  readonly linux?: LinuxContainerConfigInit | undefined;
  readonly cdiDevices?: readonly CDIDeviceInit[] | undefined;
  readonly stopSignal?: number | undefined;
}
export const ContainerConfig = {
  encode(m: ContainerConfigInit, w: Writer = Writer.create()): Writer {
    if (m.metadata !== undefined) ContainerMetadata.encode(m.metadata, w.uint32(10).fork()).ldelim();
    if (m.image !== undefined) ImageSpec.encode(m.image, w.uint32(18).fork()).ldelim();
    if (m.command) for (const x of m.command) w.uint32(26).string(x);
    if (m.args) for (const x of m.args) w.uint32(34).string(x);
    if (m.workingDir) w.uint32(42).string(m.workingDir);
    if (m.envs) for (const x of m.envs) KeyValue.encode(x, w.uint32(50).fork()).ldelim();
    if (m.mounts) for (const x of m.mounts) Mount.encode(x, w.uint32(58).fork()).ldelim();
    if (m.devices) for (const x of m.devices) Device.encode(x, w.uint32(66).fork()).ldelim();
    if (m.labels) for (const x of m.labels) Entry.encode(x, w.uint32(74).fork()).ldelim();
    if (m.annotations) for (const x of m.annotations) Entry.encode(x, w.uint32(82).fork()).ldelim();
    if (m.logPath) w.uint32(90).string(m.logPath);
    if (m.stdin) w.uint32(96).bool(m.stdin);
    if (m.stdinOnce) w.uint32(104).bool(m.stdinOnce);
    if (m.tty) w.uint32(112).bool(m.tty);
    if (m.linux !== undefined) LinuxContainerConfig.encode(m.linux, w.uint32(122).fork()).ldelim();
    if (m.cdiDevices) for (const x of m.cdiDevices) CDIDevice.encode(x, w.uint32(138).fork()).ldelim();
    if (m.stopSignal) w.uint32(144).int32(m.stopSignal);
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerConfig {
    const m: ContainerConfig = { metadata: undefined, image: undefined, command: [], args: [], workingDir: "", envs: [], mounts: [], devices: [], labels: [], annotations: [], logPath: "", stdin: false, stdinOnce: false, tty: false, linux: undefined, cdiDevices: [], stopSignal: 0 };
    const command: string[] = [];
    const args: string[] = [];
    const envs: KeyValue[] = [];
    const mounts: Mount[] = [];
    const devices: Device[] = [];
    const labels: Entry[] = [];
    const annotations: Entry[] = [];
    const cdiDevices: CDIDevice[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.metadata = ContainerMetadata.decode(r, r.uint32() + r.pos);
          break;
        case 18:
          m.image = ImageSpec.decode(r, r.uint32() + r.pos);
          break;
        case 26:
          command.push(r.string());
          break;
        case 34:
          args.push(r.string());
          break;
        case 42:
          m.workingDir = r.string();
          break;
        case 50:
          envs.push(KeyValue.decode(r, r.uint32() + r.pos));
          break;
        case 58:
          mounts.push(Mount.decode(r, r.uint32() + r.pos));
          break;
        case 66:
          devices.push(Device.decode(r, r.uint32() + r.pos));
          break;
        case 74:
          labels.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 82:
          annotations.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 90:
          m.logPath = r.string();
          break;
        case 96:
          m.stdin = r.bool();
          break;
        case 104:
          m.stdinOnce = r.bool();
          break;
        case 112:
          m.tty = r.bool();
          break;
        case 122:
          m.linux = LinuxContainerConfig.decode(r, r.uint32() + r.pos);
          break;
        case 138:
          cdiDevices.push(CDIDevice.decode(r, r.uint32() + r.pos));
          break;
        case 144:
          m.stopSignal = r.int32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerConfig runs past its end");
    m.command = command;
    m.args = args;
    m.envs = envs;
    m.mounts = mounts;
    m.devices = devices;
    m.labels = labels;
    m.annotations = annotations;
    m.cdiDevices = cdiDevices;
    return m;
  },
  bytes(m: ContainerConfigInit): Uint8Array {
    return ContainerConfig.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerConfig {
    return ContainerConfig.decode(Reader.create(bytes));
  },
};

export interface CDIDevice {
  name: string;
}
export interface CDIDeviceInit {
  readonly name?: string | undefined;
}
export const CDIDevice = {
  encode(m: CDIDeviceInit, w: Writer = Writer.create()): Writer {
    if (m.name) w.uint32(10).string(m.name);
    return w;
  },
  decode(r: Reader, end: number = r.len): CDIDevice {
    const m: CDIDevice = { name: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.name = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("CDIDevice runs past its end");
    return m;
  },
  bytes(m: CDIDeviceInit): Uint8Array {
    return CDIDevice.encode(m).finish();
  },
  from(bytes: Uint8Array): CDIDevice {
    return CDIDevice.decode(Reader.create(bytes));
  },
};

export interface KeyValue {
  key: string;
  value: string;
}
export interface KeyValueInit {
  readonly key?: string | undefined;
  readonly value?: string | undefined;
}
export const KeyValue = {
  encode(m: KeyValueInit, w: Writer = Writer.create()): Writer {
    if (m.key) w.uint32(10).string(m.key);
    if (m.value) w.uint32(18).string(m.value);
    return w;
  },
  decode(r: Reader, end: number = r.len): KeyValue {
    const m: KeyValue = { key: "", value: "" };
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

export interface Mount {
  containerPath: string;
  hostPath: string;
  readonly: boolean;
  selinuxRelabel: boolean;
  propagation: number;
  uidMappings: readonly IDMapping[];
  gidMappings: readonly IDMapping[];
  recursiveReadOnly: boolean;
  image: ImageSpec | undefined;
  imageSubPath: string;
}
export interface MountInit {
  readonly containerPath?: string | undefined;
  readonly hostPath?: string | undefined;
  readonly readonly?: boolean | undefined;
  readonly selinuxRelabel?: boolean | undefined;
  readonly propagation?: number | undefined;
  readonly uidMappings?: readonly IDMappingInit[] | undefined;
  readonly gidMappings?: readonly IDMappingInit[] | undefined;
  readonly recursiveReadOnly?: boolean | undefined;
  readonly image?: ImageSpecInit | undefined;
  readonly imageSubPath?: string | undefined;
}
export const Mount = {
  encode(m: MountInit, w: Writer = Writer.create()): Writer {
    if (m.containerPath) w.uint32(10).string(m.containerPath);
    if (m.hostPath) w.uint32(18).string(m.hostPath);
    if (m.readonly) w.uint32(24).bool(m.readonly);
    if (m.selinuxRelabel) w.uint32(32).bool(m.selinuxRelabel);
    if (m.propagation) w.uint32(40).int32(m.propagation);
    if (m.uidMappings) for (const x of m.uidMappings) IDMapping.encode(x, w.uint32(50).fork()).ldelim();
    if (m.gidMappings) for (const x of m.gidMappings) IDMapping.encode(x, w.uint32(58).fork()).ldelim();
    if (m.recursiveReadOnly) w.uint32(64).bool(m.recursiveReadOnly);
    if (m.image !== undefined) ImageSpec.encode(m.image, w.uint32(74).fork()).ldelim();
    if (m.imageSubPath) w.uint32(82).string(m.imageSubPath);
    return w;
  },
  decode(r: Reader, end: number = r.len): Mount {
    const m: Mount = { containerPath: "", hostPath: "", readonly: false, selinuxRelabel: false, propagation: 0, uidMappings: [], gidMappings: [], recursiveReadOnly: false, image: undefined, imageSubPath: "" };
    const uidMappings: IDMapping[] = [];
    const gidMappings: IDMapping[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerPath = r.string();
          break;
        case 18:
          m.hostPath = r.string();
          break;
        case 24:
          m.readonly = r.bool();
          break;
        case 32:
          m.selinuxRelabel = r.bool();
          break;
        case 40:
          m.propagation = r.int32();
          break;
        case 50:
          uidMappings.push(IDMapping.decode(r, r.uint32() + r.pos));
          break;
        case 58:
          gidMappings.push(IDMapping.decode(r, r.uint32() + r.pos));
          break;
        case 64:
          m.recursiveReadOnly = r.bool();
          break;
        case 74:
          m.image = ImageSpec.decode(r, r.uint32() + r.pos);
          break;
        case 82:
          m.imageSubPath = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Mount runs past its end");
    m.uidMappings = uidMappings;
    m.gidMappings = gidMappings;
    return m;
  },
  bytes(m: MountInit): Uint8Array {
    return Mount.encode(m).finish();
  },
  from(bytes: Uint8Array): Mount {
    return Mount.decode(Reader.create(bytes));
  },
};

export interface Device {
  containerPath: string;
  hostPath: string;
  permissions: string;
}
export interface DeviceInit {
  readonly containerPath?: string | undefined;
  readonly hostPath?: string | undefined;
  readonly permissions?: string | undefined;
}
export const Device = {
  encode(m: DeviceInit, w: Writer = Writer.create()): Writer {
    if (m.containerPath) w.uint32(10).string(m.containerPath);
    if (m.hostPath) w.uint32(18).string(m.hostPath);
    if (m.permissions) w.uint32(26).string(m.permissions);
    return w;
  },
  decode(r: Reader, end: number = r.len): Device {
    const m: Device = { containerPath: "", hostPath: "", permissions: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerPath = r.string();
          break;
        case 18:
          m.hostPath = r.string();
          break;
        case 26:
          m.permissions = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Device runs past its end");
    return m;
  },
  bytes(m: DeviceInit): Uint8Array {
    return Device.encode(m).finish();
  },
  from(bytes: Uint8Array): Device {
    return Device.decode(Reader.create(bytes));
  },
};

export interface LinuxContainerConfig {
  resources: LinuxContainerResources | undefined;
  securityContext: LinuxContainerSecurityContext | undefined;
}
export interface LinuxContainerConfigInit {
  readonly resources?: LinuxContainerResourcesInit | undefined;
  readonly securityContext?: LinuxContainerSecurityContextInit | undefined;
}
export const LinuxContainerConfig = {
  encode(m: LinuxContainerConfigInit, w: Writer = Writer.create()): Writer {
    if (m.resources !== undefined) LinuxContainerResources.encode(m.resources, w.uint32(10).fork()).ldelim();
    if (m.securityContext !== undefined) LinuxContainerSecurityContext.encode(m.securityContext, w.uint32(18).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): LinuxContainerConfig {
    const m: LinuxContainerConfig = { resources: undefined, securityContext: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.resources = LinuxContainerResources.decode(r, r.uint32() + r.pos);
          break;
        case 18:
          m.securityContext = LinuxContainerSecurityContext.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("LinuxContainerConfig runs past its end");
    return m;
  },
  bytes(m: LinuxContainerConfigInit): Uint8Array {
    return LinuxContainerConfig.encode(m).finish();
  },
  from(bytes: Uint8Array): LinuxContainerConfig {
    return LinuxContainerConfig.decode(Reader.create(bytes));
  },
};

export interface LinuxContainerResources {
  cpuPeriod: number;
  cpuQuota: number;
  cpuShares: number;
  memoryLimitInBytes: number;
  oomScoreAdj: number;
  cpusetCpus: string;
  cpusetMems: string;
  hugepageLimits: readonly HugepageLimit[];
  unified: readonly Entry[];
  memorySwapLimitInBytes: number;
}
export interface LinuxContainerResourcesInit {
  readonly cpuPeriod?: number | undefined;
  readonly cpuQuota?: number | undefined;
  readonly cpuShares?: number | undefined;
  readonly memoryLimitInBytes?: number | undefined;
  readonly oomScoreAdj?: number | undefined;
  readonly cpusetCpus?: string | undefined;
  readonly cpusetMems?: string | undefined;
  readonly hugepageLimits?: readonly HugepageLimitInit[] | undefined;
  readonly unified?: readonly EntryInit[] | undefined;
  readonly memorySwapLimitInBytes?: number | undefined;
}
export const LinuxContainerResources = {
  encode(m: LinuxContainerResourcesInit, w: Writer = Writer.create()): Writer {
    if (m.cpuPeriod) writeCounter(w.uint32(8), m.cpuPeriod);
    if (m.cpuQuota) writeCounter(w.uint32(16), m.cpuQuota);
    if (m.cpuShares) writeCounter(w.uint32(24), m.cpuShares);
    if (m.memoryLimitInBytes) writeCounter(w.uint32(32), m.memoryLimitInBytes);
    if (m.oomScoreAdj) writeCounter(w.uint32(40), m.oomScoreAdj);
    if (m.cpusetCpus) w.uint32(50).string(m.cpusetCpus);
    if (m.cpusetMems) w.uint32(58).string(m.cpusetMems);
    if (m.hugepageLimits) for (const x of m.hugepageLimits) HugepageLimit.encode(x, w.uint32(66).fork()).ldelim();
    if (m.unified) for (const x of m.unified) Entry.encode(x, w.uint32(74).fork()).ldelim();
    if (m.memorySwapLimitInBytes) writeCounter(w.uint32(80), m.memorySwapLimitInBytes);
    return w;
  },
  decode(r: Reader, end: number = r.len): LinuxContainerResources {
    const m: LinuxContainerResources = { cpuPeriod: 0, cpuQuota: 0, cpuShares: 0, memoryLimitInBytes: 0, oomScoreAdj: 0, cpusetCpus: "", cpusetMems: "", hugepageLimits: [], unified: [], memorySwapLimitInBytes: 0 };
    const hugepageLimits: HugepageLimit[] = [];
    const unified: Entry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.cpuPeriod = readSigned(r);
          break;
        case 16:
          m.cpuQuota = readSigned(r);
          break;
        case 24:
          m.cpuShares = readSigned(r);
          break;
        case 32:
          m.memoryLimitInBytes = readSigned(r);
          break;
        case 40:
          m.oomScoreAdj = readSigned(r);
          break;
        case 50:
          m.cpusetCpus = r.string();
          break;
        case 58:
          m.cpusetMems = r.string();
          break;
        case 66:
          hugepageLimits.push(HugepageLimit.decode(r, r.uint32() + r.pos));
          break;
        case 74:
          unified.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 80:
          m.memorySwapLimitInBytes = readSigned(r);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("LinuxContainerResources runs past its end");
    m.hugepageLimits = hugepageLimits;
    m.unified = unified;
    return m;
  },
  bytes(m: LinuxContainerResourcesInit): Uint8Array {
    return LinuxContainerResources.encode(m).finish();
  },
  from(bytes: Uint8Array): LinuxContainerResources {
    return LinuxContainerResources.decode(Reader.create(bytes));
  },
};

export interface HugepageLimit {
  pageSize: string;
  limit: number;
}
export interface HugepageLimitInit {
  readonly pageSize?: string | undefined;
  readonly limit?: number | undefined;
}
export const HugepageLimit = {
  encode(m: HugepageLimitInit, w: Writer = Writer.create()): Writer {
    if (m.pageSize) w.uint32(10).string(m.pageSize);
    if (m.limit) writeCounter(w.uint32(16), m.limit);
    return w;
  },
  decode(r: Reader, end: number = r.len): HugepageLimit {
    const m: HugepageLimit = { pageSize: "", limit: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.pageSize = r.string();
          break;
        case 16:
          m.limit = readCounter(r);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("HugepageLimit runs past its end");
    return m;
  },
  bytes(m: HugepageLimitInit): Uint8Array {
    return HugepageLimit.encode(m).finish();
  },
  from(bytes: Uint8Array): HugepageLimit {
    return HugepageLimit.decode(Reader.create(bytes));
  },
};

export interface LinuxContainerSecurityContext {
  capabilities: Capability | undefined;
  privileged: boolean;
  namespaceOptions: NamespaceOption | undefined;
  selinuxOptions: SELinuxOption | undefined;
  runAsUser: Int64Value | undefined;
  runAsUsername: string;
  readonlyRootfs: boolean;
  supplementalGroups: readonly number[];
  apparmorProfile: string;
  seccompProfilePath: string;
  noNewPrivs: boolean;
  runAsGroup: Int64Value | undefined;
  maskedPaths: readonly string[];
  readonlyPaths: readonly string[];
  seccomp: SecurityProfile | undefined;
  apparmor: SecurityProfile | undefined;
  supplementalGroupsPolicy: number;
}
export interface LinuxContainerSecurityContextInit {
  readonly capabilities?: CapabilityInit | undefined;
  readonly privileged?: boolean | undefined;
  readonly namespaceOptions?: NamespaceOptionInit | undefined;
  readonly selinuxOptions?: SELinuxOptionInit | undefined;
  readonly runAsUser?: Int64ValueInit | undefined;
  readonly runAsUsername?: string | undefined;
  readonly readonlyRootfs?: boolean | undefined;
  readonly supplementalGroups?: readonly number[] | undefined;
  readonly apparmorProfile?: string | undefined;
  readonly seccompProfilePath?: string | undefined;
  readonly noNewPrivs?: boolean | undefined;
  readonly runAsGroup?: Int64ValueInit | undefined;
  readonly maskedPaths?: readonly string[] | undefined;
  readonly readonlyPaths?: readonly string[] | undefined;
  readonly seccomp?: SecurityProfileInit | undefined;
  readonly apparmor?: SecurityProfileInit | undefined;
  readonly supplementalGroupsPolicy?: number | undefined;
}
export const LinuxContainerSecurityContext = {
  encode(m: LinuxContainerSecurityContextInit, w: Writer = Writer.create()): Writer {
    if (m.capabilities !== undefined) Capability.encode(m.capabilities, w.uint32(10).fork()).ldelim();
    if (m.privileged) w.uint32(16).bool(m.privileged);
    if (m.namespaceOptions !== undefined) NamespaceOption.encode(m.namespaceOptions, w.uint32(26).fork()).ldelim();
    if (m.selinuxOptions !== undefined) SELinuxOption.encode(m.selinuxOptions, w.uint32(34).fork()).ldelim();
    if (m.runAsUser !== undefined) Int64Value.encode(m.runAsUser, w.uint32(42).fork()).ldelim();
    if (m.runAsUsername) w.uint32(50).string(m.runAsUsername);
    if (m.readonlyRootfs) w.uint32(56).bool(m.readonlyRootfs);
    if (m.supplementalGroups?.length) {
      w.uint32(66).fork();
      for (const x of m.supplementalGroups) writeCounter(w, x);
      w.ldelim();
    }
    if (m.apparmorProfile) w.uint32(74).string(m.apparmorProfile);
    if (m.seccompProfilePath) w.uint32(82).string(m.seccompProfilePath);
    if (m.noNewPrivs) w.uint32(88).bool(m.noNewPrivs);
    if (m.runAsGroup !== undefined) Int64Value.encode(m.runAsGroup, w.uint32(98).fork()).ldelim();
    if (m.maskedPaths) for (const x of m.maskedPaths) w.uint32(106).string(x);
    if (m.readonlyPaths) for (const x of m.readonlyPaths) w.uint32(114).string(x);
    if (m.seccomp !== undefined) SecurityProfile.encode(m.seccomp, w.uint32(122).fork()).ldelim();
    if (m.apparmor !== undefined) SecurityProfile.encode(m.apparmor, w.uint32(130).fork()).ldelim();
    if (m.supplementalGroupsPolicy) w.uint32(136).int32(m.supplementalGroupsPolicy);
    return w;
  },
  decode(r: Reader, end: number = r.len): LinuxContainerSecurityContext {
    const m: LinuxContainerSecurityContext = { capabilities: undefined, privileged: false, namespaceOptions: undefined, selinuxOptions: undefined, runAsUser: undefined, runAsUsername: "", readonlyRootfs: false, supplementalGroups: [], apparmorProfile: "", seccompProfilePath: "", noNewPrivs: false, runAsGroup: undefined, maskedPaths: [], readonlyPaths: [], seccomp: undefined, apparmor: undefined, supplementalGroupsPolicy: 0 };
    const supplementalGroups: number[] = [];
    const maskedPaths: string[] = [];
    const readonlyPaths: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.capabilities = Capability.decode(r, r.uint32() + r.pos);
          break;
        case 16:
          m.privileged = r.bool();
          break;
        case 26:
          m.namespaceOptions = NamespaceOption.decode(r, r.uint32() + r.pos);
          break;
        case 34:
          m.selinuxOptions = SELinuxOption.decode(r, r.uint32() + r.pos);
          break;
        case 42:
          m.runAsUser = Int64Value.decode(r, r.uint32() + r.pos);
          break;
        case 50:
          m.runAsUsername = r.string();
          break;
        case 56:
          m.readonlyRootfs = r.bool();
          break;
        case 64:
          supplementalGroups.push(readSigned(r));
          break;
        case 66:
          for (const stop = r.uint32() + r.pos; r.pos < stop; ) supplementalGroups.push(readSigned(r));
          break;
        case 74:
          m.apparmorProfile = r.string();
          break;
        case 82:
          m.seccompProfilePath = r.string();
          break;
        case 88:
          m.noNewPrivs = r.bool();
          break;
        case 98:
          m.runAsGroup = Int64Value.decode(r, r.uint32() + r.pos);
          break;
        case 106:
          maskedPaths.push(r.string());
          break;
        case 114:
          readonlyPaths.push(r.string());
          break;
        case 122:
          m.seccomp = SecurityProfile.decode(r, r.uint32() + r.pos);
          break;
        case 130:
          m.apparmor = SecurityProfile.decode(r, r.uint32() + r.pos);
          break;
        case 136:
          m.supplementalGroupsPolicy = r.int32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("LinuxContainerSecurityContext runs past its end");
    m.supplementalGroups = supplementalGroups;
    m.maskedPaths = maskedPaths;
    m.readonlyPaths = readonlyPaths;
    return m;
  },
  bytes(m: LinuxContainerSecurityContextInit): Uint8Array {
    return LinuxContainerSecurityContext.encode(m).finish();
  },
  from(bytes: Uint8Array): LinuxContainerSecurityContext {
    return LinuxContainerSecurityContext.decode(Reader.create(bytes));
  },
};

export interface Capability {
  addCapabilities: readonly string[];
  dropCapabilities: readonly string[];
  addAmbientCapabilities: readonly string[];
}
export interface CapabilityInit {
  readonly addCapabilities?: readonly string[] | undefined;
  readonly dropCapabilities?: readonly string[] | undefined;
  readonly addAmbientCapabilities?: readonly string[] | undefined;
}
export const Capability = {
  encode(m: CapabilityInit, w: Writer = Writer.create()): Writer {
    if (m.addCapabilities) for (const x of m.addCapabilities) w.uint32(10).string(x);
    if (m.dropCapabilities) for (const x of m.dropCapabilities) w.uint32(18).string(x);
    if (m.addAmbientCapabilities) for (const x of m.addAmbientCapabilities) w.uint32(26).string(x);
    return w;
  },
  decode(r: Reader, end: number = r.len): Capability {
    const m: Capability = { addCapabilities: [], dropCapabilities: [], addAmbientCapabilities: [] };
    const addCapabilities: string[] = [];
    const dropCapabilities: string[] = [];
    const addAmbientCapabilities: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          addCapabilities.push(r.string());
          break;
        case 18:
          dropCapabilities.push(r.string());
          break;
        case 26:
          addAmbientCapabilities.push(r.string());
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Capability runs past its end");
    m.addCapabilities = addCapabilities;
    m.dropCapabilities = dropCapabilities;
    m.addAmbientCapabilities = addAmbientCapabilities;
    return m;
  },
  bytes(m: CapabilityInit): Uint8Array {
    return Capability.encode(m).finish();
  },
  from(bytes: Uint8Array): Capability {
    return Capability.decode(Reader.create(bytes));
  },
};

export interface CreateContainerRequest {
  podSandboxId: string;
  config: ContainerConfig | undefined;
  sandboxConfig: PodSandboxConfig | undefined;
}
export interface CreateContainerRequestInit {
  readonly podSandboxId?: string | undefined;
  readonly config?: ContainerConfigInit | undefined;
  readonly sandboxConfig?: PodSandboxConfigInit | undefined;
}
export const CreateContainerRequest = {
  encode(m: CreateContainerRequestInit, w: Writer = Writer.create()): Writer {
    if (m.podSandboxId) w.uint32(10).string(m.podSandboxId);
    if (m.config !== undefined) ContainerConfig.encode(m.config, w.uint32(18).fork()).ldelim();
    if (m.sandboxConfig !== undefined) PodSandboxConfig.encode(m.sandboxConfig, w.uint32(26).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): CreateContainerRequest {
    const m: CreateContainerRequest = { podSandboxId: "", config: undefined, sandboxConfig: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.podSandboxId = r.string();
          break;
        case 18:
          m.config = ContainerConfig.decode(r, r.uint32() + r.pos);
          break;
        case 26:
          m.sandboxConfig = PodSandboxConfig.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("CreateContainerRequest runs past its end");
    return m;
  },
  bytes(m: CreateContainerRequestInit): Uint8Array {
    return CreateContainerRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): CreateContainerRequest {
    return CreateContainerRequest.decode(Reader.create(bytes));
  },
};

export interface CreateContainerResponse {
  containerId: string;
}
export interface CreateContainerResponseInit {
  readonly containerId?: string | undefined;
}
export const CreateContainerResponse = {
  encode(m: CreateContainerResponseInit, w: Writer = Writer.create()): Writer {
    if (m.containerId) w.uint32(10).string(m.containerId);
    return w;
  },
  decode(r: Reader, end: number = r.len): CreateContainerResponse {
    const m: CreateContainerResponse = { containerId: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerId = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("CreateContainerResponse runs past its end");
    return m;
  },
  bytes(m: CreateContainerResponseInit): Uint8Array {
    return CreateContainerResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): CreateContainerResponse {
    return CreateContainerResponse.decode(Reader.create(bytes));
  },
};

export interface StartContainerRequest {
  containerId: string;
}
export interface StartContainerRequestInit {
  readonly containerId?: string | undefined;
}
export const StartContainerRequest = {
  encode(m: StartContainerRequestInit, w: Writer = Writer.create()): Writer {
    if (m.containerId) w.uint32(10).string(m.containerId);
    return w;
  },
  decode(r: Reader, end: number = r.len): StartContainerRequest {
    const m: StartContainerRequest = { containerId: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerId = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("StartContainerRequest runs past its end");
    return m;
  },
  bytes(m: StartContainerRequestInit): Uint8Array {
    return StartContainerRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): StartContainerRequest {
    return StartContainerRequest.decode(Reader.create(bytes));
  },
};

export interface StartContainerResponse {
}
export interface StartContainerResponseInit {
}
export const StartContainerResponse = {
  encode(_m: StartContainerResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): StartContainerResponse {
    const m: StartContainerResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("StartContainerResponse runs past its end");
    return m;
  },
  bytes(m: StartContainerResponseInit): Uint8Array {
    return StartContainerResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): StartContainerResponse {
    return StartContainerResponse.decode(Reader.create(bytes));
  },
};

export interface StopContainerRequest {
  containerId: string;
  timeout: number;
}
export interface StopContainerRequestInit {
  readonly containerId?: string | undefined;
  readonly timeout?: number | undefined;
}
export const StopContainerRequest = {
  encode(m: StopContainerRequestInit, w: Writer = Writer.create()): Writer {
    if (m.containerId) w.uint32(10).string(m.containerId);
    if (m.timeout) writeCounter(w.uint32(16), m.timeout);
    return w;
  },
  decode(r: Reader, end: number = r.len): StopContainerRequest {
    const m: StopContainerRequest = { containerId: "", timeout: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerId = r.string();
          break;
        case 16:
          m.timeout = readSigned(r);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("StopContainerRequest runs past its end");
    return m;
  },
  bytes(m: StopContainerRequestInit): Uint8Array {
    return StopContainerRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): StopContainerRequest {
    return StopContainerRequest.decode(Reader.create(bytes));
  },
};

export interface StopContainerResponse {
}
export interface StopContainerResponseInit {
}
export const StopContainerResponse = {
  encode(_m: StopContainerResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): StopContainerResponse {
    const m: StopContainerResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("StopContainerResponse runs past its end");
    return m;
  },
  bytes(m: StopContainerResponseInit): Uint8Array {
    return StopContainerResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): StopContainerResponse {
    return StopContainerResponse.decode(Reader.create(bytes));
  },
};

export interface RemoveContainerRequest {
  containerId: string;
}
export interface RemoveContainerRequestInit {
  readonly containerId?: string | undefined;
}
export const RemoveContainerRequest = {
  encode(m: RemoveContainerRequestInit, w: Writer = Writer.create()): Writer {
    if (m.containerId) w.uint32(10).string(m.containerId);
    return w;
  },
  decode(r: Reader, end: number = r.len): RemoveContainerRequest {
    const m: RemoveContainerRequest = { containerId: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerId = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RemoveContainerRequest runs past its end");
    return m;
  },
  bytes(m: RemoveContainerRequestInit): Uint8Array {
    return RemoveContainerRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): RemoveContainerRequest {
    return RemoveContainerRequest.decode(Reader.create(bytes));
  },
};

export interface RemoveContainerResponse {
}
export interface RemoveContainerResponseInit {
}
export const RemoveContainerResponse = {
  encode(_m: RemoveContainerResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): RemoveContainerResponse {
    const m: RemoveContainerResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RemoveContainerResponse runs past its end");
    return m;
  },
  bytes(m: RemoveContainerResponseInit): Uint8Array {
    return RemoveContainerResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): RemoveContainerResponse {
    return RemoveContainerResponse.decode(Reader.create(bytes));
  },
};

export interface ListContainersRequest {
  filter: ContainerFilter | undefined;
}
export interface ListContainersRequestInit {
  readonly filter?: ContainerFilterInit | undefined;
}
export const ListContainersRequest = {
  encode(m: ListContainersRequestInit, w: Writer = Writer.create()): Writer {
    if (m.filter !== undefined) ContainerFilter.encode(m.filter, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ListContainersRequest {
    const m: ListContainersRequest = { filter: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.filter = ContainerFilter.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ListContainersRequest runs past its end");
    return m;
  },
  bytes(m: ListContainersRequestInit): Uint8Array {
    return ListContainersRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ListContainersRequest {
    return ListContainersRequest.decode(Reader.create(bytes));
  },
};

export interface ContainerFilter {
  id: string;
  state: ContainerStateValue | undefined;
  podSandboxId: string;
  labelSelector: readonly Entry[];
}
export interface ContainerFilterInit {
  readonly id?: string | undefined;
  readonly state?: ContainerStateValueInit | undefined;
  readonly podSandboxId?: string | undefined;
  readonly labelSelector?: readonly EntryInit[] | undefined;
}
export const ContainerFilter = {
  encode(m: ContainerFilterInit, w: Writer = Writer.create()): Writer {
    if (m.id) w.uint32(10).string(m.id);
    if (m.state !== undefined) ContainerStateValue.encode(m.state, w.uint32(18).fork()).ldelim();
    if (m.podSandboxId) w.uint32(26).string(m.podSandboxId);
    if (m.labelSelector) for (const x of m.labelSelector) Entry.encode(x, w.uint32(34).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerFilter {
    const m: ContainerFilter = { id: "", state: undefined, podSandboxId: "", labelSelector: [] };
    const labelSelector: Entry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.id = r.string();
          break;
        case 18:
          m.state = ContainerStateValue.decode(r, r.uint32() + r.pos);
          break;
        case 26:
          m.podSandboxId = r.string();
          break;
        case 34:
          labelSelector.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerFilter runs past its end");
    m.labelSelector = labelSelector;
    return m;
  },
  bytes(m: ContainerFilterInit): Uint8Array {
    return ContainerFilter.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerFilter {
    return ContainerFilter.decode(Reader.create(bytes));
  },
};

export interface ContainerStateValue {
  state: number;
}
export interface ContainerStateValueInit {
  readonly state?: number | undefined;
}
export const ContainerStateValue = {
  encode(m: ContainerStateValueInit, w: Writer = Writer.create()): Writer {
    if (m.state) w.uint32(8).int32(m.state);
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerStateValue {
    const m: ContainerStateValue = { state: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.state = r.int32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerStateValue runs past its end");
    return m;
  },
  bytes(m: ContainerStateValueInit): Uint8Array {
    return ContainerStateValue.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerStateValue {
    return ContainerStateValue.decode(Reader.create(bytes));
  },
};

export interface ListContainersResponse {
  containers: readonly Container[];
}
export interface ListContainersResponseInit {
  readonly containers?: readonly ContainerInit[] | undefined;
}
export const ListContainersResponse = {
  encode(m: ListContainersResponseInit, w: Writer = Writer.create()): Writer {
    if (m.containers) for (const x of m.containers) Container.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ListContainersResponse {
    const m: ListContainersResponse = { containers: [] };
    const containers: Container[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          containers.push(Container.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ListContainersResponse runs past its end");
    m.containers = containers;
    return m;
  },
  bytes(m: ListContainersResponseInit): Uint8Array {
    return ListContainersResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ListContainersResponse {
    return ListContainersResponse.decode(Reader.create(bytes));
  },
};

export interface Container {
  id: string;
  podSandboxId: string;
  metadata: ContainerMetadata | undefined;
  image: ImageSpec | undefined;
  imageRef: string;
  state: number;
  createdAt: bigint;
  labels: readonly Entry[];
  annotations: readonly Entry[];
  imageId: string;
}
export interface ContainerInit {
  readonly id?: string | undefined;
  readonly podSandboxId?: string | undefined;
  readonly metadata?: ContainerMetadataInit | undefined;
  readonly image?: ImageSpecInit | undefined;
  readonly imageRef?: string | undefined;
  readonly state?: number | undefined;
  readonly createdAt?: bigint | undefined;
  readonly labels?: readonly EntryInit[] | undefined;
  readonly annotations?: readonly EntryInit[] | undefined;
  readonly imageId?: string | undefined;
}
export const Container = {
  encode(m: ContainerInit, w: Writer = Writer.create()): Writer {
    if (m.id) w.uint32(10).string(m.id);
    if (m.podSandboxId) w.uint32(18).string(m.podSandboxId);
    if (m.metadata !== undefined) ContainerMetadata.encode(m.metadata, w.uint32(26).fork()).ldelim();
    if (m.image !== undefined) ImageSpec.encode(m.image, w.uint32(34).fork()).ldelim();
    if (m.imageRef) w.uint32(42).string(m.imageRef);
    if (m.state) w.uint32(48).int32(m.state);
    if (m.createdAt) writeId(w.uint32(56), m.createdAt);
    if (m.labels) for (const x of m.labels) Entry.encode(x, w.uint32(66).fork()).ldelim();
    if (m.annotations) for (const x of m.annotations) Entry.encode(x, w.uint32(74).fork()).ldelim();
    if (m.imageId) w.uint32(82).string(m.imageId);
    return w;
  },
  decode(r: Reader, end: number = r.len): Container {
    const m: Container = { id: "", podSandboxId: "", metadata: undefined, image: undefined, imageRef: "", state: 0, createdAt: 0n, labels: [], annotations: [], imageId: "" };
    const labels: Entry[] = [];
    const annotations: Entry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.id = r.string();
          break;
        case 18:
          m.podSandboxId = r.string();
          break;
        case 26:
          m.metadata = ContainerMetadata.decode(r, r.uint32() + r.pos);
          break;
        case 34:
          m.image = ImageSpec.decode(r, r.uint32() + r.pos);
          break;
        case 42:
          m.imageRef = r.string();
          break;
        case 48:
          m.state = r.int32();
          break;
        case 56:
          m.createdAt = readInt64(r);
          break;
        case 66:
          labels.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 74:
          annotations.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 82:
          m.imageId = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Container runs past its end");
    m.labels = labels;
    m.annotations = annotations;
    return m;
  },
  bytes(m: ContainerInit): Uint8Array {
    return Container.encode(m).finish();
  },
  from(bytes: Uint8Array): Container {
    return Container.decode(Reader.create(bytes));
  },
};

export interface ContainerStatusRequest {
  containerId: string;
  verbose: boolean;
}
export interface ContainerStatusRequestInit {
  readonly containerId?: string | undefined;
  readonly verbose?: boolean | undefined;
}
export const ContainerStatusRequest = {
  encode(m: ContainerStatusRequestInit, w: Writer = Writer.create()): Writer {
    if (m.containerId) w.uint32(10).string(m.containerId);
    if (m.verbose) w.uint32(16).bool(m.verbose);
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerStatusRequest {
    const m: ContainerStatusRequest = { containerId: "", verbose: false };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerId = r.string();
          break;
        case 16:
          m.verbose = r.bool();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerStatusRequest runs past its end");
    return m;
  },
  bytes(m: ContainerStatusRequestInit): Uint8Array {
    return ContainerStatusRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerStatusRequest {
    return ContainerStatusRequest.decode(Reader.create(bytes));
  },
};

export interface ContainerStatusResponse {
  status: ContainerStatus | undefined;
}
export interface ContainerStatusResponseInit {
  readonly status?: ContainerStatusInit | undefined;
}
export const ContainerStatusResponse = {
  encode(m: ContainerStatusResponseInit, w: Writer = Writer.create()): Writer {
    if (m.status !== undefined) ContainerStatus.encode(m.status, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerStatusResponse {
    const m: ContainerStatusResponse = { status: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.status = ContainerStatus.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerStatusResponse runs past its end");
    return m;
  },
  bytes(m: ContainerStatusResponseInit): Uint8Array {
    return ContainerStatusResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerStatusResponse {
    return ContainerStatusResponse.decode(Reader.create(bytes));
  },
};

export interface ContainerStatus {
  id: string;
  metadata: ContainerMetadata | undefined;
  state: number;
  createdAt: bigint;
  startedAt: bigint;
  finishedAt: bigint;
  exitCode: number;
  image: ImageSpec | undefined;
  imageRef: string;
  reason: string;
  message: string;
  labels: readonly Entry[];
  annotations: readonly Entry[];
  mounts: readonly Mount[];
  logPath: string;
  resources: ContainerResources | undefined;
  imageId: string;
  user: ContainerUser | undefined;
}
export interface ContainerStatusInit {
  readonly id?: string | undefined;
  readonly metadata?: ContainerMetadataInit | undefined;
  readonly state?: number | undefined;
  readonly createdAt?: bigint | undefined;
  readonly startedAt?: bigint | undefined;
  readonly finishedAt?: bigint | undefined;
  readonly exitCode?: number | undefined;
  readonly image?: ImageSpecInit | undefined;
  readonly imageRef?: string | undefined;
  readonly reason?: string | undefined;
  readonly message?: string | undefined;
  readonly labels?: readonly EntryInit[] | undefined;
  readonly annotations?: readonly EntryInit[] | undefined;
  readonly mounts?: readonly MountInit[] | undefined;
  readonly logPath?: string | undefined;
  readonly resources?: ContainerResourcesInit | undefined;
  readonly imageId?: string | undefined;
  readonly user?: ContainerUserInit | undefined;
}
export const ContainerStatus = {
  encode(m: ContainerStatusInit, w: Writer = Writer.create()): Writer {
    if (m.id) w.uint32(10).string(m.id);
    if (m.metadata !== undefined) ContainerMetadata.encode(m.metadata, w.uint32(18).fork()).ldelim();
    if (m.state) w.uint32(24).int32(m.state);
    if (m.createdAt) writeId(w.uint32(32), m.createdAt);
    if (m.startedAt) writeId(w.uint32(40), m.startedAt);
    if (m.finishedAt) writeId(w.uint32(48), m.finishedAt);
    if (m.exitCode) w.uint32(56).int32(m.exitCode);
    if (m.image !== undefined) ImageSpec.encode(m.image, w.uint32(66).fork()).ldelim();
    if (m.imageRef) w.uint32(74).string(m.imageRef);
    if (m.reason) w.uint32(82).string(m.reason);
    if (m.message) w.uint32(90).string(m.message);
    if (m.labels) for (const x of m.labels) Entry.encode(x, w.uint32(98).fork()).ldelim();
    if (m.annotations) for (const x of m.annotations) Entry.encode(x, w.uint32(106).fork()).ldelim();
    if (m.mounts) for (const x of m.mounts) Mount.encode(x, w.uint32(114).fork()).ldelim();
    if (m.logPath) w.uint32(122).string(m.logPath);
    if (m.resources !== undefined) ContainerResources.encode(m.resources, w.uint32(130).fork()).ldelim();
    if (m.imageId) w.uint32(138).string(m.imageId);
    if (m.user !== undefined) ContainerUser.encode(m.user, w.uint32(146).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerStatus {
    const m: ContainerStatus = { id: "", metadata: undefined, state: 0, createdAt: 0n, startedAt: 0n, finishedAt: 0n, exitCode: 0, image: undefined, imageRef: "", reason: "", message: "", labels: [], annotations: [], mounts: [], logPath: "", resources: undefined, imageId: "", user: undefined };
    const labels: Entry[] = [];
    const annotations: Entry[] = [];
    const mounts: Mount[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.id = r.string();
          break;
        case 18:
          m.metadata = ContainerMetadata.decode(r, r.uint32() + r.pos);
          break;
        case 24:
          m.state = r.int32();
          break;
        case 32:
          m.createdAt = readInt64(r);
          break;
        case 40:
          m.startedAt = readInt64(r);
          break;
        case 48:
          m.finishedAt = readInt64(r);
          break;
        case 56:
          m.exitCode = r.int32();
          break;
        case 66:
          m.image = ImageSpec.decode(r, r.uint32() + r.pos);
          break;
        case 74:
          m.imageRef = r.string();
          break;
        case 82:
          m.reason = r.string();
          break;
        case 90:
          m.message = r.string();
          break;
        case 98:
          labels.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 106:
          annotations.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 114:
          mounts.push(Mount.decode(r, r.uint32() + r.pos));
          break;
        case 122:
          m.logPath = r.string();
          break;
        case 130:
          m.resources = ContainerResources.decode(r, r.uint32() + r.pos);
          break;
        case 138:
          m.imageId = r.string();
          break;
        case 146:
          m.user = ContainerUser.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerStatus runs past its end");
    m.labels = labels;
    m.annotations = annotations;
    m.mounts = mounts;
    return m;
  },
  bytes(m: ContainerStatusInit): Uint8Array {
    return ContainerStatus.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerStatus {
    return ContainerStatus.decode(Reader.create(bytes));
  },
};

export interface ContainerResources {
  linux: LinuxContainerResources | undefined;
}
export interface ContainerResourcesInit {
  readonly linux?: LinuxContainerResourcesInit | undefined;
}
export const ContainerResources = {
  encode(m: ContainerResourcesInit, w: Writer = Writer.create()): Writer {
    if (m.linux !== undefined) LinuxContainerResources.encode(m.linux, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerResources {
    const m: ContainerResources = { linux: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.linux = LinuxContainerResources.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerResources runs past its end");
    return m;
  },
  bytes(m: ContainerResourcesInit): Uint8Array {
    return ContainerResources.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerResources {
    return ContainerResources.decode(Reader.create(bytes));
  },
};

export interface ContainerUser {
  linux: LinuxContainerUser | undefined;
}
export interface ContainerUserInit {
  readonly linux?: LinuxContainerUserInit | undefined;
}
export const ContainerUser = {
  encode(m: ContainerUserInit, w: Writer = Writer.create()): Writer {
    if (m.linux !== undefined) LinuxContainerUser.encode(m.linux, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerUser {
    const m: ContainerUser = { linux: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.linux = LinuxContainerUser.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerUser runs past its end");
    return m;
  },
  bytes(m: ContainerUserInit): Uint8Array {
    return ContainerUser.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerUser {
    return ContainerUser.decode(Reader.create(bytes));
  },
};

export interface LinuxContainerUser {
  uid: number;
  gid: number;
  supplementalGroups: readonly number[];
}
export interface LinuxContainerUserInit {
  readonly uid?: number | undefined;
  readonly gid?: number | undefined;
  readonly supplementalGroups?: readonly number[] | undefined;
}
export const LinuxContainerUser = {
  encode(m: LinuxContainerUserInit, w: Writer = Writer.create()): Writer {
    if (m.uid) writeCounter(w.uint32(8), m.uid);
    if (m.gid) writeCounter(w.uint32(16), m.gid);
    if (m.supplementalGroups?.length) {
      w.uint32(26).fork();
      for (const x of m.supplementalGroups) writeCounter(w, x);
      w.ldelim();
    }
    return w;
  },
  decode(r: Reader, end: number = r.len): LinuxContainerUser {
    const m: LinuxContainerUser = { uid: 0, gid: 0, supplementalGroups: [] };
    const supplementalGroups: number[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.uid = readSigned(r);
          break;
        case 16:
          m.gid = readSigned(r);
          break;
        case 24:
          supplementalGroups.push(readSigned(r));
          break;
        case 26:
          for (const stop = r.uint32() + r.pos; r.pos < stop; ) supplementalGroups.push(readSigned(r));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("LinuxContainerUser runs past its end");
    m.supplementalGroups = supplementalGroups;
    return m;
  },
  bytes(m: LinuxContainerUserInit): Uint8Array {
    return LinuxContainerUser.encode(m).finish();
  },
  from(bytes: Uint8Array): LinuxContainerUser {
    return LinuxContainerUser.decode(Reader.create(bytes));
  },
};

export interface UpdateContainerResourcesRequest {
  containerId: string;
  linux: LinuxContainerResources | undefined;
  annotations: readonly Entry[];
}
export interface UpdateContainerResourcesRequestInit {
  readonly containerId?: string | undefined;
  readonly linux?: LinuxContainerResourcesInit | undefined;
  readonly annotations?: readonly EntryInit[] | undefined;
}
export const UpdateContainerResourcesRequest = {
  encode(m: UpdateContainerResourcesRequestInit, w: Writer = Writer.create()): Writer {
    if (m.containerId) w.uint32(10).string(m.containerId);
    if (m.linux !== undefined) LinuxContainerResources.encode(m.linux, w.uint32(18).fork()).ldelim();
    if (m.annotations) for (const x of m.annotations) Entry.encode(x, w.uint32(34).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): UpdateContainerResourcesRequest {
    const m: UpdateContainerResourcesRequest = { containerId: "", linux: undefined, annotations: [] };
    const annotations: Entry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerId = r.string();
          break;
        case 18:
          m.linux = LinuxContainerResources.decode(r, r.uint32() + r.pos);
          break;
        case 34:
          annotations.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("UpdateContainerResourcesRequest runs past its end");
    m.annotations = annotations;
    return m;
  },
  bytes(m: UpdateContainerResourcesRequestInit): Uint8Array {
    return UpdateContainerResourcesRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): UpdateContainerResourcesRequest {
    return UpdateContainerResourcesRequest.decode(Reader.create(bytes));
  },
};

export interface UpdateContainerResourcesResponse {
}
export interface UpdateContainerResourcesResponseInit {
}
export const UpdateContainerResourcesResponse = {
  encode(_m: UpdateContainerResourcesResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): UpdateContainerResourcesResponse {
    const m: UpdateContainerResourcesResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("UpdateContainerResourcesResponse runs past its end");
    return m;
  },
  bytes(m: UpdateContainerResourcesResponseInit): Uint8Array {
    return UpdateContainerResourcesResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): UpdateContainerResourcesResponse {
    return UpdateContainerResourcesResponse.decode(Reader.create(bytes));
  },
};

export interface ReopenContainerLogRequest {
  containerId: string;
}
export interface ReopenContainerLogRequestInit {
  readonly containerId?: string | undefined;
}
export const ReopenContainerLogRequest = {
  encode(m: ReopenContainerLogRequestInit, w: Writer = Writer.create()): Writer {
    if (m.containerId) w.uint32(10).string(m.containerId);
    return w;
  },
  decode(r: Reader, end: number = r.len): ReopenContainerLogRequest {
    const m: ReopenContainerLogRequest = { containerId: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerId = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ReopenContainerLogRequest runs past its end");
    return m;
  },
  bytes(m: ReopenContainerLogRequestInit): Uint8Array {
    return ReopenContainerLogRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ReopenContainerLogRequest {
    return ReopenContainerLogRequest.decode(Reader.create(bytes));
  },
};

export interface ReopenContainerLogResponse {
}
export interface ReopenContainerLogResponseInit {
}
export const ReopenContainerLogResponse = {
  encode(_m: ReopenContainerLogResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): ReopenContainerLogResponse {
    const m: ReopenContainerLogResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ReopenContainerLogResponse runs past its end");
    return m;
  },
  bytes(m: ReopenContainerLogResponseInit): Uint8Array {
    return ReopenContainerLogResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ReopenContainerLogResponse {
    return ReopenContainerLogResponse.decode(Reader.create(bytes));
  },
};

export interface CheckpointContainerRequest {
  containerId: string;
  location: string;
  timeout: number;
}
export interface CheckpointContainerRequestInit {
  readonly containerId?: string | undefined;
  readonly location?: string | undefined;
  readonly timeout?: number | undefined;
}
export const CheckpointContainerRequest = {
  encode(m: CheckpointContainerRequestInit, w: Writer = Writer.create()): Writer {
    if (m.containerId) w.uint32(10).string(m.containerId);
    if (m.location) w.uint32(18).string(m.location);
    if (m.timeout) writeCounter(w.uint32(24), m.timeout);
    return w;
  },
  decode(r: Reader, end: number = r.len): CheckpointContainerRequest {
    const m: CheckpointContainerRequest = { containerId: "", location: "", timeout: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerId = r.string();
          break;
        case 18:
          m.location = r.string();
          break;
        case 24:
          m.timeout = readSigned(r);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("CheckpointContainerRequest runs past its end");
    return m;
  },
  bytes(m: CheckpointContainerRequestInit): Uint8Array {
    return CheckpointContainerRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): CheckpointContainerRequest {
    return CheckpointContainerRequest.decode(Reader.create(bytes));
  },
};

export interface CheckpointContainerResponse {
}
export interface CheckpointContainerResponseInit {
}
export const CheckpointContainerResponse = {
  encode(_m: CheckpointContainerResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): CheckpointContainerResponse {
    const m: CheckpointContainerResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("CheckpointContainerResponse runs past its end");
    return m;
  },
  bytes(m: CheckpointContainerResponseInit): Uint8Array {
    return CheckpointContainerResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): CheckpointContainerResponse {
    return CheckpointContainerResponse.decode(Reader.create(bytes));
  },
};

export interface ExecSyncRequest {
  containerId: string;
  cmd: readonly string[];
  timeout: number;
}
export interface ExecSyncRequestInit {
  readonly containerId?: string | undefined;
  readonly cmd?: readonly string[] | undefined;
  readonly timeout?: number | undefined;
}
export const ExecSyncRequest = {
  encode(m: ExecSyncRequestInit, w: Writer = Writer.create()): Writer {
    if (m.containerId) w.uint32(10).string(m.containerId);
    if (m.cmd) for (const x of m.cmd) w.uint32(18).string(x);
    if (m.timeout) writeCounter(w.uint32(24), m.timeout);
    return w;
  },
  decode(r: Reader, end: number = r.len): ExecSyncRequest {
    const m: ExecSyncRequest = { containerId: "", cmd: [], timeout: 0 };
    const cmd: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerId = r.string();
          break;
        case 18:
          cmd.push(r.string());
          break;
        case 24:
          m.timeout = readSigned(r);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ExecSyncRequest runs past its end");
    m.cmd = cmd;
    return m;
  },
  bytes(m: ExecSyncRequestInit): Uint8Array {
    return ExecSyncRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ExecSyncRequest {
    return ExecSyncRequest.decode(Reader.create(bytes));
  },
};

export interface ExecSyncResponse {
  stdout: Bytes;
  stderr: Bytes;
  exitCode: number;
}
export interface ExecSyncResponseInit {
  readonly stdout?: Bytes | undefined;
  readonly stderr?: Bytes | undefined;
  readonly exitCode?: number | undefined;
}
export const ExecSyncResponse = {
  encode(m: ExecSyncResponseInit, w: Writer = Writer.create()): Writer {
    if (m.stdout?.length) w.uint32(10).bytes(m.stdout);
    if (m.stderr?.length) w.uint32(18).bytes(m.stderr);
    if (m.exitCode) w.uint32(24).int32(m.exitCode);
    return w;
  },
  decode(r: Reader, end: number = r.len): ExecSyncResponse {
    const m: ExecSyncResponse = { stdout: EMPTY, stderr: EMPTY, exitCode: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.stdout = r.bytes();
          break;
        case 18:
          m.stderr = r.bytes();
          break;
        case 24:
          m.exitCode = r.int32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ExecSyncResponse runs past its end");
    return m;
  },
  bytes(m: ExecSyncResponseInit): Uint8Array {
    return ExecSyncResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ExecSyncResponse {
    return ExecSyncResponse.decode(Reader.create(bytes));
  },
};

export interface ExecRequest {
  containerId: string;
  cmd: readonly string[];
  tty: boolean;
  stdin: boolean;
  stdout: boolean;
  stderr: boolean;
}
export interface ExecRequestInit {
  readonly containerId?: string | undefined;
  readonly cmd?: readonly string[] | undefined;
  readonly tty?: boolean | undefined;
  readonly stdin?: boolean | undefined;
  readonly stdout?: boolean | undefined;
  readonly stderr?: boolean | undefined;
}
export const ExecRequest = {
  encode(m: ExecRequestInit, w: Writer = Writer.create()): Writer {
    if (m.containerId) w.uint32(10).string(m.containerId);
    if (m.cmd) for (const x of m.cmd) w.uint32(18).string(x);
    if (m.tty) w.uint32(24).bool(m.tty);
    if (m.stdin) w.uint32(32).bool(m.stdin);
    if (m.stdout) w.uint32(40).bool(m.stdout);
    if (m.stderr) w.uint32(48).bool(m.stderr);
    return w;
  },
  decode(r: Reader, end: number = r.len): ExecRequest {
    const m: ExecRequest = { containerId: "", cmd: [], tty: false, stdin: false, stdout: false, stderr: false };
    const cmd: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerId = r.string();
          break;
        case 18:
          cmd.push(r.string());
          break;
        case 24:
          m.tty = r.bool();
          break;
        case 32:
          m.stdin = r.bool();
          break;
        case 40:
          m.stdout = r.bool();
          break;
        case 48:
          m.stderr = r.bool();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ExecRequest runs past its end");
    m.cmd = cmd;
    return m;
  },
  bytes(m: ExecRequestInit): Uint8Array {
    return ExecRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ExecRequest {
    return ExecRequest.decode(Reader.create(bytes));
  },
};

export interface ExecResponse {
  url: string;
}
export interface ExecResponseInit {
  readonly url?: string | undefined;
}
export const ExecResponse = {
  encode(m: ExecResponseInit, w: Writer = Writer.create()): Writer {
    if (m.url) w.uint32(10).string(m.url);
    return w;
  },
  decode(r: Reader, end: number = r.len): ExecResponse {
    const m: ExecResponse = { url: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.url = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ExecResponse runs past its end");
    return m;
  },
  bytes(m: ExecResponseInit): Uint8Array {
    return ExecResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ExecResponse {
    return ExecResponse.decode(Reader.create(bytes));
  },
};

export interface AttachRequest {
  containerId: string;
  stdin: boolean;
  tty: boolean;
  stdout: boolean;
  stderr: boolean;
}
export interface AttachRequestInit {
  readonly containerId?: string | undefined;
  readonly stdin?: boolean | undefined;
  readonly tty?: boolean | undefined;
  readonly stdout?: boolean | undefined;
  readonly stderr?: boolean | undefined;
}
export const AttachRequest = {
  encode(m: AttachRequestInit, w: Writer = Writer.create()): Writer {
    if (m.containerId) w.uint32(10).string(m.containerId);
    if (m.stdin) w.uint32(16).bool(m.stdin);
    if (m.tty) w.uint32(24).bool(m.tty);
    if (m.stdout) w.uint32(32).bool(m.stdout);
    if (m.stderr) w.uint32(40).bool(m.stderr);
    return w;
  },
  decode(r: Reader, end: number = r.len): AttachRequest {
    const m: AttachRequest = { containerId: "", stdin: false, tty: false, stdout: false, stderr: false };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerId = r.string();
          break;
        case 16:
          m.stdin = r.bool();
          break;
        case 24:
          m.tty = r.bool();
          break;
        case 32:
          m.stdout = r.bool();
          break;
        case 40:
          m.stderr = r.bool();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("AttachRequest runs past its end");
    return m;
  },
  bytes(m: AttachRequestInit): Uint8Array {
    return AttachRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): AttachRequest {
    return AttachRequest.decode(Reader.create(bytes));
  },
};

export interface AttachResponse {
  url: string;
}
export interface AttachResponseInit {
  readonly url?: string | undefined;
}
export const AttachResponse = {
  encode(m: AttachResponseInit, w: Writer = Writer.create()): Writer {
    if (m.url) w.uint32(10).string(m.url);
    return w;
  },
  decode(r: Reader, end: number = r.len): AttachResponse {
    const m: AttachResponse = { url: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.url = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("AttachResponse runs past its end");
    return m;
  },
  bytes(m: AttachResponseInit): Uint8Array {
    return AttachResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): AttachResponse {
    return AttachResponse.decode(Reader.create(bytes));
  },
};

export interface PortForwardRequest {
  podSandboxId: string;
  port: readonly number[];
}
export interface PortForwardRequestInit {
  readonly podSandboxId?: string | undefined;
  readonly port?: readonly number[] | undefined;
}
export const PortForwardRequest = {
  encode(m: PortForwardRequestInit, w: Writer = Writer.create()): Writer {
    if (m.podSandboxId) w.uint32(10).string(m.podSandboxId);
    if (m.port?.length) {
      w.uint32(18).fork();
      for (const x of m.port) w.int32(x);
      w.ldelim();
    }
    return w;
  },
  decode(r: Reader, end: number = r.len): PortForwardRequest {
    const m: PortForwardRequest = { podSandboxId: "", port: [] };
    const port: number[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.podSandboxId = r.string();
          break;
        case 16:
          port.push(r.int32());
          break;
        case 18:
          for (const stop = r.uint32() + r.pos; r.pos < stop; ) port.push(r.int32());
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PortForwardRequest runs past its end");
    m.port = port;
    return m;
  },
  bytes(m: PortForwardRequestInit): Uint8Array {
    return PortForwardRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): PortForwardRequest {
    return PortForwardRequest.decode(Reader.create(bytes));
  },
};

export interface PortForwardResponse {
  url: string;
}
export interface PortForwardResponseInit {
  readonly url?: string | undefined;
}
export const PortForwardResponse = {
  encode(m: PortForwardResponseInit, w: Writer = Writer.create()): Writer {
    if (m.url) w.uint32(10).string(m.url);
    return w;
  },
  decode(r: Reader, end: number = r.len): PortForwardResponse {
    const m: PortForwardResponse = { url: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.url = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PortForwardResponse runs past its end");
    return m;
  },
  bytes(m: PortForwardResponseInit): Uint8Array {
    return PortForwardResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): PortForwardResponse {
    return PortForwardResponse.decode(Reader.create(bytes));
  },
};

export interface ContainerStatsRequest {
  containerId: string;
}
export interface ContainerStatsRequestInit {
  readonly containerId?: string | undefined;
}
export const ContainerStatsRequest = {
  encode(m: ContainerStatsRequestInit, w: Writer = Writer.create()): Writer {
    if (m.containerId) w.uint32(10).string(m.containerId);
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerStatsRequest {
    const m: ContainerStatsRequest = { containerId: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerId = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerStatsRequest runs past its end");
    return m;
  },
  bytes(m: ContainerStatsRequestInit): Uint8Array {
    return ContainerStatsRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerStatsRequest {
    return ContainerStatsRequest.decode(Reader.create(bytes));
  },
};

export interface ContainerStatsResponse {
  stats: ContainerStats | undefined;
}
export interface ContainerStatsResponseInit {
  readonly stats?: ContainerStatsInit | undefined;
}
export const ContainerStatsResponse = {
  encode(m: ContainerStatsResponseInit, w: Writer = Writer.create()): Writer {
    if (m.stats !== undefined) ContainerStats.encode(m.stats, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerStatsResponse {
    const m: ContainerStatsResponse = { stats: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.stats = ContainerStats.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerStatsResponse runs past its end");
    return m;
  },
  bytes(m: ContainerStatsResponseInit): Uint8Array {
    return ContainerStatsResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerStatsResponse {
    return ContainerStatsResponse.decode(Reader.create(bytes));
  },
};

export interface ListContainerStatsRequest {
  filter: ContainerStatsFilter | undefined;
}
export interface ListContainerStatsRequestInit {
  readonly filter?: ContainerStatsFilterInit | undefined;
}
export const ListContainerStatsRequest = {
  encode(m: ListContainerStatsRequestInit, w: Writer = Writer.create()): Writer {
    if (m.filter !== undefined) ContainerStatsFilter.encode(m.filter, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ListContainerStatsRequest {
    const m: ListContainerStatsRequest = { filter: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.filter = ContainerStatsFilter.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ListContainerStatsRequest runs past its end");
    return m;
  },
  bytes(m: ListContainerStatsRequestInit): Uint8Array {
    return ListContainerStatsRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ListContainerStatsRequest {
    return ListContainerStatsRequest.decode(Reader.create(bytes));
  },
};

export interface ContainerStatsFilter {
  id: string;
  podSandboxId: string;
  labelSelector: readonly Entry[];
}
export interface ContainerStatsFilterInit {
  readonly id?: string | undefined;
  readonly podSandboxId?: string | undefined;
  readonly labelSelector?: readonly EntryInit[] | undefined;
}
export const ContainerStatsFilter = {
  encode(m: ContainerStatsFilterInit, w: Writer = Writer.create()): Writer {
    if (m.id) w.uint32(10).string(m.id);
    if (m.podSandboxId) w.uint32(18).string(m.podSandboxId);
    if (m.labelSelector) for (const x of m.labelSelector) Entry.encode(x, w.uint32(26).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerStatsFilter {
    const m: ContainerStatsFilter = { id: "", podSandboxId: "", labelSelector: [] };
    const labelSelector: Entry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.id = r.string();
          break;
        case 18:
          m.podSandboxId = r.string();
          break;
        case 26:
          labelSelector.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerStatsFilter runs past its end");
    m.labelSelector = labelSelector;
    return m;
  },
  bytes(m: ContainerStatsFilterInit): Uint8Array {
    return ContainerStatsFilter.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerStatsFilter {
    return ContainerStatsFilter.decode(Reader.create(bytes));
  },
};

export interface ListContainerStatsResponse {
  stats: readonly ContainerStats[];
}
export interface ListContainerStatsResponseInit {
  readonly stats?: readonly ContainerStatsInit[] | undefined;
}
export const ListContainerStatsResponse = {
  encode(m: ListContainerStatsResponseInit, w: Writer = Writer.create()): Writer {
    if (m.stats) for (const x of m.stats) ContainerStats.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ListContainerStatsResponse {
    const m: ListContainerStatsResponse = { stats: [] };
    const stats: ContainerStats[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          stats.push(ContainerStats.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ListContainerStatsResponse runs past its end");
    m.stats = stats;
    return m;
  },
  bytes(m: ListContainerStatsResponseInit): Uint8Array {
    return ListContainerStatsResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ListContainerStatsResponse {
    return ListContainerStatsResponse.decode(Reader.create(bytes));
  },
};

export interface ContainerStats {
  attributes: ContainerAttributes | undefined;
  cpu: CpuUsage | undefined;
  memory: MemoryUsage | undefined;
  writableLayer: FilesystemUsage | undefined;
}
export interface ContainerStatsInit {
  readonly attributes?: ContainerAttributesInit | undefined;
  readonly cpu?: CpuUsageInit | undefined;
  readonly memory?: MemoryUsageInit | undefined;
  readonly writableLayer?: FilesystemUsageInit | undefined;
}
export const ContainerStats = {
  encode(m: ContainerStatsInit, w: Writer = Writer.create()): Writer {
    if (m.attributes !== undefined) ContainerAttributes.encode(m.attributes, w.uint32(10).fork()).ldelim();
    if (m.cpu !== undefined) CpuUsage.encode(m.cpu, w.uint32(18).fork()).ldelim();
    if (m.memory !== undefined) MemoryUsage.encode(m.memory, w.uint32(26).fork()).ldelim();
    if (m.writableLayer !== undefined) FilesystemUsage.encode(m.writableLayer, w.uint32(34).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerStats {
    const m: ContainerStats = { attributes: undefined, cpu: undefined, memory: undefined, writableLayer: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.attributes = ContainerAttributes.decode(r, r.uint32() + r.pos);
          break;
        case 18:
          m.cpu = CpuUsage.decode(r, r.uint32() + r.pos);
          break;
        case 26:
          m.memory = MemoryUsage.decode(r, r.uint32() + r.pos);
          break;
        case 34:
          m.writableLayer = FilesystemUsage.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerStats runs past its end");
    return m;
  },
  bytes(m: ContainerStatsInit): Uint8Array {
    return ContainerStats.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerStats {
    return ContainerStats.decode(Reader.create(bytes));
  },
};

export interface ContainerAttributes {
  id: string;
  metadata: ContainerMetadata | undefined;
  labels: readonly Entry[];
  annotations: readonly Entry[];
}
export interface ContainerAttributesInit {
  readonly id?: string | undefined;
  readonly metadata?: ContainerMetadataInit | undefined;
  readonly labels?: readonly EntryInit[] | undefined;
  readonly annotations?: readonly EntryInit[] | undefined;
}
export const ContainerAttributes = {
  encode(m: ContainerAttributesInit, w: Writer = Writer.create()): Writer {
    if (m.id) w.uint32(10).string(m.id);
    if (m.metadata !== undefined) ContainerMetadata.encode(m.metadata, w.uint32(18).fork()).ldelim();
    if (m.labels) for (const x of m.labels) Entry.encode(x, w.uint32(26).fork()).ldelim();
    if (m.annotations) for (const x of m.annotations) Entry.encode(x, w.uint32(34).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerAttributes {
    const m: ContainerAttributes = { id: "", metadata: undefined, labels: [], annotations: [] };
    const labels: Entry[] = [];
    const annotations: Entry[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.id = r.string();
          break;
        case 18:
          m.metadata = ContainerMetadata.decode(r, r.uint32() + r.pos);
          break;
        case 26:
          labels.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 34:
          annotations.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerAttributes runs past its end");
    m.labels = labels;
    m.annotations = annotations;
    return m;
  },
  bytes(m: ContainerAttributesInit): Uint8Array {
    return ContainerAttributes.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerAttributes {
    return ContainerAttributes.decode(Reader.create(bytes));
  },
};

export interface CpuUsage {
  timestamp: bigint;
  usageCoreNanoSeconds: NanosecondsValue | undefined;
}
export interface CpuUsageInit {
  readonly timestamp?: bigint | undefined;
  readonly usageCoreNanoSeconds?: NanosecondsValueInit | undefined;
}
export const CpuUsage = {
  encode(m: CpuUsageInit, w: Writer = Writer.create()): Writer {
    if (m.timestamp) writeId(w.uint32(8), m.timestamp);
    if (m.usageCoreNanoSeconds !== undefined) NanosecondsValue.encode(m.usageCoreNanoSeconds, w.uint32(18).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): CpuUsage {
    const m: CpuUsage = { timestamp: 0n, usageCoreNanoSeconds: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.timestamp = readInt64(r);
          break;
        case 18:
          m.usageCoreNanoSeconds = NanosecondsValue.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("CpuUsage runs past its end");
    return m;
  },
  bytes(m: CpuUsageInit): Uint8Array {
    return CpuUsage.encode(m).finish();
  },
  from(bytes: Uint8Array): CpuUsage {
    return CpuUsage.decode(Reader.create(bytes));
  },
};

export interface MemoryUsage {
  timestamp: bigint;
  workingSetBytes: UInt64Value | undefined;
  availableBytes: UInt64Value | undefined;
  usageBytes: UInt64Value | undefined;
  rssBytes: UInt64Value | undefined;
}
export interface MemoryUsageInit {
  readonly timestamp?: bigint | undefined;
  readonly workingSetBytes?: UInt64ValueInit | undefined;
  readonly availableBytes?: UInt64ValueInit | undefined;
  readonly usageBytes?: UInt64ValueInit | undefined;
  readonly rssBytes?: UInt64ValueInit | undefined;
}
export const MemoryUsage = {
  encode(m: MemoryUsageInit, w: Writer = Writer.create()): Writer {
    if (m.timestamp) writeId(w.uint32(8), m.timestamp);
    if (m.workingSetBytes !== undefined) UInt64Value.encode(m.workingSetBytes, w.uint32(18).fork()).ldelim();
    if (m.availableBytes !== undefined) UInt64Value.encode(m.availableBytes, w.uint32(26).fork()).ldelim();
    if (m.usageBytes !== undefined) UInt64Value.encode(m.usageBytes, w.uint32(34).fork()).ldelim();
    if (m.rssBytes !== undefined) UInt64Value.encode(m.rssBytes, w.uint32(42).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): MemoryUsage {
    const m: MemoryUsage = { timestamp: 0n, workingSetBytes: undefined, availableBytes: undefined, usageBytes: undefined, rssBytes: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.timestamp = readInt64(r);
          break;
        case 18:
          m.workingSetBytes = UInt64Value.decode(r, r.uint32() + r.pos);
          break;
        case 26:
          m.availableBytes = UInt64Value.decode(r, r.uint32() + r.pos);
          break;
        case 34:
          m.usageBytes = UInt64Value.decode(r, r.uint32() + r.pos);
          break;
        case 42:
          m.rssBytes = UInt64Value.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("MemoryUsage runs past its end");
    return m;
  },
  bytes(m: MemoryUsageInit): Uint8Array {
    return MemoryUsage.encode(m).finish();
  },
  from(bytes: Uint8Array): MemoryUsage {
    return MemoryUsage.decode(Reader.create(bytes));
  },
};

export interface FilesystemUsage {
  timestamp: bigint;
  fsId: FilesystemIdentifier | undefined;
  usedBytes: UInt64Value | undefined;
  inodesUsed: UInt64Value | undefined;
}
export interface FilesystemUsageInit {
  readonly timestamp?: bigint | undefined;
  readonly fsId?: FilesystemIdentifierInit | undefined;
  readonly usedBytes?: UInt64ValueInit | undefined;
  readonly inodesUsed?: UInt64ValueInit | undefined;
}
export const FilesystemUsage = {
  encode(m: FilesystemUsageInit, w: Writer = Writer.create()): Writer {
    if (m.timestamp) writeId(w.uint32(8), m.timestamp);
    if (m.fsId !== undefined) FilesystemIdentifier.encode(m.fsId, w.uint32(18).fork()).ldelim();
    if (m.usedBytes !== undefined) UInt64Value.encode(m.usedBytes, w.uint32(26).fork()).ldelim();
    if (m.inodesUsed !== undefined) UInt64Value.encode(m.inodesUsed, w.uint32(34).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): FilesystemUsage {
    const m: FilesystemUsage = { timestamp: 0n, fsId: undefined, usedBytes: undefined, inodesUsed: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.timestamp = readInt64(r);
          break;
        case 18:
          m.fsId = FilesystemIdentifier.decode(r, r.uint32() + r.pos);
          break;
        case 26:
          m.usedBytes = UInt64Value.decode(r, r.uint32() + r.pos);
          break;
        case 34:
          m.inodesUsed = UInt64Value.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("FilesystemUsage runs past its end");
    return m;
  },
  bytes(m: FilesystemUsageInit): Uint8Array {
    return FilesystemUsage.encode(m).finish();
  },
  from(bytes: Uint8Array): FilesystemUsage {
    return FilesystemUsage.decode(Reader.create(bytes));
  },
};

export interface FilesystemIdentifier {
  mountpoint: string;
}
export interface FilesystemIdentifierInit {
  readonly mountpoint?: string | undefined;
}
export const FilesystemIdentifier = {
  encode(m: FilesystemIdentifierInit, w: Writer = Writer.create()): Writer {
    if (m.mountpoint) w.uint32(10).string(m.mountpoint);
    return w;
  },
  decode(r: Reader, end: number = r.len): FilesystemIdentifier {
    const m: FilesystemIdentifier = { mountpoint: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.mountpoint = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("FilesystemIdentifier runs past its end");
    return m;
  },
  bytes(m: FilesystemIdentifierInit): Uint8Array {
    return FilesystemIdentifier.encode(m).finish();
  },
  from(bytes: Uint8Array): FilesystemIdentifier {
    return FilesystemIdentifier.decode(Reader.create(bytes));
  },
};

export interface GetEventsRequest {
}
export interface GetEventsRequestInit {
}
export const GetEventsRequest = {
  encode(_m: GetEventsRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): GetEventsRequest {
    const m: GetEventsRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("GetEventsRequest runs past its end");
    return m;
  },
  bytes(m: GetEventsRequestInit): Uint8Array {
    return GetEventsRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): GetEventsRequest {
    return GetEventsRequest.decode(Reader.create(bytes));
  },
};

export interface ContainerEventResponse {
  containerId: string;
  containerEventType: number;
  createdAt: bigint;
  podSandboxStatus: PodSandboxStatus | undefined;
}
export interface ContainerEventResponseInit {
  readonly containerId?: string | undefined;
  readonly containerEventType?: number | undefined;
  readonly createdAt?: bigint | undefined;
  readonly podSandboxStatus?: PodSandboxStatusInit | undefined;
}
export const ContainerEventResponse = {
  encode(m: ContainerEventResponseInit, w: Writer = Writer.create()): Writer {
    if (m.containerId) w.uint32(10).string(m.containerId);
    if (m.containerEventType) w.uint32(16).int32(m.containerEventType);
    if (m.createdAt) writeId(w.uint32(24), m.createdAt);
    if (m.podSandboxStatus !== undefined) PodSandboxStatus.encode(m.podSandboxStatus, w.uint32(34).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerEventResponse {
    const m: ContainerEventResponse = { containerId: "", containerEventType: 0, createdAt: 0n, podSandboxStatus: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.containerId = r.string();
          break;
        case 16:
          m.containerEventType = r.int32();
          break;
        case 24:
          m.createdAt = readInt64(r);
          break;
        case 34:
          m.podSandboxStatus = PodSandboxStatus.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerEventResponse runs past its end");
    return m;
  },
  bytes(m: ContainerEventResponseInit): Uint8Array {
    return ContainerEventResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerEventResponse {
    return ContainerEventResponse.decode(Reader.create(bytes));
  },
};

export interface Image {
  id: string;
  repoTags: readonly string[];
  repoDigests: readonly string[];
  size: number;
  uid: Int64Value | undefined;
  username: string;
  spec: ImageSpec | undefined;
  pinned: boolean;
}
export interface ImageInit {
  readonly id?: string | undefined;
  readonly repoTags?: readonly string[] | undefined;
  readonly repoDigests?: readonly string[] | undefined;
  readonly size?: number | undefined;
  readonly uid?: Int64ValueInit | undefined;
  readonly username?: string | undefined;
  readonly spec?: ImageSpecInit | undefined;
  readonly pinned?: boolean | undefined;
}
export const Image = {
  encode(m: ImageInit, w: Writer = Writer.create()): Writer {
    if (m.id) w.uint32(10).string(m.id);
    if (m.repoTags) for (const x of m.repoTags) w.uint32(18).string(x);
    if (m.repoDigests) for (const x of m.repoDigests) w.uint32(26).string(x);
    if (m.size) writeCounter(w.uint32(32), m.size);
    if (m.uid !== undefined) Int64Value.encode(m.uid, w.uint32(42).fork()).ldelim();
    if (m.username) w.uint32(50).string(m.username);
    if (m.spec !== undefined) ImageSpec.encode(m.spec, w.uint32(58).fork()).ldelim();
    if (m.pinned) w.uint32(64).bool(m.pinned);
    return w;
  },
  decode(r: Reader, end: number = r.len): Image {
    const m: Image = { id: "", repoTags: [], repoDigests: [], size: 0, uid: undefined, username: "", spec: undefined, pinned: false };
    const repoTags: string[] = [];
    const repoDigests: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.id = r.string();
          break;
        case 18:
          repoTags.push(r.string());
          break;
        case 26:
          repoDigests.push(r.string());
          break;
        case 32:
          m.size = readCounter(r);
          break;
        case 42:
          m.uid = Int64Value.decode(r, r.uint32() + r.pos);
          break;
        case 50:
          m.username = r.string();
          break;
        case 58:
          m.spec = ImageSpec.decode(r, r.uint32() + r.pos);
          break;
        case 64:
          m.pinned = r.bool();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Image runs past its end");
    m.repoTags = repoTags;
    m.repoDigests = repoDigests;
    return m;
  },
  bytes(m: ImageInit): Uint8Array {
    return Image.encode(m).finish();
  },
  from(bytes: Uint8Array): Image {
    return Image.decode(Reader.create(bytes));
  },
};

export interface ListImagesRequest {
  filter: ImageFilter | undefined;
}
export interface ListImagesRequestInit {
  readonly filter?: ImageFilterInit | undefined;
}
export const ListImagesRequest = {
  encode(m: ListImagesRequestInit, w: Writer = Writer.create()): Writer {
    if (m.filter !== undefined) ImageFilter.encode(m.filter, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ListImagesRequest {
    const m: ListImagesRequest = { filter: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.filter = ImageFilter.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ListImagesRequest runs past its end");
    return m;
  },
  bytes(m: ListImagesRequestInit): Uint8Array {
    return ListImagesRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ListImagesRequest {
    return ListImagesRequest.decode(Reader.create(bytes));
  },
};

export interface ImageFilter {
  image: ImageSpec | undefined;
}
export interface ImageFilterInit {
  readonly image?: ImageSpecInit | undefined;
}
export const ImageFilter = {
  encode(m: ImageFilterInit, w: Writer = Writer.create()): Writer {
    if (m.image !== undefined) ImageSpec.encode(m.image, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ImageFilter {
    const m: ImageFilter = { image: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.image = ImageSpec.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ImageFilter runs past its end");
    return m;
  },
  bytes(m: ImageFilterInit): Uint8Array {
    return ImageFilter.encode(m).finish();
  },
  from(bytes: Uint8Array): ImageFilter {
    return ImageFilter.decode(Reader.create(bytes));
  },
};

export interface ListImagesResponse {
  images: readonly Image[];
}
export interface ListImagesResponseInit {
  readonly images?: readonly ImageInit[] | undefined;
}
export const ListImagesResponse = {
  encode(m: ListImagesResponseInit, w: Writer = Writer.create()): Writer {
    if (m.images) for (const x of m.images) Image.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ListImagesResponse {
    const m: ListImagesResponse = { images: [] };
    const images: Image[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          images.push(Image.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ListImagesResponse runs past its end");
    m.images = images;
    return m;
  },
  bytes(m: ListImagesResponseInit): Uint8Array {
    return ListImagesResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ListImagesResponse {
    return ListImagesResponse.decode(Reader.create(bytes));
  },
};

export interface ImageStatusRequest {
  image: ImageSpec | undefined;
  verbose: boolean;
}
export interface ImageStatusRequestInit {
  readonly image?: ImageSpecInit | undefined;
  readonly verbose?: boolean | undefined;
}
export const ImageStatusRequest = {
  encode(m: ImageStatusRequestInit, w: Writer = Writer.create()): Writer {
    if (m.image !== undefined) ImageSpec.encode(m.image, w.uint32(10).fork()).ldelim();
    if (m.verbose) w.uint32(16).bool(m.verbose);
    return w;
  },
  decode(r: Reader, end: number = r.len): ImageStatusRequest {
    const m: ImageStatusRequest = { image: undefined, verbose: false };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.image = ImageSpec.decode(r, r.uint32() + r.pos);
          break;
        case 16:
          m.verbose = r.bool();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ImageStatusRequest runs past its end");
    return m;
  },
  bytes(m: ImageStatusRequestInit): Uint8Array {
    return ImageStatusRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ImageStatusRequest {
    return ImageStatusRequest.decode(Reader.create(bytes));
  },
};

export interface ImageStatusResponse {
  image: Image | undefined;
}
export interface ImageStatusResponseInit {
  readonly image?: ImageInit | undefined;
}
export const ImageStatusResponse = {
  encode(m: ImageStatusResponseInit, w: Writer = Writer.create()): Writer {
    if (m.image !== undefined) Image.encode(m.image, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ImageStatusResponse {
    const m: ImageStatusResponse = { image: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.image = Image.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ImageStatusResponse runs past its end");
    return m;
  },
  bytes(m: ImageStatusResponseInit): Uint8Array {
    return ImageStatusResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ImageStatusResponse {
    return ImageStatusResponse.decode(Reader.create(bytes));
  },
};

export interface PullImageRequest {
  image: ImageSpec | undefined;
  auth: AuthConfig | undefined;
  sandboxConfig: PodSandboxConfig | undefined;
}
export interface PullImageRequestInit {
  readonly image?: ImageSpecInit | undefined;
  readonly auth?: AuthConfigInit | undefined;
  readonly sandboxConfig?: PodSandboxConfigInit | undefined;
}
export const PullImageRequest = {
  encode(m: PullImageRequestInit, w: Writer = Writer.create()): Writer {
    if (m.image !== undefined) ImageSpec.encode(m.image, w.uint32(10).fork()).ldelim();
    if (m.auth !== undefined) AuthConfig.encode(m.auth, w.uint32(18).fork()).ldelim();
    if (m.sandboxConfig !== undefined) PodSandboxConfig.encode(m.sandboxConfig, w.uint32(26).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): PullImageRequest {
    const m: PullImageRequest = { image: undefined, auth: undefined, sandboxConfig: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.image = ImageSpec.decode(r, r.uint32() + r.pos);
          break;
        case 18:
          m.auth = AuthConfig.decode(r, r.uint32() + r.pos);
          break;
        case 26:
          m.sandboxConfig = PodSandboxConfig.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PullImageRequest runs past its end");
    return m;
  },
  bytes(m: PullImageRequestInit): Uint8Array {
    return PullImageRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): PullImageRequest {
    return PullImageRequest.decode(Reader.create(bytes));
  },
};

export interface AuthConfig {
  username: string;
  password: string;
  auth: string;
  serverAddress: string;
  identityToken: string;
  registryToken: string;
}
export interface AuthConfigInit {
  readonly username?: string | undefined;
  readonly password?: string | undefined;
  readonly auth?: string | undefined;
  readonly serverAddress?: string | undefined;
  readonly identityToken?: string | undefined;
  readonly registryToken?: string | undefined;
}
export const AuthConfig = {
  encode(m: AuthConfigInit, w: Writer = Writer.create()): Writer {
    if (m.username) w.uint32(10).string(m.username);
    if (m.password) w.uint32(18).string(m.password);
    if (m.auth) w.uint32(26).string(m.auth);
    if (m.serverAddress) w.uint32(34).string(m.serverAddress);
    if (m.identityToken) w.uint32(42).string(m.identityToken);
    if (m.registryToken) w.uint32(50).string(m.registryToken);
    return w;
  },
  decode(r: Reader, end: number = r.len): AuthConfig {
    const m: AuthConfig = { username: "", password: "", auth: "", serverAddress: "", identityToken: "", registryToken: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.username = r.string();
          break;
        case 18:
          m.password = r.string();
          break;
        case 26:
          m.auth = r.string();
          break;
        case 34:
          m.serverAddress = r.string();
          break;
        case 42:
          m.identityToken = r.string();
          break;
        case 50:
          m.registryToken = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("AuthConfig runs past its end");
    return m;
  },
  bytes(m: AuthConfigInit): Uint8Array {
    return AuthConfig.encode(m).finish();
  },
  from(bytes: Uint8Array): AuthConfig {
    return AuthConfig.decode(Reader.create(bytes));
  },
};

export interface PullImageResponse {
  imageRef: string;
}
export interface PullImageResponseInit {
  readonly imageRef?: string | undefined;
}
export const PullImageResponse = {
  encode(m: PullImageResponseInit, w: Writer = Writer.create()): Writer {
    if (m.imageRef) w.uint32(10).string(m.imageRef);
    return w;
  },
  decode(r: Reader, end: number = r.len): PullImageResponse {
    const m: PullImageResponse = { imageRef: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.imageRef = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PullImageResponse runs past its end");
    return m;
  },
  bytes(m: PullImageResponseInit): Uint8Array {
    return PullImageResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): PullImageResponse {
    return PullImageResponse.decode(Reader.create(bytes));
  },
};

export interface RemoveImageRequest {
  image: ImageSpec | undefined;
}
export interface RemoveImageRequestInit {
  readonly image?: ImageSpecInit | undefined;
}
export const RemoveImageRequest = {
  encode(m: RemoveImageRequestInit, w: Writer = Writer.create()): Writer {
    if (m.image !== undefined) ImageSpec.encode(m.image, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): RemoveImageRequest {
    const m: RemoveImageRequest = { image: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.image = ImageSpec.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RemoveImageRequest runs past its end");
    return m;
  },
  bytes(m: RemoveImageRequestInit): Uint8Array {
    return RemoveImageRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): RemoveImageRequest {
    return RemoveImageRequest.decode(Reader.create(bytes));
  },
};

export interface RemoveImageResponse {
}
export interface RemoveImageResponseInit {
}
export const RemoveImageResponse = {
  encode(_m: RemoveImageResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): RemoveImageResponse {
    const m: RemoveImageResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RemoveImageResponse runs past its end");
    return m;
  },
  bytes(m: RemoveImageResponseInit): Uint8Array {
    return RemoveImageResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): RemoveImageResponse {
    return RemoveImageResponse.decode(Reader.create(bytes));
  },
};

export interface ImageFsInfoRequest {
}
export interface ImageFsInfoRequestInit {
}
export const ImageFsInfoRequest = {
  encode(_m: ImageFsInfoRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): ImageFsInfoRequest {
    const m: ImageFsInfoRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ImageFsInfoRequest runs past its end");
    return m;
  },
  bytes(m: ImageFsInfoRequestInit): Uint8Array {
    return ImageFsInfoRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ImageFsInfoRequest {
    return ImageFsInfoRequest.decode(Reader.create(bytes));
  },
};

export interface ImageFsInfoResponse {
  imageFilesystems: readonly FilesystemUsage[];
  containerFilesystems: readonly FilesystemUsage[];
}
export interface ImageFsInfoResponseInit {
  readonly imageFilesystems?: readonly FilesystemUsageInit[] | undefined;
  readonly containerFilesystems?: readonly FilesystemUsageInit[] | undefined;
}
export const ImageFsInfoResponse = {
  encode(m: ImageFsInfoResponseInit, w: Writer = Writer.create()): Writer {
    if (m.imageFilesystems) for (const x of m.imageFilesystems) FilesystemUsage.encode(x, w.uint32(10).fork()).ldelim();
    if (m.containerFilesystems) for (const x of m.containerFilesystems) FilesystemUsage.encode(x, w.uint32(18).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ImageFsInfoResponse {
    const m: ImageFsInfoResponse = { imageFilesystems: [], containerFilesystems: [] };
    const imageFilesystems: FilesystemUsage[] = [];
    const containerFilesystems: FilesystemUsage[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          imageFilesystems.push(FilesystemUsage.decode(r, r.uint32() + r.pos));
          break;
        case 18:
          containerFilesystems.push(FilesystemUsage.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ImageFsInfoResponse runs past its end");
    m.imageFilesystems = imageFilesystems;
    m.containerFilesystems = containerFilesystems;
    return m;
  },
  bytes(m: ImageFsInfoResponseInit): Uint8Array {
    return ImageFsInfoResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ImageFsInfoResponse {
    return ImageFsInfoResponse.decode(Reader.create(bytes));
  },
};

export const RuntimeServiceService = {
  version: { path: "/runtime.v1.RuntimeService/Version", request: VersionRequest, response: VersionResponse, requestStream: false, responseStream: false },
  status: { path: "/runtime.v1.RuntimeService/Status", request: StatusRequest, response: StatusResponse, requestStream: false, responseStream: false },
  runtimeConfig: { path: "/runtime.v1.RuntimeService/RuntimeConfig", request: RuntimeConfigRequest, response: RuntimeConfigResponse, requestStream: false, responseStream: false },
  updateRuntimeConfig: { path: "/runtime.v1.RuntimeService/UpdateRuntimeConfig", request: UpdateRuntimeConfigRequest, response: UpdateRuntimeConfigResponse, requestStream: false, responseStream: false },
  runPodSandbox: { path: "/runtime.v1.RuntimeService/RunPodSandbox", request: RunPodSandboxRequest, response: RunPodSandboxResponse, requestStream: false, responseStream: false },
  stopPodSandbox: { path: "/runtime.v1.RuntimeService/StopPodSandbox", request: StopPodSandboxRequest, response: StopPodSandboxResponse, requestStream: false, responseStream: false },
  removePodSandbox: { path: "/runtime.v1.RuntimeService/RemovePodSandbox", request: RemovePodSandboxRequest, response: RemovePodSandboxResponse, requestStream: false, responseStream: false },
  podSandboxStatus: { path: "/runtime.v1.RuntimeService/PodSandboxStatus", request: PodSandboxStatusRequest, response: PodSandboxStatusResponse, requestStream: false, responseStream: false },
  listPodSandbox: { path: "/runtime.v1.RuntimeService/ListPodSandbox", request: ListPodSandboxRequest, response: ListPodSandboxResponse, requestStream: false, responseStream: false },
  createContainer: { path: "/runtime.v1.RuntimeService/CreateContainer", request: CreateContainerRequest, response: CreateContainerResponse, requestStream: false, responseStream: false },
  startContainer: { path: "/runtime.v1.RuntimeService/StartContainer", request: StartContainerRequest, response: StartContainerResponse, requestStream: false, responseStream: false },
  stopContainer: { path: "/runtime.v1.RuntimeService/StopContainer", request: StopContainerRequest, response: StopContainerResponse, requestStream: false, responseStream: false },
  removeContainer: { path: "/runtime.v1.RuntimeService/RemoveContainer", request: RemoveContainerRequest, response: RemoveContainerResponse, requestStream: false, responseStream: false },
  listContainers: { path: "/runtime.v1.RuntimeService/ListContainers", request: ListContainersRequest, response: ListContainersResponse, requestStream: false, responseStream: false },
  containerStatus: { path: "/runtime.v1.RuntimeService/ContainerStatus", request: ContainerStatusRequest, response: ContainerStatusResponse, requestStream: false, responseStream: false },
  updateContainerResources: { path: "/runtime.v1.RuntimeService/UpdateContainerResources", request: UpdateContainerResourcesRequest, response: UpdateContainerResourcesResponse, requestStream: false, responseStream: false },
  reopenContainerLog: { path: "/runtime.v1.RuntimeService/ReopenContainerLog", request: ReopenContainerLogRequest, response: ReopenContainerLogResponse, requestStream: false, responseStream: false },
  checkpointContainer: { path: "/runtime.v1.RuntimeService/CheckpointContainer", request: CheckpointContainerRequest, response: CheckpointContainerResponse, requestStream: false, responseStream: false },
  execSync: { path: "/runtime.v1.RuntimeService/ExecSync", request: ExecSyncRequest, response: ExecSyncResponse, requestStream: false, responseStream: false },
  exec: { path: "/runtime.v1.RuntimeService/Exec", request: ExecRequest, response: ExecResponse, requestStream: false, responseStream: false },
  attach: { path: "/runtime.v1.RuntimeService/Attach", request: AttachRequest, response: AttachResponse, requestStream: false, responseStream: false },
  portForward: { path: "/runtime.v1.RuntimeService/PortForward", request: PortForwardRequest, response: PortForwardResponse, requestStream: false, responseStream: false },
  containerStats: { path: "/runtime.v1.RuntimeService/ContainerStats", request: ContainerStatsRequest, response: ContainerStatsResponse, requestStream: false, responseStream: false },
  listContainerStats: { path: "/runtime.v1.RuntimeService/ListContainerStats", request: ListContainerStatsRequest, response: ListContainerStatsResponse, requestStream: false, responseStream: false },
  getContainerEvents: { path: "/runtime.v1.RuntimeService/GetContainerEvents", request: GetEventsRequest, response: ContainerEventResponse, requestStream: false, responseStream: true },
} as const;

export const ImageServiceService = {
  listImages: { path: "/runtime.v1.ImageService/ListImages", request: ListImagesRequest, response: ListImagesResponse, requestStream: false, responseStream: false },
  imageStatus: { path: "/runtime.v1.ImageService/ImageStatus", request: ImageStatusRequest, response: ImageStatusResponse, requestStream: false, responseStream: false },
  pullImage: { path: "/runtime.v1.ImageService/PullImage", request: PullImageRequest, response: PullImageResponse, requestStream: false, responseStream: false },
  removeImage: { path: "/runtime.v1.ImageService/RemoveImage", request: RemoveImageRequest, response: RemoveImageResponse, requestStream: false, responseStream: false },
  imageFsInfo: { path: "/runtime.v1.ImageService/ImageFsInfo", request: ImageFsInfoRequest, response: ImageFsInfoResponse, requestStream: false, responseStream: false },
} as const;
