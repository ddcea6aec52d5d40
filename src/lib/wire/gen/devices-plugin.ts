// Made by scripts/generate-codecs.ts from proto/devices/plugin.proto. Do not edit.
import { Reader, readSigned, Writer, writeCounter } from "../protobuf.ts";

export interface Empty {
}
export interface EmptyInit {
}
export const Empty = {
  encode(_m: EmptyInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): Empty {
    const m: Empty = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Empty runs past its end");
    return m;
  },
  bytes(m: EmptyInit): Uint8Array {
    return Empty.encode(m).finish();
  },
  from(bytes: Uint8Array): Empty {
    return Empty.decode(Reader.create(bytes));
  },
};

export interface DevicePluginOptions {
  preStartRequired: boolean;
  getPreferredAllocationAvailable: boolean;
}
export interface DevicePluginOptionsInit {
  readonly preStartRequired?: boolean | undefined;
  readonly getPreferredAllocationAvailable?: boolean | undefined;
}
export const DevicePluginOptions = {
  encode(m: DevicePluginOptionsInit, w: Writer = Writer.create()): Writer {
    if (m.preStartRequired) w.uint32(8).bool(m.preStartRequired);
    if (m.getPreferredAllocationAvailable) w.uint32(16).bool(m.getPreferredAllocationAvailable);
    return w;
  },
  decode(r: Reader, end: number = r.len): DevicePluginOptions {
    const m: DevicePluginOptions = { preStartRequired: false, getPreferredAllocationAvailable: false };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.preStartRequired = r.bool();
          break;
        case 16:
          m.getPreferredAllocationAvailable = r.bool();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("DevicePluginOptions runs past its end");
    return m;
  },
  bytes(m: DevicePluginOptionsInit): Uint8Array {
    return DevicePluginOptions.encode(m).finish();
  },
  from(bytes: Uint8Array): DevicePluginOptions {
    return DevicePluginOptions.decode(Reader.create(bytes));
  },
};

export interface RegisterRequest {
  version: string;
  endpoint: string;
  resourceName: string;
  options: DevicePluginOptions | undefined;
}
export interface RegisterRequestInit {
  readonly version?: string | undefined;
  readonly endpoint?: string | undefined;
  readonly resourceName?: string | undefined;
  readonly options?: DevicePluginOptionsInit | undefined;
}
export const RegisterRequest = {
  encode(m: RegisterRequestInit, w: Writer = Writer.create()): Writer {
    if (m.version) w.uint32(10).string(m.version);
    if (m.endpoint) w.uint32(18).string(m.endpoint);
    if (m.resourceName) w.uint32(26).string(m.resourceName);
    if (m.options !== undefined) DevicePluginOptions.encode(m.options, w.uint32(34).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): RegisterRequest {
    const m: RegisterRequest = { version: "", endpoint: "", resourceName: "", options: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.version = r.string();
          break;
        case 18:
          m.endpoint = r.string();
          break;
        case 26:
          m.resourceName = r.string();
          break;
        case 34:
          m.options = DevicePluginOptions.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RegisterRequest runs past its end");
    return m;
  },
  bytes(m: RegisterRequestInit): Uint8Array {
    return RegisterRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): RegisterRequest {
    return RegisterRequest.decode(Reader.create(bytes));
  },
};

export interface ListAndWatchResponse {
  devices: readonly Device[];
}
export interface ListAndWatchResponseInit {
  readonly devices?: readonly DeviceInit[] | undefined;
}
export const ListAndWatchResponse = {
  encode(m: ListAndWatchResponseInit, w: Writer = Writer.create()): Writer {
    if (m.devices) for (const x of m.devices) Device.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ListAndWatchResponse {
    const m: ListAndWatchResponse = { devices: [] };
    const devices: Device[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          devices.push(Device.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ListAndWatchResponse runs past its end");
    m.devices = devices;
    return m;
  },
  bytes(m: ListAndWatchResponseInit): Uint8Array {
    return ListAndWatchResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ListAndWatchResponse {
    return ListAndWatchResponse.decode(Reader.create(bytes));
  },
};

export interface Device {
  id: string;
  health: string;
  topology: TopologyInfo | undefined;
}
export interface DeviceInit {
  readonly id?: string | undefined;
  readonly health?: string | undefined;
  readonly topology?: TopologyInfoInit | undefined;
}
export const Device = {
  encode(m: DeviceInit, w: Writer = Writer.create()): Writer {
    if (m.id) w.uint32(10).string(m.id);
    if (m.health) w.uint32(18).string(m.health);
    if (m.topology !== undefined) TopologyInfo.encode(m.topology, w.uint32(26).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): Device {
    const m: Device = { id: "", health: "", topology: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.id = r.string();
          break;
        case 18:
          m.health = r.string();
          break;
        case 26:
          m.topology = TopologyInfo.decode(r, r.uint32() + r.pos);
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

export interface TopologyInfo {
  nodes: readonly MemoryNode[];
}
export interface TopologyInfoInit {
  readonly nodes?: readonly MemoryNodeInit[] | undefined;
}
export const TopologyInfo = {
  encode(m: TopologyInfoInit, w: Writer = Writer.create()): Writer {
    if (m.nodes) for (const x of m.nodes) MemoryNode.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): TopologyInfo {
    const m: TopologyInfo = { nodes: [] };
    const nodes: MemoryNode[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          nodes.push(MemoryNode.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("TopologyInfo runs past its end");
    m.nodes = nodes;
    return m;
  },
  bytes(m: TopologyInfoInit): Uint8Array {
    return TopologyInfo.encode(m).finish();
  },
  from(bytes: Uint8Array): TopologyInfo {
    return TopologyInfo.decode(Reader.create(bytes));
  },
};

export interface MemoryNode {
  number: number;
}
export interface MemoryNodeInit {
  readonly number?: number | undefined;
}
export const MemoryNode = {
  encode(m: MemoryNodeInit, w: Writer = Writer.create()): Writer {
    if (m.number) writeCounter(w.uint32(8), m.number);
    return w;
  },
  decode(r: Reader, end: number = r.len): MemoryNode {
    const m: MemoryNode = { number: 0 };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.number = readSigned(r);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("MemoryNode runs past its end");
    return m;
  },
  bytes(m: MemoryNodeInit): Uint8Array {
    return MemoryNode.encode(m).finish();
  },
  from(bytes: Uint8Array): MemoryNode {
    return MemoryNode.decode(Reader.create(bytes));
  },
};

export interface PreStartContainerRequest {
  devicesIds: readonly string[];
}
export interface PreStartContainerRequestInit {
  readonly devicesIds?: readonly string[] | undefined;
}
export const PreStartContainerRequest = {
  encode(m: PreStartContainerRequestInit, w: Writer = Writer.create()): Writer {
    if (m.devicesIds) for (const x of m.devicesIds) w.uint32(10).string(x);
    return w;
  },
  decode(r: Reader, end: number = r.len): PreStartContainerRequest {
    const m: PreStartContainerRequest = { devicesIds: [] };
    const devicesIds: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          devicesIds.push(r.string());
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PreStartContainerRequest runs past its end");
    m.devicesIds = devicesIds;
    return m;
  },
  bytes(m: PreStartContainerRequestInit): Uint8Array {
    return PreStartContainerRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): PreStartContainerRequest {
    return PreStartContainerRequest.decode(Reader.create(bytes));
  },
};

export interface PreStartContainerResponse {
}
export interface PreStartContainerResponseInit {
}
export const PreStartContainerResponse = {
  encode(_m: PreStartContainerResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): PreStartContainerResponse {
    const m: PreStartContainerResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PreStartContainerResponse runs past its end");
    return m;
  },
  bytes(m: PreStartContainerResponseInit): Uint8Array {
    return PreStartContainerResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): PreStartContainerResponse {
    return PreStartContainerResponse.decode(Reader.create(bytes));
  },
};

export interface PreferredAllocationRequest {
  containerRequests: readonly ContainerPreferredAllocationRequest[];
}
export interface PreferredAllocationRequestInit {
  readonly containerRequests?: readonly ContainerPreferredAllocationRequestInit[] | undefined;
}
export const PreferredAllocationRequest = {
  encode(m: PreferredAllocationRequestInit, w: Writer = Writer.create()): Writer {
    if (m.containerRequests) for (const x of m.containerRequests) ContainerPreferredAllocationRequest.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): PreferredAllocationRequest {
    const m: PreferredAllocationRequest = { containerRequests: [] };
    const containerRequests: ContainerPreferredAllocationRequest[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          containerRequests.push(ContainerPreferredAllocationRequest.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PreferredAllocationRequest runs past its end");
    m.containerRequests = containerRequests;
    return m;
  },
  bytes(m: PreferredAllocationRequestInit): Uint8Array {
    return PreferredAllocationRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): PreferredAllocationRequest {
    return PreferredAllocationRequest.decode(Reader.create(bytes));
  },
};

export interface ContainerPreferredAllocationRequest {
  availableDeviceIds: readonly string[];
  mustIncludeDeviceIds: readonly string[];
  allocationSize: number;
}
export interface ContainerPreferredAllocationRequestInit {
  readonly availableDeviceIds?: readonly string[] | undefined;
  readonly mustIncludeDeviceIds?: readonly string[] | undefined;
  readonly allocationSize?: number | undefined;
}
export const ContainerPreferredAllocationRequest = {
  encode(m: ContainerPreferredAllocationRequestInit, w: Writer = Writer.create()): Writer {
    if (m.availableDeviceIds) for (const x of m.availableDeviceIds) w.uint32(10).string(x);
    if (m.mustIncludeDeviceIds) for (const x of m.mustIncludeDeviceIds) w.uint32(18).string(x);
    if (m.allocationSize) w.uint32(24).int32(m.allocationSize);
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerPreferredAllocationRequest {
    const m: ContainerPreferredAllocationRequest = { availableDeviceIds: [], mustIncludeDeviceIds: [], allocationSize: 0 };
    const availableDeviceIds: string[] = [];
    const mustIncludeDeviceIds: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          availableDeviceIds.push(r.string());
          break;
        case 18:
          mustIncludeDeviceIds.push(r.string());
          break;
        case 24:
          m.allocationSize = r.int32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerPreferredAllocationRequest runs past its end");
    m.availableDeviceIds = availableDeviceIds;
    m.mustIncludeDeviceIds = mustIncludeDeviceIds;
    return m;
  },
  bytes(m: ContainerPreferredAllocationRequestInit): Uint8Array {
    return ContainerPreferredAllocationRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerPreferredAllocationRequest {
    return ContainerPreferredAllocationRequest.decode(Reader.create(bytes));
  },
};

export interface PreferredAllocationResponse {
  containerResponses: readonly ContainerPreferredAllocationResponse[];
}
export interface PreferredAllocationResponseInit {
  readonly containerResponses?: readonly ContainerPreferredAllocationResponseInit[] | undefined;
}
export const PreferredAllocationResponse = {
  encode(m: PreferredAllocationResponseInit, w: Writer = Writer.create()): Writer {
    if (m.containerResponses) for (const x of m.containerResponses) ContainerPreferredAllocationResponse.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): PreferredAllocationResponse {
    const m: PreferredAllocationResponse = { containerResponses: [] };
    const containerResponses: ContainerPreferredAllocationResponse[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          containerResponses.push(ContainerPreferredAllocationResponse.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PreferredAllocationResponse runs past its end");
    m.containerResponses = containerResponses;
    return m;
  },
  bytes(m: PreferredAllocationResponseInit): Uint8Array {
    return PreferredAllocationResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): PreferredAllocationResponse {
    return PreferredAllocationResponse.decode(Reader.create(bytes));
  },
};

export interface ContainerPreferredAllocationResponse {
  deviceIds: readonly string[];
}
export interface ContainerPreferredAllocationResponseInit {
  readonly deviceIds?: readonly string[] | undefined;
}
export const ContainerPreferredAllocationResponse = {
  encode(m: ContainerPreferredAllocationResponseInit, w: Writer = Writer.create()): Writer {
    if (m.deviceIds) for (const x of m.deviceIds) w.uint32(10).string(x);
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerPreferredAllocationResponse {
    const m: ContainerPreferredAllocationResponse = { deviceIds: [] };
    const deviceIds: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          deviceIds.push(r.string());
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerPreferredAllocationResponse runs past its end");
    m.deviceIds = deviceIds;
    return m;
  },
  bytes(m: ContainerPreferredAllocationResponseInit): Uint8Array {
    return ContainerPreferredAllocationResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerPreferredAllocationResponse {
    return ContainerPreferredAllocationResponse.decode(Reader.create(bytes));
  },
};

export interface AllocateRequest {
  containerRequests: readonly ContainerAllocateRequest[];
}
export interface AllocateRequestInit {
  readonly containerRequests?: readonly ContainerAllocateRequestInit[] | undefined;
}
export const AllocateRequest = {
  encode(m: AllocateRequestInit, w: Writer = Writer.create()): Writer {
    if (m.containerRequests) for (const x of m.containerRequests) ContainerAllocateRequest.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): AllocateRequest {
    const m: AllocateRequest = { containerRequests: [] };
    const containerRequests: ContainerAllocateRequest[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          containerRequests.push(ContainerAllocateRequest.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("AllocateRequest runs past its end");
    m.containerRequests = containerRequests;
    return m;
  },
  bytes(m: AllocateRequestInit): Uint8Array {
    return AllocateRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): AllocateRequest {
    return AllocateRequest.decode(Reader.create(bytes));
  },
};

export interface ContainerAllocateRequest {
  devicesIds: readonly string[];
}
export interface ContainerAllocateRequestInit {
  readonly devicesIds?: readonly string[] | undefined;
}
export const ContainerAllocateRequest = {
  encode(m: ContainerAllocateRequestInit, w: Writer = Writer.create()): Writer {
    if (m.devicesIds) for (const x of m.devicesIds) w.uint32(10).string(x);
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerAllocateRequest {
    const m: ContainerAllocateRequest = { devicesIds: [] };
    const devicesIds: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          devicesIds.push(r.string());
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerAllocateRequest runs past its end");
    m.devicesIds = devicesIds;
    return m;
  },
  bytes(m: ContainerAllocateRequestInit): Uint8Array {
    return ContainerAllocateRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerAllocateRequest {
    return ContainerAllocateRequest.decode(Reader.create(bytes));
  },
};

export interface AllocateResponse {
  containerResponses: readonly ContainerAllocateResponse[];
}
export interface AllocateResponseInit {
  readonly containerResponses?: readonly ContainerAllocateResponseInit[] | undefined;
}
export const AllocateResponse = {
  encode(m: AllocateResponseInit, w: Writer = Writer.create()): Writer {
    if (m.containerResponses) for (const x of m.containerResponses) ContainerAllocateResponse.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): AllocateResponse {
    const m: AllocateResponse = { containerResponses: [] };
    const containerResponses: ContainerAllocateResponse[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          containerResponses.push(ContainerAllocateResponse.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("AllocateResponse runs past its end");
    m.containerResponses = containerResponses;
    return m;
  },
  bytes(m: AllocateResponseInit): Uint8Array {
    return AllocateResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): AllocateResponse {
    return AllocateResponse.decode(Reader.create(bytes));
  },
};

export interface ContainerAllocateResponse {
  envs: readonly Entry[];
  mounts: readonly Mount[];
  devices: readonly DeviceSpec[];
  annotations: readonly Entry[];
  cdiDevices: readonly CDIDevice[];
}
export interface ContainerAllocateResponseInit {
  readonly envs?: readonly EntryInit[] | undefined;
  readonly mounts?: readonly MountInit[] | undefined;
  readonly devices?: readonly DeviceSpecInit[] | undefined;
  readonly annotations?: readonly EntryInit[] | undefined;
  readonly cdiDevices?: readonly CDIDeviceInit[] | undefined;
}
export const ContainerAllocateResponse = {
  encode(m: ContainerAllocateResponseInit, w: Writer = Writer.create()): Writer {
    if (m.envs) for (const x of m.envs) Entry.encode(x, w.uint32(10).fork()).ldelim();
    if (m.mounts) for (const x of m.mounts) Mount.encode(x, w.uint32(18).fork()).ldelim();
    if (m.devices) for (const x of m.devices) DeviceSpec.encode(x, w.uint32(26).fork()).ldelim();
    if (m.annotations) for (const x of m.annotations) Entry.encode(x, w.uint32(34).fork()).ldelim();
    if (m.cdiDevices) for (const x of m.cdiDevices) CDIDevice.encode(x, w.uint32(42).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerAllocateResponse {
    const m: ContainerAllocateResponse = { envs: [], mounts: [], devices: [], annotations: [], cdiDevices: [] };
    const envs: Entry[] = [];
    const mounts: Mount[] = [];
    const devices: DeviceSpec[] = [];
    const annotations: Entry[] = [];
    const cdiDevices: CDIDevice[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          envs.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 18:
          mounts.push(Mount.decode(r, r.uint32() + r.pos));
          break;
        case 26:
          devices.push(DeviceSpec.decode(r, r.uint32() + r.pos));
          break;
        case 34:
          annotations.push(Entry.decode(r, r.uint32() + r.pos));
          break;
        case 42:
          cdiDevices.push(CDIDevice.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerAllocateResponse runs past its end");
    m.envs = envs;
    m.mounts = mounts;
    m.devices = devices;
    m.annotations = annotations;
    m.cdiDevices = cdiDevices;
    return m;
  },
  bytes(m: ContainerAllocateResponseInit): Uint8Array {
    return ContainerAllocateResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerAllocateResponse {
    return ContainerAllocateResponse.decode(Reader.create(bytes));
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

export interface Mount {
  containerPath: string;
  hostPath: string;
  readOnly: boolean;
}
export interface MountInit {
  readonly containerPath?: string | undefined;
  readonly hostPath?: string | undefined;
  readonly readOnly?: boolean | undefined;
}
export const Mount = {
  encode(m: MountInit, w: Writer = Writer.create()): Writer {
    if (m.containerPath) w.uint32(10).string(m.containerPath);
    if (m.hostPath) w.uint32(18).string(m.hostPath);
    if (m.readOnly) w.uint32(24).bool(m.readOnly);
    return w;
  },
  decode(r: Reader, end: number = r.len): Mount {
    const m: Mount = { containerPath: "", hostPath: "", readOnly: false };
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
          m.readOnly = r.bool();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Mount runs past its end");
    return m;
  },
  bytes(m: MountInit): Uint8Array {
    return Mount.encode(m).finish();
  },
  from(bytes: Uint8Array): Mount {
    return Mount.decode(Reader.create(bytes));
  },
};

export interface DeviceSpec {
  containerPath: string;
  hostPath: string;
  permissions: string;
}
export interface DeviceSpecInit {
  readonly containerPath?: string | undefined;
  readonly hostPath?: string | undefined;
  readonly permissions?: string | undefined;
}
export const DeviceSpec = {
  encode(m: DeviceSpecInit, w: Writer = Writer.create()): Writer {
    if (m.containerPath) w.uint32(10).string(m.containerPath);
    if (m.hostPath) w.uint32(18).string(m.hostPath);
    if (m.permissions) w.uint32(26).string(m.permissions);
    return w;
  },
  decode(r: Reader, end: number = r.len): DeviceSpec {
    const m: DeviceSpec = { containerPath: "", hostPath: "", permissions: "" };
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
    if (r.pos !== end) throw new RangeError("DeviceSpec runs past its end");
    return m;
  },
  bytes(m: DeviceSpecInit): Uint8Array {
    return DeviceSpec.encode(m).finish();
  },
  from(bytes: Uint8Array): DeviceSpec {
    return DeviceSpec.decode(Reader.create(bytes));
  },
};

export const RegistrationService = {
  register: { path: "/v1beta1.Registration/Register", request: RegisterRequest, response: Empty, requestStream: false, responseStream: false },
} as const;

export const DevicePluginService = {
  getDevicePluginOptions: { path: "/v1beta1.DevicePlugin/GetDevicePluginOptions", request: Empty, response: DevicePluginOptions, requestStream: false, responseStream: false },
  listAndWatch: { path: "/v1beta1.DevicePlugin/ListAndWatch", request: Empty, response: ListAndWatchResponse, requestStream: false, responseStream: true },
  getPreferredAllocation: { path: "/v1beta1.DevicePlugin/GetPreferredAllocation", request: PreferredAllocationRequest, response: PreferredAllocationResponse, requestStream: false, responseStream: false },
  allocate: { path: "/v1beta1.DevicePlugin/Allocate", request: AllocateRequest, response: AllocateResponse, requestStream: false, responseStream: false },
  preStartContainer: { path: "/v1beta1.DevicePlugin/PreStartContainer", request: PreStartContainerRequest, response: PreStartContainerResponse, requestStream: false, responseStream: false },
} as const;
