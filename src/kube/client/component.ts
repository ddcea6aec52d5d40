import { COMPONENT_HEADER } from "../meta/index.js";
import { type HttpsOptions, httpsTransport } from "./https.js";
import type { Transport } from "./transport.js";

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
