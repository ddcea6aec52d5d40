// Made by scripts/generate-codecs.ts from proto/csi/registration.proto. Do not edit.
import { Reader, Writer } from "../protobuf.ts";

export interface InfoRequest {
}
export interface InfoRequestInit {
}
export const InfoRequest = {
  encode(_m: InfoRequestInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): InfoRequest {
    const m: InfoRequest = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("InfoRequest runs past its end");
    return m;
  },
  bytes(m: InfoRequestInit): Uint8Array {
    return InfoRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): InfoRequest {
    return InfoRequest.decode(Reader.create(bytes));
  },
};

export interface PluginInfo {
  type: string;
  name: string;
  endpoint: string;
  supportedVersions: readonly string[];
}
export interface PluginInfoInit {
  readonly type?: string | undefined;
  readonly name?: string | undefined;
  readonly endpoint?: string | undefined;
  readonly supportedVersions?: readonly string[] | undefined;
}
export const PluginInfo = {
  encode(m: PluginInfoInit, w: Writer = Writer.create()): Writer {
    if (m.type) w.uint32(10).string(m.type);
    if (m.name) w.uint32(18).string(m.name);
    if (m.endpoint) w.uint32(26).string(m.endpoint);
    if (m.supportedVersions) for (const x of m.supportedVersions) w.uint32(34).string(x);
    return w;
  },
  decode(r: Reader, end: number = r.len): PluginInfo {
    const m: PluginInfo = { type: "", name: "", endpoint: "", supportedVersions: [] };
    const supportedVersions: string[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.type = r.string();
          break;
        case 18:
          m.name = r.string();
          break;
        case 26:
          m.endpoint = r.string();
          break;
        case 34:
          supportedVersions.push(r.string());
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("PluginInfo runs past its end");
    m.supportedVersions = supportedVersions;
    return m;
  },
  bytes(m: PluginInfoInit): Uint8Array {
    return PluginInfo.encode(m).finish();
  },
  from(bytes: Uint8Array): PluginInfo {
    return PluginInfo.decode(Reader.create(bytes));
  },
};

export interface RegistrationStatus {
  pluginRegistered: boolean;
  error: string;
}
export interface RegistrationStatusInit {
  readonly pluginRegistered?: boolean | undefined;
  readonly error?: string | undefined;
}
export const RegistrationStatus = {
  encode(m: RegistrationStatusInit, w: Writer = Writer.create()): Writer {
    if (m.pluginRegistered) w.uint32(8).bool(m.pluginRegistered);
    if (m.error) w.uint32(18).string(m.error);
    return w;
  },
  decode(r: Reader, end: number = r.len): RegistrationStatus {
    const m: RegistrationStatus = { pluginRegistered: false, error: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 8:
          m.pluginRegistered = r.bool();
          break;
        case 18:
          m.error = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RegistrationStatus runs past its end");
    return m;
  },
  bytes(m: RegistrationStatusInit): Uint8Array {
    return RegistrationStatus.encode(m).finish();
  },
  from(bytes: Uint8Array): RegistrationStatus {
    return RegistrationStatus.decode(Reader.create(bytes));
  },
};

export interface RegistrationStatusResponse {
}
export interface RegistrationStatusResponseInit {
}
export const RegistrationStatusResponse = {
  encode(_m: RegistrationStatusResponseInit, w: Writer = Writer.create()): Writer {
    return w;
  },
  decode(r: Reader, end: number = r.len): RegistrationStatusResponse {
    const m: RegistrationStatusResponse = {  };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("RegistrationStatusResponse runs past its end");
    return m;
  },
  bytes(m: RegistrationStatusResponseInit): Uint8Array {
    return RegistrationStatusResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): RegistrationStatusResponse {
    return RegistrationStatusResponse.decode(Reader.create(bytes));
  },
};

export const RegistrationService = {
  getInfo: { path: "/pluginregistration.Registration/GetInfo", request: InfoRequest, response: PluginInfo, requestStream: false, responseStream: false },
  notifyRegistrationStatus: { path: "/pluginregistration.Registration/NotifyRegistrationStatus", request: RegistrationStatus, response: RegistrationStatusResponse, requestStream: false, responseStream: false },
} as const;
