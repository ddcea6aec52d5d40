import type { Side } from "../table/index.js";
import type { Call, Expectation } from "./call.js";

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
const STREAMING_SUBRESOURCES: readonly string[] = ["log", "exec", "attach", "portforward", "proxy"];

export interface RequestHead {
  readonly method: string;
  readonly target: string;
  readonly header: (name: string) => string | undefined;
}
export type CallKind = Pick<Call, "agent" | "method" | "isGrpc" | "hasDeadline" | "expects">;

export function classifyRequest(side: Side, head: RequestHead): CallKind {
  const isGrpc = head.header("content-type")?.startsWith("application/grpc") === true;
  const { method, expects } = side === "api" ? classifyApiRequest(head) : classifyStoreRequest(head.target, isGrpc);
  return {
    agent: (head.header("user-agent") ?? "").slice(0, TEXT_CHARS_MAX),
    method: method.slice(0, TEXT_CHARS_MAX),
    isGrpc,
    hasDeadline: head.header("grpc-timeout") !== undefined,
    expects,
  };
}

function classifyStoreRequest(target: string, isGrpc: boolean): Pick<Call, "method" | "expects"> {
  const [path = ""] = target.split("?", 1);
  const method = isGrpc ? path.slice(path.lastIndexOf("/") + 1) : path.replace(/^\/v3[a-z]*\//, "");
  return { method, expects: STORE_EXPECTATIONS.get(method) ?? "response" };
}

/** The names of objects and namespaces are left out, so that equal calls can be counted together. */
function classifyApiRequest({ method, target }: RequestHead): Pick<Call, "method" | "expects"> {
  const [path = "", query = ""] = target.split("?", 2);
  const [, root = "", ...rest] = path.split("/");
  const afterVersion = root === "api" || root === "apis" ? rest.slice(root === "api" ? 1 : 2) : [];
  const isWatch = afterVersion[0] === "watch" || query.split("&").some((pair) => /^watch=(true|1)$/i.test(pair));
  const parts = afterVersion.slice(afterVersion[0] === "watch" ? 1 : 0);
  const [resource = `/${root}`, , subresource] = parts[0] === "namespaces" && parts.length > 2 ? parts.slice(2) : parts;
  const isStream = isWatch || STREAMING_SUBRESOURCES.includes(subresource ?? "");
  const subject = subresource === undefined ? resource : `${resource}/${subresource}`;
  return { method: `${isWatch ? "WATCH" : method} ${subject}`, expects: isStream ? "opening" : "response" };
}

export const isHttpFailure = (status: number): boolean => status === HTTP_TOO_MANY_REQUESTS || status >= HTTP_SERVER_ERROR_MIN;
/** An overloaded store refuses some calls with the status UNKNOWN. */
export const isGrpcFailure = (status: string | undefined, message: string | undefined): boolean =>
  status !== undefined && (GRPC_SERVER_ERRORS.includes(status) || /too(%20| )many(%20| )requests/.test(message ?? ""));
