import type { X509Certificate } from "node:crypto";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { keyPemOf, makeCa, newKeyPair, privateKeyPems, publicKeyHash, readBundle, writeBundle } from "../../lib/pki/index.ts";
import { pkiDirectory, replaceFile, STORE_AUTHORITY } from "../directory/index.ts";
import { withPkiLock } from "./pki.ts";
import { AUTHORITY, readText } from "./pki-files.ts";

/**
 * Lists the keys that all control-plane hosts share, and maps each key's file name to its CA's common name. `ca` is the Kubernetes CA,
 * and `STORE_AUTHORITY` is "etcd-ca". `sa` is the service account signing key, which has no certificate.
 */
const COMMON_NAMES = {
  sa: undefined,
  ca: AUTHORITY.commonName,
  "front-proxy-ca": "front-proxy-ca",
  [STORE_AUTHORITY]: STORE_AUTHORITY,
} as const;
export type KeyRingName = keyof typeof COMMON_NAMES;

export interface RingKey {
  readonly keyPem: string;
  /** Only the key of a CA has a certificate. */
  readonly certPem?: string;
}

/**
 * Manages the files of a CA or of the service account signing key during a key rotation. The key file and the
 * certificate file may each hold several entries: the first key signs, and all are trusted. So the files alone show the
 * rotation's progress, and a join or a backup that copies them copies the progress too. Each change is idempotent, and
 * writes the two files in an order that leaves a usable pair after a crash. A key's ID is its `publicKeyHash`.
 */
export class KeyRing {
  readonly name: KeyRingName;
  readonly keyFile: string;
  readonly #directory: string;
  readonly #certFile: string | undefined;

  constructor(dataDir: string, name: KeyRingName) {
    this.name = name;
    this.#directory = pkiDirectory(dataDir);
    this.keyFile = join(this.#directory, `${name}.key`);
    this.#certFile = COMMON_NAMES[name] === undefined ? undefined : join(this.#directory, `${name}.crt`);
  }

  get exists(): boolean {
    return existsSync(this.#certFile ?? this.keyFile);
  }
  /** False if the CA's key is kept on another machine. */
  get canSign(): boolean {
    return this.#keys().length > 0;
  }
  certificates(): readonly X509Certificate[] {
    return readBundle((this.#certFile && readText(this.#certFile)) ?? "");
  }
  /** Returns the key with this ID. For a CA, returns undefined unless its certificate is present too. */
  find(id: string): RingKey | undefined {
    const keyPem = this.#keys().find((pem) => publicKeyHash(pem) === id);
    if (keyPem === undefined) return undefined;
    if (this.#certFile === undefined) return { keyPem };
    const certificate = this.certificates().find((cert) => publicKeyHash(cert) === id);
    return certificate && { keyPem, certPem: certificate.toString() };
  }

  /**
   * Generates a new key without storing it; pass it to `trust` for that. A CA also gets a new common name, because some clients look up
   * an issuer by its name alone.
   */
  generate(): RingKey {
    const commonName = COMMON_NAMES[this.name];
    if (commonName === undefined) return { keyPem: keyPemOf(newKeyPair()) };
    return makeCa({ commonName: `${commonName}@${Math.floor(Date.now() / 1_000)}` });
  }
  /** Adds a key and its certificate at the end, so that they are trusted but do not sign yet. */
  trust({ keyPem, certPem = "" }: RingKey): void {
    const id = publicKeyHash(keyPem);
    withPkiLock(this.#directory, () => {
      this.#writeKeys((keys) => (keys.some(hasId(id)) ? keys : [...keys, keyPem]));
      this.#writeCertificates((certs) => (certs.some(hasId(id)) ? certs : [...certs, ...readBundle(certPem)]));
    });
  }
  /** Makes a trusted key the signing key. */
  signWith(id: string): void {
    withPkiLock(this.#directory, () => {
      this.#writeKeys((keys) => moveToFront(keys, id));
      this.#writeCertificates((certs) => moveToFront(certs, id));
    });
  }
  /** Removes all keys and certificates except `id`. Call this only after `signWith`. */
  dropOthers(id: string): void {
    withPkiLock(this.#directory, () => {
      this.#writeCertificates((certs) => certs.filter(hasId(id)));
      this.#writeKeys((keys) => keys.filter(hasId(id)));
    });
  }
  /** Installs a renewed certificate for the same key. */
  replaceCertificate(renewed: X509Certificate): void {
    const hasSameKey = hasId(publicKeyHash(renewed));
    withPkiLock(this.#directory, () => this.#writeCertificates((certs) => certs.map((cert) => (hasSameKey(cert) ? renewed : cert))));
  }

  #keys(): readonly string[] {
    return privateKeyPems(readText(this.keyFile) ?? "");
  }
  #writeKeys(change: (keys: readonly string[]) => readonly string[]): void {
    const before = this.#keys();
    writeIfChanged(this.keyFile, before.join(""), change(before).join(""));
  }
  #writeCertificates(change: (certs: readonly X509Certificate[]) => readonly X509Certificate[]): void {
    const before = this.certificates();
    if (this.#certFile !== undefined) writeIfChanged(this.#certFile, writeBundle(before), writeBundle(change(before)));
  }
}

const hasId =
  (id: string) =>
  (entry: string | X509Certificate): boolean =>
    publicKeyHash(entry) === id;
const moveToFront = <T extends string | X509Certificate>(entries: readonly T[], id: string): readonly T[] => [
  ...entries.filter(hasId(id)),
  ...entries.filter((entry) => !hasId(id)(entry)),
];
function writeIfChanged(file: string, before: string, after: string): void {
  if (after === before) return;
  if (after === "") throw new Error(`${file} does not contain the new key, and would become empty`);
  replaceFile(file, after);
}
