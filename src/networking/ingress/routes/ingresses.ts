import type { HTTPIngressPath, Ingress, IngressBackend } from "../../../kube/api/index.ts";
import type { Route, RouteBackend } from "./table.ts";

/** What one object says. Older ones come first where two say the same, so that a host or path cannot be taken over. */
export interface Source {
  /** Sorts by age, and then by name. */
  readonly age: string;
  readonly routes: readonly Route[];
  /** Patterns of hosts, each with NAMESPACE/NAME of the secret that has its certificate. */
  readonly certificates: readonly (readonly [host: string, secret: string])[];
}

export function sourceOf(ingress: Ingress): Source {
  const { metadata, spec } = ingress;
  // One that names no hosts is good for all of the object's, and for no other object's.
  const all = [...new Set((spec.rules ?? [{}]).map(({ host = "" }) => host))];
  const certificates = (spec.tls ?? []).flatMap(({ hosts = [], secretName }) =>
    secretName === undefined
      ? []
      : (hosts.length === 0 ? all : hosts).map((host) => [host.toLowerCase(), `${metadata.namespace}/${secretName}`] as const),
  );
  return { age: ageOf(ingress), routes: routesOf(ingress), certificates };
}
export const ageOf = ({ metadata }: Pick<Ingress, "metadata">): string =>
  `${metadata.creationTimestamp} ${metadata.namespace}/${metadata.name}`;

function routesOf({ metadata: { namespace = "" }, spec }: Ingress): readonly Route[] {
  const toBackend = ({ service }: IngressBackend): RouteBackend | undefined =>
    service && { namespace, service: service.name, port: service.port.number ?? service.port.name ?? "" };
  const toRoute = (host: string, { path = "/", pathType, backend }: HTTPIngressPath): readonly Route[] => {
    const to = toBackend(backend);
    const shares = [{ weight: 1, backend: to }];
    return to === undefined ? [] : [{ host: host.toLowerCase(), path, isExact: pathType === "Exact", shares }];
  };
  const ofRules = (spec.rules ?? []).flatMap(({ host = "", http }) => (http?.paths ?? []).flatMap((path) => toRoute(host, path)));
  const ofRest = spec.defaultBackend === undefined ? [] : toRoute("", { pathType: "Prefix", backend: spec.defaultBackend });
  return [...ofRules, ...ofRest];
}
