import type { HttpsOptions } from "./https-options.ts";
import type { CredentialSource, ProgramCredentials } from "./program-credentials.ts";
import type { Transport } from "./transport.ts";

const UNAUTHORIZED = 401;

interface Opened {
  readonly cert: string | undefined;
  readonly ca: string | undefined;
  readonly transport: Transport;
}

/** A transport whose credentials may change. A new token is used immediately; a new certificate or CA applies to new connections. */
export function credentialedTransport(
  options: HttpsOptions,
  source: CredentialSource,
  open: (options: HttpsOptions) => Transport,
  currentCa: () => string | undefined = () => options.ca,
): Transport {
  let latest: ProgramCredentials = {};
  let opened: Opened | undefined;
  const transportFor = ({ cert, key }: ProgramCredentials): Transport => {
    const ca = currentCa();
    if (opened !== undefined && opened.cert === cert && opened.ca === ca) return opened.transport;
    opened?.transport.close();
    const transport = open({
      ...options,
      ...(ca === undefined ? {} : { ca }),
      ...(cert && key ? { cert, key } : {}),
      token: () => latest.token,
    });
    opened = { cert, ca, transport };
    return transport;
  };
  return {
    close: () => opened?.transport.close(),
    request: async (request) => {
      const credentials = await source.current();
      latest = credentials;
      const answer = await transportFor(credentials).request(request);
      if (answer.status === UNAUTHORIZED) source.refused(credentials);
      return answer;
    },
  };
}
