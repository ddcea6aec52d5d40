import { type Environment, proxyFor } from "../host/proxy/index.ts";
import { validateProxyUrl } from "../wire/socket/index.ts";
import { type Dial, dialTcp, dialThrough } from "./connect.ts";

/** Connects directly or through a proxy, according to HTTP_PROXY, HTTPS_PROXY and NO_PROXY. */
export const dialWithProxyFromEnv =
  (variables: Environment = process.env): Dial =>
  (target, signal) => {
    const proxy = proxyFor({ protocol: target.tls === undefined ? "http" : "https", host: target.host, port: target.port }, variables);
    if (proxy === undefined) return dialTcp(target, signal);
    const proxyError = validateProxyUrl(proxy);
    return proxyError === undefined ? dialThrough(proxy)(target, signal) : Promise.reject(new Error(proxyError));
  };
