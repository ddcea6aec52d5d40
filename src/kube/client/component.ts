import { COMPONENT_HEADER } from "../meta/index.js";
import { type HttpsOptions, httpsTransport } from "./https.js";
import type { Transport } from "./transport.js";

/** The transport of a master or a node, whose requests are marked as the cluster's own. */
export function componentTransport(options: HttpsOptions): Transport {
  const transport = httpsTransport(options);
  return {
    request: (request) => transport.request({ ...request, headers: { ...request.headers, [COMPONENT_HEADER]: "true" } }),
    close: () => transport.close(),
  };
}
