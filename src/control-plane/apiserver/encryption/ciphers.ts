import { createCipheriv, createDecipheriv, randomBytes } from "node:crypto";
import { xsalsa20poly1305 } from "@noble/ciphers/salsa.js";
import { asBuffer, type Bytes } from "../../../lib/base/index.ts";

/** Encrypts values with one key, in Kubernetes' formats. `at`: the value's key in the store. `decrypt` throws for what it cannot read. */
export interface Cipher {
  encrypt(value: Bytes, at: Bytes): Buffer;
  decrypt(data: Buffer, at: Bytes): Buffer;
}

const GCM_NONCE_BYTES = 12;
const TAG_BYTES = 16;
const CBC_BLOCK_BYTES = 16;
const BOX_NONCE_BYTES = 24;
const tooShort = (): Error => new Error("the stored value is too short");

/** Nonce, text, tag. The place is authenticated too: a value that was copied to another key cannot be read there. */
export function aesGcm(key: Bytes): Cipher {
  const name = `aes-${key.length * 8}-gcm` as "aes-256-gcm";
  return {
    encrypt: (value, at) => {
      const nonce = randomBytes(GCM_NONCE_BYTES);
      const cipher = createCipheriv(name, key, nonce).setAAD(at);
      return Buffer.concat([nonce, cipher.update(value), cipher.final(), cipher.getAuthTag()]);
    },
    decrypt: (data, at) => {
      if (data.length < GCM_NONCE_BYTES + TAG_BYTES) throw tooShort();
      const end = data.length - TAG_BYTES;
      const decipher = createDecipheriv(name, key, data.subarray(0, GCM_NONCE_BYTES), { authTagLength: TAG_BYTES })
        .setAAD(at)
        .setAuthTag(data.subarray(end));
      return whole(decipher.update(data.subarray(GCM_NONCE_BYTES, end)), decipher.final());
    },
  };
}

/** Vector, text with padding. Nothing is authenticated. */
export function aesCbc(key: Bytes): Cipher {
  const name = `aes-${key.length * 8}-cbc`;
  return {
    encrypt: (value) => {
      const vector = randomBytes(CBC_BLOCK_BYTES);
      const cipher = createCipheriv(name, key, vector);
      return Buffer.concat([vector, cipher.update(value), cipher.final()]);
    },
    decrypt: (data) => {
      if (data.length < 2 * CBC_BLOCK_BYTES) throw tooShort();
      const decipher = createDecipheriv(name, key, data.subarray(0, CBC_BLOCK_BYTES));
      return whole(decipher.update(data.subarray(CBC_BLOCK_BYTES)), decipher.final());
    },
  };
}

/** Nonce, tag, text: NaCl's secretbox. */
export function secretbox(key: Bytes): Cipher {
  return {
    encrypt: (value) => {
      const nonce = randomBytes(BOX_NONCE_BYTES);
      return Buffer.concat([nonce, xsalsa20poly1305(key, nonce).encrypt(value)]);
    },
    decrypt: (data) => {
      if (data.length < BOX_NONCE_BYTES + TAG_BYTES) throw tooShort();
      try {
        return asBuffer(xsalsa20poly1305(key, data.subarray(0, BOX_NONCE_BYTES)).decrypt(data.subarray(BOX_NONCE_BYTES)));
      } catch (cause) {
        throw new Error("the stored value was not encrypted with this key, or was changed", { cause });
      }
    },
  };
}

/** Without a copy in the usual case, in which the end is empty. */
const whole = (text: Buffer, end: Buffer): Buffer => (end.length === 0 ? text : Buffer.concat([text, end]));

/** The same bytes as a Buffer. */
export const bufferOf = (bytes: Bytes): Buffer => asBuffer(bytes);
