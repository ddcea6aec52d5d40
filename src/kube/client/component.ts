import { COMPONENT_HEADER } from "../meta/index.ts";
import { type HttpsOptions, httpsTransport } from "./https.ts";
import type { Transport } from "./transport.ts";

/**
 * The HTTPS transport for the cluster's own components. It adds a header, so that fault injection can distinguish their
 * requests from those of the program under test.
 */
export function componentTransport(options: HttpsOptions): Transport {
  const transport = httpsTransport(options);
  return {
    request: (request) => transport.request({ ...request, headers: { ...request.headers, [COMPONENT_HEADER]: "true" } }),
    close: () => transport.close(),
  };
}
