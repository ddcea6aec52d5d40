import type { SeenRequest } from "../../server/feed/index.js";
import { shellQuote } from "../parts/text.js";

type Asked = Pick<SeenRequest, "method" | "path">;

const VERBS: Readonly<Record<string, string>> = { GET: "get", POST: "create -f FILE", PUT: "replace -f FILE", DELETE: "delete" };
/** The same request by kubectl, where it has one. */
export function kubectlOf({ method, path }: Asked): string | undefined {
  const verb = VERBS[method];
  return verb && `kubectl ${verb} --raw ${shellQuote(path)}`;
}
/** Through kubectl's proxy, which brings the credentials: kubectl proxy --port 8001. */
export const curlOf = ({ method, path }: Asked): string =>
  `curl ${method === "GET" ? "" : `-X ${method} --data @FILE -H 'content-type: ${method === "PATCH" ? "application/merge-patch+json" : "application/json"}' `}${shellQuote(`http://127.0.0.1:8001${path}`)}`;
