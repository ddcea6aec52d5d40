import type { KubeObject } from "../../../kube/meta/index.ts";
import type { Remote } from "./availability.ts";

/**
 * Hollow nodes serve metrics.k8s.io until a metrics server is installed. They create this Service but no APIService, which would conflict
 * with the installer's. It is used only for this group: otherwise a user who may write Services could take over other groups.
 */
export const STAND_IN = { namespace: "kube-system", name: "hollow-metrics" } as const;
export const METRICS_GROUP = "metrics.k8s.io";
const GROUP = { group: METRICS_GROUP, version: "v1beta1" } as const;
const AUTHORITY = "trimast.dev/authority";

interface ServiceView {
  readonly spec?: { readonly type?: string; readonly ports?: readonly { readonly port: number }[] };
}
/** The nodes' server. It runs outside the cluster's network, so the Service must have an external name. */
export function standInOf(service: KubeObject | undefined): Remote | undefined {
  const { spec } = (service ?? {}) as ServiceView;
  const port = spec?.ports?.[0]?.port;
  const authority = service?.metadata.annotations?.[AUTHORITY];
  if (authority === undefined || port === undefined || spec?.type !== "ExternalName") return undefined;
  return {
    ...GROUP,
    name: `${GROUP.version}.${GROUP.group}`,
    service: { ...STAND_IN, port },
    ca: Buffer.from(authority, "base64").toString(),
    // As metrics-server's own APIService.
    priority: { group: 100, version: 100 },
    insecure: false,
    isAvailable: false,
  };
}
