import { PROBE_KEY, type Side } from "../table/index.ts";
import type { Call, Expectation } from "./call.ts";

const TEXT_CHARS_MAX = 120;
/** DEADLINE_EXCEEDED, RESOURCE_EXHAUSTED, INTERNAL and UNAVAILABLE. */
const GRPC_SERVER_ERRORS: readonly string[] = ["4", "8", "13", "14"];
const HTTP_TOO_MANY_REQUESTS = 429;
const HTTP_SERVER_ERROR_MIN = 500;

/** The keys are gRPC methods, and paths of the JSON gateway. All other calls of the store expect their whole response. */
const STORE_EXPECTATIONS: ReadonlyMap<string, Expectation> = new Map([
  ["Watch", "opening"],
  ["Snapshot", "opening"],
  ["RangeStream", "opening"],
  ["ServerReflectionInfo", "opening"],
  ["LeaseKeepAlive", "renewal"],
  ["Lock", "nothing"],
  ["Campaign", "nothing"],
  ["Observe", "nothing"],
  ["watch", "opening"],
  ["maintenance/snapshot", "opening"],
  ["lease/keepalive", "opening"],
  ["lock/lock", "nothing"],
  ["election/campaign", "nothing"],
  ["election/observe", "nothing"],
]);
const MEMBER_METHODS = /^(Status|Hash|HashKV|Defragment|Snapshot|Check|maintenance\/(status|hash|hashkv|defragment|snapshot))$/;
const HEALTH_PAGES = /^(GET |HEAD )?\/(health|healthz|livez|readyz|metrics|version)\b/;
const STREAMING_SUBRESOURCES: readonly string[] = ["log", "exec", "attach", "portforward", "proxy"];

export interface RequestHead {
  readonly method: string;
  readonly target: string;
  readonly header: (name: string) => string | undefined;
}
export type CallKind = Pick<Call, "agent" | "method" | "key" | "isGrpc" | "hasDeadline" | "expects">;

export function classifyRequest(side: Side, head: RequestHead): CallKind {
  const isGrpc = head.header("content-type")?.startsWith("application/grpc") === true;
  const { method, key, expects } = side === "api" ? classifyApiRequest(head) : classifyStoreRequest(head.target, isGrpc);
  return {
    agent: (head.header("user-agent") ?? "").slice(0, TEXT_CHARS_MAX),
    method: method.slice(0, TEXT_CHARS_MAX),
    key: key.slice(0, TEXT_CHARS_MAX),
    isGrpc,
    hasDeadline: head.header("grpc-timeout") !== undefined,
    expects,
  };
}

function classifyStoreRequest(target: string, isGrpc: boolean): Pick<Call, "method" | "key" | "expects"> {
  const [path = ""] = target.split("?", 1);
  const method = isGrpc ? path.slice(path.lastIndexOf("/") + 1) : path.replace(/^\/v3[a-z]*\//, "");
  return { method, key: "", expects: STORE_EXPECTATIONS.get(method) ?? "response" };
}

/** The names of objects and namespaces are left out of the method, so that equal calls can be counted together. */
function classifyApiRequest({ method, target }: RequestHead): Pick<Call, "method" | "key" | "expects"> {
  const [path = "", query = ""] = target.split("?", 2);
  const [, root = "", ...rest] = path.split("/");
  const afterVersion = root === "api" || root === "apis" ? rest.slice(root === "api" ? 1 : 2) : [];
  const isWatch = afterVersion[0] === "watch" || query.split("&").some((pair) => /^watch=(true|1)$/i.test(pair));
  const parts = afterVersion.slice(afterVersion[0] === "watch" ? 1 : 0);
  const isNamespaced = parts[0] === "namespaces" && parts.length > 2;
  const [resource = `/${root}`, name, subresource] = isNamespaced ? parts.slice(2) : parts;
  const key = [isNamespaced && parts[1], name].filter(Boolean).join("/");
  const isStream = isWatch || STREAMING_SUBRESOURCES.includes(subresource ?? "");
  const subject = subresource === undefined ? resource : `${resource}/${subresource}`;
  return { method: `${isWatch ? "WATCH" : method} ${subject}`, key, expects: isStream ? "opening" : "response" };
}

export const isProbe = (method: string, key: string): boolean =>
  MEMBER_METHODS.test(method) || HEALTH_PAGES.test(method) || (key === PROBE_KEY && (method === "Range" || method === "kv/range"));

export const isHttpFailure = (status: number): boolean => status === HTTP_TOO_MANY_REQUESTS || status >= HTTP_SERVER_ERROR_MIN;
/** An overloaded store refuses some calls with the status UNKNOWN. */
export const isGrpcFailure = (status: string | undefined, message: string | undefined): boolean =>
  status !== undefined && (GRPC_SERVER_ERRORS.includes(status) || /too(%20| )many(%20| )requests/.test(message ?? ""));
