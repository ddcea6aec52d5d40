import { get } from "node:https";
import type { Access } from "../../cluster/pki/index.ts";
import { tlsTrustOptions } from "../../lib/base/index.ts";

const REQUEST_TIMEOUT_MS = 10_000;
const HTTP_OK = 200;

/**
 * Rejects unless the API server at `url` passes `/readyz`. The request uses the cluster's CA and its admin certificate. A chaos run
 * calls this after each fault, before it injects the next.
 */
export function requireApiReady(url: string, { ca, admin }: Access): Promise<void> {
  const options = {
    ...tlsTrustOptions(ca),
    cert: admin.certPem,
    key: admin.keyPem,
    agent: false,
    signal: AbortSignal.timeout(REQUEST_TIMEOUT_MS),
  };
  return new Promise((resolve, reject) => {
    get(`${url}/readyz`, options, (response) => {
      if (response.resume().statusCode === HTTP_OK) resolve();
      else reject(new Error(`the API at ${url} is not ready`));
    }).on("error", reject);
  });
}
