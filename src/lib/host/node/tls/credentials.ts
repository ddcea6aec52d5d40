import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { createSecureContext, type SecureContextOptions } from "node:tls";
import { type Bytes, tlsTrustOptions } from "../../../base/index.ts";
import { readBundle } from "../../../pki/index.ts";
import { type Log, opensslCiphers, type TlsFiles, type TlsSettings } from "../../index.ts";

/** Certificates as last read from the disk. */
export interface Loaded {
  readonly server: SecureContextOptions;
  readonly client: SecureContextOptions;
  readonly revoked: ReadonlySet<string>;
  /** Undefined without a CA file. */
  readonly authorities: readonly X509Certificate[] | undefined;
}

export interface CredentialOptions {
  readonly files: TlsFiles;
  readonly versions: Pick<TlsSettings, "minVersion" | "maxVersion" | "cipherSuites">;
  readonly log: Log;
  /** Serial numbers of a revocation list; undefined when the file is not a valid one. */
  readonly readRevoked: (file: Bytes) => ReadonlySet<string> | undefined;
}

/** A certificate, key or list that cannot be used. */
export class BrokenCertificate extends Error {
  override readonly name = "BrokenCertificate";
}

/**
 * One side's certificates. Call `current` before each handshake: it reads changed files again. If they are broken or only partly replaced,
 * the last good ones stay in use.
 */
export class Credentials {
  readonly files: TlsFiles;
  readonly #options: CredentialOptions;
  #seen: string;
  #loaded: Loaded;

  /** Throws BrokenCertificate: a server must not start without valid certificates. */
  constructor(options: CredentialOptions) {
    this.#options = options;
    this.files = options.files;
    this.#seen = this.#signature();
    this.#loaded = this.#load();
  }

  /**
   * Returns the same object until a file changes. The check costs one stat per file, about 10 us compared with a millisecond for a
   * handshake.
   */
  current(): Loaded {
    const now = this.#signature();
    if (now === this.#seen) return this.#loaded;
    this.#seen = now;
    const { log, files } = this.#options;
    try {
      this.#loaded = this.#load();
      log.info("certificates reloaded", { file: files.certFile });
    } catch (error) {
      log.warn("cannot load changed certificates: using the old ones", { why: String((error as Error).message) });
    }
    return this.#loaded;
  }

  #signature(): string {
    const { certFile, keyFile, clientCertFile, clientKeyFile, trustedCaFile, crlFile } = this.files;
    return [certFile, keyFile, clientCertFile, clientKeyFile, trustedCaFile, crlFile].map(stamp).join();
  }

  #load(): Loaded {
    const { files, versions, readRevoked } = this.#options;
    const ca = files.trustedCaFile === undefined ? undefined : read(files.trustedCaFile);
    const common: SecureContextOptions = {
      minVersion: versions.minVersion ?? "TLSv1.2",
      ...(versions.maxVersion === undefined ? {} : { maxVersion: versions.maxVersion }),
      ...(versions.cipherSuites === undefined || versions.cipherSuites.length === 0
        ? {}
        : { ciphers: opensslCiphers(versions.cipherSuites) }),
      ...tlsTrustOptions(ca),
    };
    const server = { ...common, cert: read(files.certFile), key: read(files.keyFile) };
    const client =
      files.clientCertFile === undefined || files.clientKeyFile === undefined
        ? server
        : { ...common, cert: read(files.clientCertFile), key: read(files.clientKeyFile) };
    tryOut(server, files.certFile, files.keyFile);
    if (client !== server) tryOut(client, files.clientCertFile, files.clientKeyFile);
    const revoked = files.crlFile === undefined ? new Set<string>() : readRevoked(read(files.crlFile));
    if (revoked === undefined) throw new BrokenCertificate(`${files.crlFile} is no certificate revocation list`);
    return { server, client, revoked, authorities: ca && readBundle(ca.toString()) };
  }
}

function stamp(file: string | undefined): string {
  if (file === undefined) return "";
  const at = statSync(file, { throwIfNoEntry: false });
  return at === undefined ? "absent" : `${at.ino}/${at.size}/${at.mtimeMs}`;
}
function read(file: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    throw new BrokenCertificate(`${file} cannot be read: ${(error as NodeJS.ErrnoException).code ?? String(error)}`, { cause: error });
  }
}
/** This follows from the security level of Node.js's OpenSSL, which applies to the certificate and to its CAs. */
const RSA_BITS_MIN = 2_048;
const SMALL_KEY_ERRORS: ReadonlySet<string | undefined> = new Set(["ERR_SSL_EE_KEY_TOO_SMALL", "ERR_SSL_CA_KEY_TOO_SMALL"]);

type Pair = SecureContextOptions & { readonly cert: Buffer; readonly key: Buffer };
function tryOut(options: Pair, certFile = "", keyFile = ""): void {
  let isPair: boolean;
  try {
    createSecureContext(options);
    isPair = new X509Certificate(options.cert).checkPrivateKey(createPrivateKey(options.key));
  } catch (error) {
    if (SMALL_KEY_ERRORS.has((error as NodeJS.ErrnoException).code))
      throw new BrokenCertificate(`a key of ${certFile} is too small: RSA keys need at least ${RSA_BITS_MIN} bits`, { cause: error });
    throw new BrokenCertificate(`${certFile} and ${keyFile} are no certificate and its key: ${(error as Error).message}`, { cause: error });
  }
  // OpenSSL compares keys of one type only, so a chain in the wrong order would be noticed by clients alone.
  if (!isPair) {
    throw new BrokenCertificate(
      `the first certificate in ${certFile} does not belong to ${keyFile}: put the server's own certificate first, and behind it those that signed it`,
    );
  }
}
