import {
  createCipheriv,
  createDecipheriv,
  createPublicKey,
  diffieHellman,
  generateKeyPairSync,
  hkdfSync,
  type KeyObject,
} from "node:crypto";

// During a key rotation, new private keys travel to the masters through the store. They are encrypted for each master
// with X25519, HKDF and AES-GCM, like libsodium's sealed boxes.

/** An encrypted string that only the holder of one X25519 key can read. All fields are base64. */
export interface Sealed {
  /** The recipient's public key. */
  readonly to: string;
  /** The sender's single-use public key. */
  readonly from: string;
  /** The ciphertext. */
  readonly text: string;
  readonly tag: string;
}

const CIPHER = "aes-256-gcm";
const KEY_BYTES = 32;
const TAG_OPTIONS = { authTagLength: 16 } as const;
/** A constant nonce is safe, because each sender's key encrypts only one message. */
const NONCE = Buffer.alloc(12);

const encodePublicKey = (key: KeyObject): string => key.export({ type: "spki", format: "der" }).toString("base64");
function deriveKey(privateKey: KeyObject, peerPublicKey: string, { to, from }: Pick<Sealed, "to" | "from">): Buffer {
  const publicKey = createPublicKey({ key: Buffer.from(peerPublicKey, "base64"), type: "spki", format: "der" });
  return Buffer.from(hkdfSync("sha256", diffieHellman({ privateKey, publicKey }), to + from, "trimast rotation", KEY_BYTES));
}

/** Encrypts `plaintext` for the recipient whose public key is `to`. */
export function seal(plaintext: string, to: string): Sealed {
  const { publicKey, privateKey } = generateKeyPairSync("x25519");
  const from = encodePublicKey(publicKey);
  const cipher = createCipheriv(CIPHER, deriveKey(privateKey, to, { to, from }), NONCE, TAG_OPTIONS);
  const text = Buffer.concat([cipher.update(plaintext, "utf8"), cipher.final()]).toString("base64");
  return { to, from, text, tag: cipher.getAuthTag().toString("base64") };
}

/**
 * A temporary key pair that opens the messages sealed for it. Its private key exists only in memory, so no copy of the
 * store's data, such as its history or a backup, reveals them.
 */
export class Recipient {
  readonly #pair = generateKeyPairSync("x25519");
  readonly publicKey = encodePublicKey(this.#pair.publicKey);

  /** Returns undefined if the message was sealed for another recipient. Throws if it was altered. */
  open(sealed: Sealed): string | undefined {
    if (sealed.to !== this.publicKey) return undefined;
    const decipher = createDecipheriv(CIPHER, deriveKey(this.#pair.privateKey, sealed.from, sealed), NONCE, TAG_OPTIONS);
    decipher.setAuthTag(Buffer.from(sealed.tag, "base64"));
    return Buffer.concat([decipher.update(sealed.text, "base64"), decipher.final()]).toString("utf8");
  }
}
