// Made by scripts/generate-codecs.ts from proto/devices/pod-resources.proto. Do not edit.
import { Reader, readSigned, Writer, writeCounter } from "../protobuf.ts";

export interface ListPodResourcesRequest {
}
export interface ListPodResourcesRequestInit {
}
export const ListPodResourcesRequest = {
  encode(_m: ListPodResourcesRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): ListPodResourcesRequest {
    const m: ListPodResourcesRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ListPodResourcesRequest runs past its end");
    return m;
  },
  bytes(m: ListPodResourcesRequestInit): Uint8Array {
    return ListPodResourcesRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): ListPodResourcesRequest {
    return ListPodResourcesRequest.decode(Reader.create(bytes));
  },
};

export interface ListPodResourcesResponse {
  podResources: readonly PodResources[];
}
export interface ListPodResourcesResponseInit {
  readonly podResources?: readonly PodResourcesInit[] | undefined;
}
export const ListPodResourcesResponse = {
  encode(m: ListPodResourcesResponseInit, w: Writer = Writer.create()): Writer {
    if (m.podResources) for (const x of m.podResources) PodResources.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ListPodResourcesResponse {
    const m: ListPodResourcesResponse = { podResources: [] };
    const podResources: PodResources[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          podResources.push(PodResources.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ListPodResourcesResponse runs past its end");
    m.podResources = podResources;
    return m;
  },
  bytes(m: ListPodResourcesResponseInit): Uint8Array {
    return ListPodResourcesResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): ListPodResourcesResponse {
    return ListPodResourcesResponse.decode(Reader.create(bytes));
  },
};

export interface AllocatableResourcesRequest {
}
export interface AllocatableResourcesRequestInit {
}
export const AllocatableResourcesRequest = {
  encode(_m: AllocatableResourcesRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): AllocatableResourcesRequest {
    const m: AllocatableResourcesRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("AllocatableResourcesRequest runs past its end");
    return m;
  },
  bytes(m: AllocatableResourcesRequestInit): Uint8Array {
    return AllocatableResourcesRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): AllocatableResourcesRequest {
    return AllocatableResourcesRequest.decode(Reader.create(bytes));
  },
};

export interface AllocatableResourcesResponse {
  devices: readonly ContainerDevices[];
}
export interface AllocatableResourcesResponseInit {
  readonly devices?: readonly ContainerDevicesInit[] | undefined;
}
export const AllocatableResourcesResponse = {
  encode(m: AllocatableResourcesResponseInit, w: Writer = Writer.create()): Writer {
    if (m.devices) for (const x of m.devices) ContainerDevices.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): AllocatableResourcesResponse {
    const m: AllocatableResourcesResponse = { devices: [] };
    const devices: ContainerDevices[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          devices.push(ContainerDevices.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("AllocatableResourcesResponse runs past its end");
    m.devices = devices;
    return m;
  },
  bytes(m: AllocatableResourcesResponseInit): Uint8Array {
    return AllocatableResourcesResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): AllocatableResourcesResponse {
    return AllocatableResourcesResponse.decode(Reader.create(bytes));
  },
};

export interface GetPodResourcesRequest {
  podName: string;
  podNamespace: string;
}
export interface GetPodResourcesRequestInit {
  readonly podName?: string | undefined;
  readonly podNamespace?: string | undefined;
}
export const GetPodResourcesRequest = {
  encode(m: GetPodResourcesRequestInit, w: Writer = Writer.create()): Writer {
    if (m.podName) w.uint32(10).string(m.podName);
    if (m.podNamespace) w.uint32(18).string(m.podNamespace);
    return w;
  },
  decode(r: Reader, end: number = r.len): GetPodResourcesRequest {
    const m: GetPodResourcesRequest = { podName: "", podNamespace: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.podName = r.string();
          break;
        case 18:
          m.podNamespace = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("GetPodResourcesRequest runs past its end");
    return m;
  },
  bytes(m: GetPodResourcesRequestInit): Uint8Array {
    return GetPodResourcesRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): GetPodResourcesRequest {
    return GetPodResourcesRequest.decode(Reader.create(bytes));
  },
};

export interface GetPodResourcesResponse {
  podResources: PodResources | undefined;
}
export interface GetPodResourcesResponseInit {
  readonly podResources?: PodResourcesInit | undefined;
}
export const GetPodResourcesResponse = {
  encode(m: GetPodResourcesResponseInit, w: Writer = Writer.create()): Writer {
    if (m.podResources !== undefined) PodResources.encode(m.podResources, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): GetPodResourcesResponse {
    const m: GetPodResourcesResponse = { podResources: undefined };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.podResources = PodResources.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("GetPodResourcesResponse runs past its end");
    return m;
  },
  bytes(m: GetPodResourcesResponseInit): Uint8Array {
    return GetPodResourcesResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): GetPodResourcesResponse {
    return GetPodResourcesResponse.decode(Reader.create(bytes));
  },
};

export interface PodResources {
  name: string;
  namespace: string;
  containers: readonly ContainerResources[];
}
export interface PodResourcesInit {
  readonly name?: string | undefined;
  readonly namespace?: string | undefined;
  readonly containers?: readonly ContainerResourcesInit[] | undefined;
}
export const PodResources = {
  encode(m: PodResourcesInit, w: Writer = Writer.create()): Writer {
    if (m.name) w.uint32(10).string(m.name);
    if (m.namespace) w.uint32(18).string(m.namespace);
    if (m.containers) for (const x of m.containers) ContainerResources.encode(x, w.uint32(26).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): PodResources {
    const m: PodResources = { name: "", namespace: "", containers: [] };
    const containers: ContainerResources[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.name = r.string();
          break;
        case 18:
          m.namespace = r.string();
          break;
        case 26:
          containers.push(ContainerResources.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PodResources runs past its end");
    m.containers = containers;
    return m;
  },
  bytes(m: PodResourcesInit): Uint8Array {
    return PodResources.encode(m).finish();
  },
  from(bytes: Uint8Array): PodResources {
    return PodResources.decode(Reader.create(bytes));
  },
};

export interface ContainerResources {
  name: string;
  devices: readonly ContainerDevices[];
}
export interface ContainerResourcesInit {
  readonly name?: string | undefined;
  readonly devices?: readonly ContainerDevicesInit[] | undefined;
}
export const ContainerResources = {
  encode(m: ContainerResourcesInit, w: Writer = Writer.create()): Writer {
    if (m.name) w.uint32(10).string(m.name);
    if (m.devices) for (const x of m.devices) ContainerDevices.encode(x, w.uint32(18).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerResources {
    const m: ContainerResources = { name: "", devices: [] };
    const devices: ContainerDevices[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.name = r.string();
          break;
        case 18:
          devices.push(ContainerDevices.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerResources runs past its end");
    m.devices = devices;
    return m;
  },
  bytes(m: ContainerResourcesInit): Uint8Array {
    return ContainerResources.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerResources {
    return ContainerResources.decode(Reader.create(bytes));
  },
};

export interface ContainerDevices {
  resourceName: string;
  deviceIds: readonly string[];
  topology: DeviceTopology | undefined;
}
export interface ContainerDevicesInit {
  readonly resourceName?: string | undefined;
  readonly deviceIds?: readonly string[] | undefined;
  readonly topology?: DeviceTopologyInit | undefined;
}
export const ContainerDevices = {
  encode(m: ContainerDevicesInit, w: Writer = Writer.create()): Writer {
    if (m.resourceName) w.uint32(10).string(m.resourceName);
    if (m.deviceIds) for (const x of m.deviceIds) w.uint32(18).string(x);
    if (m.topology !== undefined) DeviceTopology.encode(m.topology, w.uint32(26).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): ContainerDevices {
    const m: ContainerDevices = { resourceName: "", deviceIds: [], topology: undefined };
    const deviceIds: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.resourceName = r.string();
          break;
        case 18:
          deviceIds.push(r.string());
          break;
        case 26:
          m.topology = DeviceTopology.decode(r, r.uint32() + r.pos);
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("ContainerDevices runs past its end");
    m.deviceIds = deviceIds;
    return m;
  },
  bytes(m: ContainerDevicesInit): Uint8Array {
    return ContainerDevices.encode(m).finish();
  },
  from(bytes: Uint8Array): ContainerDevices {
    return ContainerDevices.decode(Reader.create(bytes));
  },
};

export interface DeviceTopology {
  nodes: readonly DeviceNode[];
}
export interface DeviceTopologyInit {
  readonly nodes?: readonly DeviceNodeInit[] | undefined;
}
export const DeviceTopology = {
  encode(m: DeviceTopologyInit, w: Writer = Writer.create()): Writer {
    if (m.nodes) for (const x of m.nodes) DeviceNode.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): DeviceTopology {
    const m: DeviceTopology = { nodes: [] };
    const nodes: DeviceNode[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          nodes.push(DeviceNode.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("DeviceTopology runs past its end");
    m.nodes = nodes;
    return m;
  },
  bytes(m: DeviceTopologyInit): Uint8Array {
    return DeviceTopology.encode(m).finish();
  },
  from(bytes: Uint8Array): DeviceTopology {
    return DeviceTopology.decode(Reader.create(bytes));
  },
};

export interface DeviceNode {
  number: number;
}
export interface DeviceNodeInit {
  readonly number?: number | undefined;
}
export const DeviceNode = {
  encode(m: DeviceNodeInit, w: Writer = Writer.create()): Writer {
    if (m.number) writeCounter(w.uint32(8), m.number);
    return w;
  },
  decode(r: Reader, end: number = r.len): DeviceNode {
    const m: DeviceNode = { number: 0 };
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
    if (r.pos !== end) throw new RangeError("DeviceNode runs past its end");
    return m;
  },
  bytes(m: DeviceNodeInit): Uint8Array {
    return DeviceNode.encode(m).finish();
  },
  from(bytes: Uint8Array): DeviceNode {
    return DeviceNode.decode(Reader.create(bytes));
  },
};

export const PodResourcesListerService = {
  list: { path: "/v1.PodResourcesLister/List", request: ListPodResourcesRequest, response: ListPodResourcesResponse, requestStream: false, responseStream: false },
  getAllocatableResources: { path: "/v1.PodResourcesLister/GetAllocatableResources", request: AllocatableResourcesRequest, response: AllocatableResourcesResponse, requestStream: false, responseStream: false },
  get: { path: "/v1.PodResourcesLister/Get", request: GetPodResourcesRequest, response: GetPodResourcesResponse, requestStream: false, responseStream: false },
} as const;
