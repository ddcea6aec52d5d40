// Made by scripts/generate-codecs.ts from proto/dra/health.proto. Do not edit.
import { Reader, readSigned, Writer, writeCounter } from "../protobuf.ts";

export const HealthStatus = { UNKNOWN: 0, HEALTHY: 1, UNHEALTHY: 2 } as const;

export interface NodeWatchResourcesRequest {
}
export interface NodeWatchResourcesRequestInit {
}
export const NodeWatchResourcesRequest = {
  encode(_m: NodeWatchResourcesRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeWatchResourcesRequest {
    const m: NodeWatchResourcesRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeWatchResourcesRequest runs past its end");
    return m;
  },
  bytes(m: NodeWatchResourcesRequestInit): Uint8Array {
    return NodeWatchResourcesRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeWatchResourcesRequest {
    return NodeWatchResourcesRequest.decode(Reader.create(bytes));
  },
};

export interface DeviceIdentifier {
  poolName: string;
  deviceName: string;
}
export interface DeviceIdentifierInit {
  readonly poolName?: string | undefined;
  readonly deviceName?: string | undefined;
}
export const DeviceIdentifier = {
  encode(m: DeviceIdentifierInit, w: Writer = Writer.create()): Writer {
    if (m.poolName) w.uint32(10).string(m.poolName);
    if (m.deviceName) w.uint32(18).string(m.deviceName);
    return w;
  },
  decode(r: Reader, end: number = r.len): DeviceIdentifier {
    const m: DeviceIdentifier = { poolName: "", deviceName: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.poolName = r.string();
          break;
        case 18:
          m.deviceName = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("DeviceIdentifier runs past its end");
    return m;
  },
  bytes(m: DeviceIdentifierInit): Uint8Array {
    return DeviceIdentifier.encode(m).finish();
  },
  from(bytes: Uint8Array): DeviceIdentifier {
    return DeviceIdentifier.decode(Reader.create(bytes));
  },
};

export interface DeviceHealth {
  device: DeviceIdentifier | undefined;
  health: number;
  healthCheckTimeoutSeconds: number;
  message: string;
}
export interface DeviceHealthInit {
  readonly device?: DeviceIdentifierInit | undefined;
  readonly health?: number | undefined;
  readonly healthCheckTimeoutSeconds?: number | undefined;
  readonly message?: string | undefined;
}
export const DeviceHealth = {
  encode(m: DeviceHealthInit, w: Writer = Writer.create()): Writer {
    if (m.device !== undefined) DeviceIdentifier.encode(m.device, w.uint32(10).fork()).ldelim();
    if (m.health) w.uint32(16).int32(m.health);
    if (m.healthCheckTimeoutSeconds) writeCounter(w.uint32(32), m.healthCheckTimeoutSeconds);
    if (m.message) w.uint32(42).string(m.message);
    return w;
  },
  decode(r: Reader, end: number = r.len): DeviceHealth {
    const m: DeviceHealth = { device: undefined, health: 0, healthCheckTimeoutSeconds: 0, message: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.device = DeviceIdentifier.decode(r, r.uint32() + r.pos);
          break;
        case 16:
          m.health = r.int32();
          break;
        case 32:
          m.healthCheckTimeoutSeconds = readSigned(r);
          break;
        case 42:
          m.message = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("DeviceHealth runs past its end");
    return m;
  },
  bytes(m: DeviceHealthInit): Uint8Array {
    return DeviceHealth.encode(m).finish();
  },
  from(bytes: Uint8Array): DeviceHealth {
    return DeviceHealth.decode(Reader.create(bytes));
  },
};

export interface NodeWatchResourcesResponse {
  devices: readonly DeviceHealth[];
}
export interface NodeWatchResourcesResponseInit {
  readonly devices?: readonly DeviceHealthInit[] | undefined;
}
export const NodeWatchResourcesResponse = {
  encode(m: NodeWatchResourcesResponseInit, w: Writer = Writer.create()): Writer {
    if (m.devices) for (const x of m.devices) DeviceHealth.encode(x, w.uint32(10).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): NodeWatchResourcesResponse {
    const m: NodeWatchResourcesResponse = { devices: [] };
    const devices: DeviceHealth[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          devices.push(DeviceHealth.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("NodeWatchResourcesResponse runs past its end");
    m.devices = devices;
    return m;
  },
  bytes(m: NodeWatchResourcesResponseInit): Uint8Array {
    return NodeWatchResourcesResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): NodeWatchResourcesResponse {
    return NodeWatchResourcesResponse.decode(Reader.create(bytes));
  },
};

export const DRAResourceHealthService = {
  nodeWatchResources: { path: "/v1.DRAResourceHealth/NodeWatchResources", request: NodeWatchResourcesRequest, response: NodeWatchResourcesResponse, requestStream: false, responseStream: true },
} as const;
