import { encodeJson, failure } from "../../../kube/meta/index.ts";
import { utf8 } from "../../../lib/base/index.ts";
import type { ApiRequest, ApiResponse } from "../chain/index.ts";
import type { RemoteGroup, RemoteResource } from "../discovery/index.ts";

/**
 * A read-only API group, such as metrics.k8s.io, that the API server serves itself unless an APIService registers
 * another server for it.
 */
export interface LocalGroup {
  readonly group: string;
  /** Discovery describes these resources with the same type as those of an aggregated (remote) API server. */
  readonly resources: readonly RemoteResource[];
  /** `url` is the path and query of an authorized request. */
  read(url: string): Promise<{ readonly code: number; readonly body: unknown }>;
}
/** Local groups get the same discovery priority as metrics-server's APIService. */
const PRIORITY = 100;

/** Discovery lists a local group like an aggregated (remote) one that is never stale. */
export const toDiscoveryGroup = ({ group, resources }: LocalGroup, versions: readonly string[]): RemoteGroup => ({
  name: group,
  priority: PRIORITY,
  versions: versions.map((version) => ({ version, isCurrent: true, resources })),
});

export async function serveLocalGroup(group: LocalGroup, { method }: ApiRequest, url: string): Promise<ApiResponse> {
  if (method !== "GET" && method !== "HEAD")
    throw failure("MethodNotAllowed", "the server does not allow this method on the requested resource");
  const { code, body } = await group.read(url);
  return { kind: "bytes", code, headers: new Map([["content-type", "application/json"]]), body: [utf8(encodeJson(body))] };
}
