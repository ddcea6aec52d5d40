// Made by scripts/generate-codecs.ts from proto/kms/kms.proto. Do not edit.
import type { Bytes } from "../../base/index.ts";
import { EMPTY, Reader, Writer } from "../protobuf.ts";

export interface Annotation {
  key: string;
  value: Bytes;
}
export interface AnnotationInit {
  readonly key?: string | undefined;
  readonly value?: Bytes | undefined;
}
export const Annotation = {
  encode(m: AnnotationInit, w: Writer = Writer.create()): Writer {
    if (m.key) w.uint32(10).string(m.key);
    if (m.value?.length) w.uint32(18).bytes(m.value);
    return w;
  },
  decode(r: Reader, end: number = r.len): Annotation {
    const m: Annotation = { key: "", value: EMPTY };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.key = r.string();
          break;
        case 18:
          m.value = r.bytes();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("Annotation runs past its end");
    return m;
  },
  bytes(m: AnnotationInit): Uint8Array {
    return Annotation.encode(m).finish();
  },
  from(bytes: Uint8Array): Annotation {
    return Annotation.decode(Reader.create(bytes));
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
  version: string;
  healthz: string;
  keyId: string;
}
export interface StatusResponseInit {
  readonly version?: string | undefined;
  readonly healthz?: string | undefined;
  readonly keyId?: string | undefined;
}
export const StatusResponse = {
  encode(m: StatusResponseInit, w: Writer = Writer.create()): Writer {
    if (m.version) w.uint32(10).string(m.version);
    if (m.healthz) w.uint32(18).string(m.healthz);
    if (m.keyId) w.uint32(26).string(m.keyId);
    return w;
  },
  decode(r: Reader, end: number = r.len): StatusResponse {
    const m: StatusResponse = { version: "", healthz: "", keyId: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.version = r.string();
          break;
        case 18:
          m.healthz = r.string();
          break;
        case 26:
          m.keyId = r.string();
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

export interface DecryptRequest {
  ciphertext: Bytes;
  uid: string;
  keyId: string;
  annotations: readonly Annotation[];
}
export interface DecryptRequestInit {
  readonly ciphertext?: Bytes | undefined;
  readonly uid?: string | undefined;
  readonly keyId?: string | undefined;
  readonly annotations?: readonly AnnotationInit[] | undefined;
}
export const DecryptRequest = {
  encode(m: DecryptRequestInit, w: Writer = Writer.create()): Writer {
    if (m.ciphertext?.length) w.uint32(10).bytes(m.ciphertext);
    if (m.uid) w.uint32(18).string(m.uid);
    if (m.keyId) w.uint32(26).string(m.keyId);
    if (m.annotations) for (const x of m.annotations) Annotation.encode(x, w.uint32(34).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): DecryptRequest {
    const m: DecryptRequest = { ciphertext: EMPTY, uid: "", keyId: "", annotations: [] };
    const annotations: Annotation[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.ciphertext = r.bytes();
          break;
        case 18:
          m.uid = r.string();
          break;
        case 26:
          m.keyId = r.string();
          break;
        case 34:
          annotations.push(Annotation.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("DecryptRequest runs past its end");
    m.annotations = annotations;
    return m;
  },
  bytes(m: DecryptRequestInit): Uint8Array {
    return DecryptRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): DecryptRequest {
    return DecryptRequest.decode(Reader.create(bytes));
  },
};

export interface DecryptResponse {
  plaintext: Bytes;
}
export interface DecryptResponseInit {
  readonly plaintext?: Bytes | undefined;
}
export const DecryptResponse = {
  encode(m: DecryptResponseInit, w: Writer = Writer.create()): Writer {
    if (m.plaintext?.length) w.uint32(10).bytes(m.plaintext);
    return w;
  },
  decode(r: Reader, end: number = r.len): DecryptResponse {
    const m: DecryptResponse = { plaintext: EMPTY };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.plaintext = r.bytes();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("DecryptResponse runs past its end");
    return m;
  },
  bytes(m: DecryptResponseInit): Uint8Array {
    return DecryptResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): DecryptResponse {
    return DecryptResponse.decode(Reader.create(bytes));
  },
};

export interface EncryptRequest {
  plaintext: Bytes;
  uid: string;
}
export interface EncryptRequestInit {
  readonly plaintext?: Bytes | undefined;
  readonly uid?: string | undefined;
}
export const EncryptRequest = {
  encode(m: EncryptRequestInit, w: Writer = Writer.create()): Writer {
    if (m.plaintext?.length) w.uint32(10).bytes(m.plaintext);
    if (m.uid) w.uint32(18).string(m.uid);
    return w;
  },
  decode(r: Reader, end: number = r.len): EncryptRequest {
    const m: EncryptRequest = { plaintext: EMPTY, uid: "" };
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.plaintext = r.bytes();
          break;
        case 18:
          m.uid = r.string();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("EncryptRequest runs past its end");
    return m;
  },
  bytes(m: EncryptRequestInit): Uint8Array {
    return EncryptRequest.encode(m).finish();
  },
  from(bytes: Uint8Array): EncryptRequest {
    return EncryptRequest.decode(Reader.create(bytes));
  },
};

export interface EncryptResponse {
  ciphertext: Bytes;
  keyId: string;
  annotations: readonly Annotation[];
}
export interface EncryptResponseInit {
  readonly ciphertext?: Bytes | undefined;
  readonly keyId?: string | undefined;
  readonly annotations?: readonly AnnotationInit[] | undefined;
}
export const EncryptResponse = {
  encode(m: EncryptResponseInit, w: Writer = Writer.create()): Writer {
    if (m.ciphertext?.length) w.uint32(10).bytes(m.ciphertext);
    if (m.keyId) w.uint32(18).string(m.keyId);
    if (m.annotations) for (const x of m.annotations) Annotation.encode(x, w.uint32(26).fork()).ldelim();
    return w;
  },
  decode(r: Reader, end: number = r.len): EncryptResponse {
    const m: EncryptResponse = { ciphertext: EMPTY, keyId: "", annotations: [] };
    const annotations: Annotation[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.ciphertext = r.bytes();
          break;
        case 18:
          m.keyId = r.string();
          break;
        case 26:
          annotations.push(Annotation.decode(r, r.uint32() + r.pos));
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("EncryptResponse runs past its end");
    m.annotations = annotations;
    return m;
  },
  bytes(m: EncryptResponseInit): Uint8Array {
    return EncryptResponse.encode(m).finish();
  },
  from(bytes: Uint8Array): EncryptResponse {
    return EncryptResponse.decode(Reader.create(bytes));
  },
};

export interface EncryptedObject {
  encryptedData: Bytes;
  keyId: string;
  encryptedDEKSource: Bytes;
  annotations: readonly Annotation[];
  encryptedDEKSourceType: number;
}
export interface EncryptedObjectInit {
  readonly encryptedData?: Bytes | undefined;
  readonly keyId?: string | undefined;
  readonly encryptedDEKSource?: Bytes | undefined;
  readonly annotations?: readonly AnnotationInit[] | undefined;
  readonly encryptedDEKSourceType?: number | undefined;
}
export const EncryptedObject = {
  encode(m: EncryptedObjectInit, w: Writer = Writer.create()): Writer {
    if (m.encryptedData?.length) w.uint32(10).bytes(m.encryptedData);
    if (m.keyId) w.uint32(18).string(m.keyId);
    if (m.encryptedDEKSource?.length) w.uint32(26).bytes(m.encryptedDEKSource);
    if (m.annotations) for (const x of m.annotations) Annotation.encode(x, w.uint32(34).fork()).ldelim();
    if (m.encryptedDEKSourceType) w.uint32(40).int32(m.encryptedDEKSourceType);
    return w;
  },
  decode(r: Reader, end: number = r.len): EncryptedObject {
    const m: EncryptedObject = { encryptedData: EMPTY, keyId: "", encryptedDEKSource: EMPTY, annotations: [], encryptedDEKSourceType: 0 };
    const annotations: Annotation[] = [];
    while (r.pos < end) {
      const tag = r.uint32();
      switch (tag) {
        case 10:
          m.encryptedData = r.bytes();
          break;
        case 18:
          m.keyId = r.string();
          break;
        case 26:
          m.encryptedDEKSource = r.bytes();
          break;
        case 34:
          annotations.push(Annotation.decode(r, r.uint32() + r.pos));
          break;
        case 40:
          m.encryptedDEKSourceType = r.int32();
          break;
        default:
          r.skipType(tag & 7);
      }
    }
    if (r.pos !== end) throw new RangeError("EncryptedObject runs past its end");
    m.annotations = annotations;
    return m;
  },
  bytes(m: EncryptedObjectInit): Uint8Array {
    return EncryptedObject.encode(m).finish();
  },
  from(bytes: Uint8Array): EncryptedObject {
    return EncryptedObject.decode(Reader.create(bytes));
  },
};

export const KeyManagementServiceService = {
  status: { path: "/v2.KeyManagementService/Status", request: StatusRequest, response: StatusResponse, requestStream: false, responseStream: false },
  decrypt: { path: "/v2.KeyManagementService/Decrypt", request: DecryptRequest, response: DecryptResponse, requestStream: false, responseStream: false },
  encrypt: { path: "/v2.KeyManagementService/Encrypt", request: EncryptRequest, response: EncryptResponse, requestStream: false, responseStream: false },
} as const;
