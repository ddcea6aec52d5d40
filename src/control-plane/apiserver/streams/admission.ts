import type { JsonObject, KubeObject } from "../../../kube/meta/index.ts";
import type { ConnectSubresource } from "../resources/index.ts";
import { admitMutating, type Exchange, validating } from "../verbs/index.ts";
import { flag } from "./options.ts";

/**
 * Passes the request's options to admission as an object, so that policies and webhooks can restrict exec, attach and port-forward by
 * user and pod.
 */
export async function admitConnect(x: Exchange, sub: ConnectSubresource, path: string): Promise<void> {
  const options = { kind: sub.gvk.kind, apiVersion: "v1", metadata: {}, ...fieldsOf(x.info.query, sub.name, path) } as KubeObject;
  const about = { operation: "CONNECT", object: options, old: undefined } as const;
  const how = { name: x.info.name, dryRun: false, kind: sub.gvk, subresource: sub.name };
  await admitMutating(x, { ...about, ...how });
  await validating(x, how)(about);
}

/** The same fields as in Kubernetes: empty ones are left out. */
function fieldsOf(query: URLSearchParams, name: ConnectSubresource["name"], path: string): JsonObject {
  if (name === "proxy") return path === "" ? {} : { path };
  if (name === "portforward") {
    const ports = query.getAll("ports").flatMap((text) => text.split(",").map(Number));
    return ports.length === 0 ? {} : { ports };
  }
  const fields: Record<string, boolean | string | readonly string[]> = {};
  for (const key of ["stdin", "stdout", "stderr", "tty"]) if (flag(query, key)) fields[key] = true;
  const container = query.get("container") ?? "";
  if (container !== "") fields["container"] = container;
  if (name === "exec") fields["command"] = query.getAll("command");
  return fields as JsonObject;
}
