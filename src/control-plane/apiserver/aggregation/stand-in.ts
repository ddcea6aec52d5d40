import type { KubeObject, KubernetesRelease } from "../../../kube/meta/index.ts";
import type { Remote } from "./availability.ts";

/**
 * Hollow nodes serve metrics.k8s.io until a metrics server is installed. They create this Service but no APIService, which would conflict
 * with the installer's. It is used only for this group: otherwise a user who may write Services could take over other groups.
 */
export const STAND_IN = { namespace: "kube-system", name: "hollow-metrics" } as const;
export const METRICS_GROUP = "metrics.k8s.io";
const METRICS_V1_MINOR = 37;
/** The preferred version is first. A cluster that serves 1.36 may have a master that knows only v1beta1 and would respond to v1 with 404. */
export const listMetricsVersions = ({ minor }: KubernetesRelease): readonly string[] =>
  minor >= METRICS_V1_MINOR ? ["v1", "v1beta1"] : ["v1beta1"];
const AUTHORITY = "trimast.dev/authority";

interface ServiceView {
  readonly spec?: { readonly type?: string; readonly ports?: readonly { readonly port: number }[] };
}
/** The nodes' server. It runs outside the cluster's network, so the Service must have an external name. */
export function standInOf(service: KubeObject | undefined, version: string): Remote | undefined {
  const { spec } = (service ?? {}) as ServiceView;
  const port = spec?.ports?.[0]?.port;
  const authority = service?.metadata.annotations?.[AUTHORITY];
  if (authority === undefined || port === undefined || spec?.type !== "ExternalName") return undefined;
  return {
    group: METRICS_GROUP,
    version,
    name: `${version}.${METRICS_GROUP}`,
    service: { ...STAND_IN, port },
    ca: Buffer.from(authority, "base64").toString(),
    // As metrics-server's own APIService.
    priority: { group: 100, version: 100 },
    insecure: false,
    isAvailable: false,
  };
}
