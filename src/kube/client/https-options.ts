import { parseHostAndPort } from "../../lib/base/index.ts";
import { clientTrustOptions, serverNameOptions } from "../../lib/host/trust/index.ts";
import type { CredentialSource } from "./program-credentials.ts";
import type { ApiServers } from "./servers.ts";
import type { TransportRequest } from "./transport.ts";

export interface HttpsOptions {
  /** https://host:port; http for a test server. */
  readonly server: string;
  /** All addresses of the same API, including `server`. If absent, only `server` is used. */
  readonly servers?: ApiServers;
  /** PEM. */
  readonly ca?: string;
  readonly cert?: string;
  readonly key?: string;
  /** Asked before every request, so that a rotated one is used. */
  readonly token?: () => string | undefined;
  /** Credentials that a program returns, in place of `cert`, `key` and `token`. */
  readonly credentials?: CredentialSource;
  /** Sent with every request; a list is sent as several fields. */
  readonly headers?: Readonly<Record<string, string | readonly string[]>>;
  /** http or https URL of the proxy that connections go through. */
  readonly proxy?: string;
  readonly insecureSkipTlsVerify?: boolean;
  readonly tlsServerName?: string;
  /** Over HTTP/2 requests are spread over so many connections, and so over the masters behind one address. Default: 1. */
  readonly connections?: number;
}

export const tlsOf = (options: HttpsOptions) => ({
  // Without verification the machine's CAs are not used, and loading them would delay the first request.
  ...(options.insecureSkipTlsVerify === true && options.ca === undefined ? { ca: [] } : clientTrustOptions(options)),
  ...(options.cert === undefined ? {} : { cert: options.cert }),
  ...(options.key === undefined ? {} : { key: options.key }),
  ...serverNameOptions(options.tlsServerName || parseHostAndPort(new URL(options.server)).host),
  rejectUnauthorized: options.insecureSkipTlsVerify !== true,
});

export function headersOf(request: TransportRequest, options: HttpsOptions): Readonly<Record<string, string | readonly string[]>> {
  const token = options.token?.();
  return {
    ...request.headers,
    ...options.headers,
    ...(token === undefined ? {} : { authorization: `Bearer ${token}` }),
    ...(request.body === undefined ? {} : { "content-length": String(request.body.length) }),
  };
}
