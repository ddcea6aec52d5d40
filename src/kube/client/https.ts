import { credentialedTransport } from "./credentialed.ts";
import { FailoverTransport } from "./failover.ts";
import type { HttpsOptions } from "./https-options.ts";
import type { CredentialSource, ProgramCredentials } from "./program-credentials.ts";
import type { Transport } from "./transport.ts";

export type { HttpsOptions } from "./https-options.ts";

/**
 * Creates a network transport to an apiserver. It uses HTTP/2 if the server supports it, as every apiserver does, and HTTP/1.1 otherwise.
 * The certificate, and with it the CA bundle, may be renewed in `options`. Requests then use new connections, because the server checks
 * the certificate that a connection began with.
 */
export function httpsTransport(options: HttpsOptions): Transport {
  const { credentials, ...others } = options;
  if (credentials === undefined && options.cert === undefined) return transportTo(options);
  return credentialedTransport(others, credentials ?? new GivenCertificate(options), transportTo, () => options.ca);
}

const transportTo = (options: HttpsOptions): Transport => new FailoverTransport(options);

class GivenCertificate implements CredentialSource {
  readonly #options: HttpsOptions;
  constructor(options: HttpsOptions) {
    this.#options = options;
  }
  async current(): Promise<ProgramCredentials> {
    const { cert, key } = this.#options;
    const token = this.#options.token?.();
    return { ...(cert && key ? { cert, key } : {}), ...(token === undefined ? {} : { token }) };
  }
  refused(): void {}
}
