import { fromLabelSelector, matchesLabels } from "../../../kube/meta/index.ts";
import { type ConditionResult, falseCondition, trueCondition } from "./conditions.ts";
import { commonHosts } from "./hosts.ts";
import type { ReadListener } from "./listeners.ts";
import type { Gateway, HttpRoute, Listener, ParentRef } from "./types.ts";

export type NamespaceLabels = (name: string) => Readonly<Record<string, string>> | undefined;

/** A listener that a route belongs to, for these hosts. */
export interface Attached {
  readonly listener: string;
  readonly hosts: readonly string[];
}
export interface Attachment {
  readonly accepted: ConditionResult;
  readonly to: readonly Attached[];
}

/** Which listeners of a Gateway a route belongs to, as one of its `parentRefs` asks for it. */
export function attach(
  route: HttpRoute,
  ref: ParentRef,
  to: { readonly gateway: Gateway; readonly listeners: readonly ReadListener[]; readonly labels: NamespaceLabels },
): Attachment {
  const { namespace = "" } = route.metadata;
  const refused = (reason: string, message: string): Attachment => ({ accepted: falseCondition("Accepted", reason, message), to: [] });
  const named = to.listeners.filter(
    ({ listener }) => (ref.sectionName ?? listener.name) === listener.name && (ref.port ?? listener.port) === listener.port,
  );
  if (named.length === 0) return refused("NoMatchingParent", "the Gateway has no such listener");
  const allowed = named.filter(
    ({ listener, takesRoutes }) => takesRoutes && allowsNamespace(listener, namespace, to.gateway.metadata.namespace ?? "", to.labels),
  );
  if (allowed.length === 0) return refused("NotAllowedByListeners", `no listener takes HTTPRoutes of the namespace ${namespace}`);
  const attached = allowed.flatMap(({ listener }) => {
    const hosts = commonHosts(listener.hostname, route.spec.hostnames);
    return hosts.length === 0 ? [] : [{ listener: listener.name, hosts }];
  });
  if (attached.length === 0) return refused("NoMatchingListenerHostname", "no listener has a host of this route");
  return { accepted: trueCondition("Accepted"), to: attached };
}

function allowsNamespace({ allowedRoutes }: Listener, namespace: string, own: string, labels: NamespaceLabels): boolean {
  const { from = "Same", selector } = allowedRoutes?.namespaces ?? {};
  if (from === "All") return true;
  if (from === "Same") return namespace === own;
  const wanted = from === "Selector" ? fromLabelSelector(selector) : undefined;
  return wanted !== undefined && matchesLabels(wanted, labels(namespace));
}
