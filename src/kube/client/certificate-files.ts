import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { CERTIFICATE_FILES_MS } from "./limits.ts";
import type { CredentialSource, ProgramCredentials } from "./program-credentials.ts";

interface Pair {
  readonly cert: string;
  readonly key: string;
}
export interface CertificateFiles {
  readonly certFile: string;
  readonly keyFile: string;
  /** What was in them a moment ago. */
  readonly pair: Pair;
  readonly token: (() => string) | undefined;
}

/** A certificate in files that others renew. They are read again now and then, and after a refusal. */
export class FiledCertificate implements CredentialSource {
  readonly #files: CertificateFiles;
  #pair: Pair;
  #untilMs = performance.now() + CERTIFICATE_FILES_MS;
  constructor(files: CertificateFiles) {
    this.#files = files;
    this.#pair = files.pair;
  }
  async current(): Promise<ProgramCredentials> {
    if (performance.now() >= this.#untilMs) this.#look();
    const token = this.#files.token?.();
    return { ...this.#pair, ...(token === undefined ? {} : { token }) };
  }
  refused(): void {
    this.#untilMs = 0;
  }
  /** One file is written after the other: until they belong together, the next request looks again. */
  #look(): void {
    const pair = this.#read();
    if (pair === undefined) return;
    this.#pair = pair;
    this.#untilMs = performance.now() + CERTIFICATE_FILES_MS;
  }
  #read(): Pair | undefined {
    try {
      const [cert, key] = [readFileSync(this.#files.certFile, "utf8"), readFileSync(this.#files.keyFile, "utf8")];
      return new X509Certificate(cert).checkPrivateKey(createPrivateKey(key)) ? { cert, key } : undefined;
    } catch {
      return undefined;
    }
  }
}
