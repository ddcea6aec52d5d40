import type { JsonObject, KubeObject } from "../../../kube/meta/index.ts";
import { type EndpointOrigin, hollowText, isMadeUp, type ObjectReader } from "../resources/index.ts";

/** An APIService whose group is served by another server. */
export interface Remote {
  readonly name: string;
  readonly group: string;
  readonly version: string;
  /** Before others in discovery: higher ones first. */
  readonly priority: { readonly group: number; readonly version: number };
  readonly service: { readonly namespace: string; readonly name: string; readonly port: number };
  /** PEM. */
  readonly ca: string | undefined;
  readonly insecure: boolean;
  readonly isAvailable: boolean;
}
export interface ServiceAt {
  readonly namespace: string;
  readonly name: string;
  readonly path?: string;
  readonly port?: number;
}
export interface Place extends EndpointOrigin {
  readonly host: string;
  readonly port: number;
}
export interface Verdict {
  readonly status: "True" | "False";
  readonly reason: string;
  readonly message: string;
}
interface ApiServiceView {
  readonly spec?: {
    readonly group?: string;
    readonly version?: string;
    readonly groupPriorityMinimum?: number;
    readonly versionPriority?: number;
    readonly service?: { readonly namespace?: string; readonly name?: string; readonly port?: number };
    readonly caBundle?: string;
    readonly insecureSkipTLSVerify?: boolean;
  };
  readonly status?: { readonly conditions?: readonly JsonObject[] };
}
const HTTPS = 443;

/** Undefined for a group that is served here. */
export function remoteOf(object: KubeObject): Remote | undefined {
  const { spec, status } = object as unknown as ApiServiceView;
  if (spec?.service === undefined) return undefined;
  const { namespace = "", name = "", port = HTTPS } = spec.service;
  return {
    name: object.metadata.name ?? "",
    group: spec.group ?? "",
    version: spec.version ?? "",
    priority: { group: spec.groupPriorityMinimum ?? 0, version: spec.versionPriority ?? 0 },
    service: { namespace, name, port },
    ca: spec.caBundle === undefined || spec.caBundle === "" ? undefined : Buffer.from(spec.caBundle, "base64").toString(),
    insecure: spec.insecureSkipTLSVerify === true,
    isAvailable: (status?.conditions ?? []).some((c) => c["type"] === "Available" && c["status"] === "True"),
  };
}

interface ServiceView {
  readonly spec?: {
    readonly type?: string;
    readonly externalName?: string;
    readonly ports?: readonly { readonly name?: string; readonly port: number }[];
  };
}
interface SliceView {
  readonly endpoints?: readonly (EndpointOrigin & {
    readonly addresses?: readonly string[];
    readonly conditions?: { readonly ready?: boolean };
  })[];
  readonly ports?: readonly { readonly name?: string; readonly port?: number }[];
}
export type Reached =
  | { readonly kind: "places"; readonly places: readonly Place[] }
  /** `isHollow`: the only endpoints belong to hollow pods. */
  | { readonly kind: "refused"; readonly verdict: Verdict; readonly isHollow?: true };

const refused = (reason: string, message: string): Reached => ({ kind: "refused", verdict: { status: "False", reason, message } });

/** Looks for a service's endpoints in the API. Invented addresses of hollow pods are none. */
export async function reachService(of: Pick<Remote, "service">, reader: Pick<ObjectReader, "get" | "list">): Promise<Reached> {
  const { namespace, name } = of.service;
  const service = await reader.get("", "services", namespace, name);
  const isElsewhere = (service as ServiceView | undefined)?.spec?.type === "ExternalName";
  const slices = isElsewhere || service === undefined ? [] : await reader.list("discovery.k8s.io", "endpointslices", namespace);
  const own = slices.filter((slice) => slice.metadata.labels?.["kubernetes.io/service-name"] === name);
  return withoutHollow(reach(of, service, own), reader, of);
}

/** A service's endpoint, or why there is none. `slices`: those of the service. */
export function reach({ service: of }: Pick<Remote, "service">, service: KubeObject | undefined, slices: readonly KubeObject[]): Reached {
  const here = `service/${of.name} in ${JSON.stringify(of.namespace)}`;
  if (service === undefined) return refused("ServiceNotFound", `${here} is not present`);
  const { spec } = service as unknown as ServiceView;
  if (spec?.type === "ExternalName") return { kind: "places", places: [{ host: spec.externalName ?? "", port: of.port }] };
  const port = spec?.ports?.find((p) => p.port === of.port);
  if (port === undefined) return refused("ServicePortError", `${here} is not listening on port ${of.port}`);
  if (slices.length === 0) return refused("EndpointsNotFound", `cannot find endpointslices for ${here}`);
  const places = slices.flatMap((slice) => placesOf(slice as unknown as SliceView, port.name ?? ""));
  if (places.length > 0) return { kind: "places", places };
  return refused("MissingEndpoints", `endpointslices for ${here} have no addresses with port name ${JSON.stringify(port.name ?? "")}`);
}
function placesOf({ endpoints, ports }: SliceView, portName: string): readonly Place[] {
  const port = ports?.find((p) => (p.name ?? "") === portName)?.port;
  if (port === undefined) return [];
  const ready = (endpoints ?? []).filter((e) => e.conditions?.ready !== false);
  return ready.flatMap(({ addresses = [], targetRef, nodeName }) =>
    addresses.slice(0, 1).map((host) => ({ host, port, ...(targetRef && { targetRef }), ...(nodeName !== undefined && { nodeName }) })),
  );
}

/** Removes the invented addresses of hollow pods. */
async function withoutHollow(
  reached: Reached,
  reader: Pick<ObjectReader, "get" | "list">,
  { service }: Pick<Remote, "service">,
): Promise<Reached> {
  if (reached.kind === "refused") return reached;
  const places: Place[] = [];
  for (const place of reached.places) if (!(await isMadeUp(reader, place.host, place))) places.push(place);
  if (places.length > 0) return { kind: "places", places };
  const message = hollowText(`what is behind service/${service.name} in ${JSON.stringify(service.namespace)}`);
  return { kind: "refused", isHollow: true, verdict: { status: "False", reason: "MissingEndpoints", message } };
}

export const PASSED: Verdict = { status: "True", reason: "Passed", message: "all checks passed" };
export const failedCheck = (why: string): Verdict => ({ status: "False", reason: "FailedDiscoveryCheck", message: why });

/** The object with its new condition, or undefined if the condition is up to date. */
export function withVerdict(object: KubeObject, verdict: Verdict, now: string): KubeObject | undefined {
  const { status } = object as unknown as ApiServiceView;
  const conditions = status?.conditions ?? [];
  const old = conditions.find((c) => c["type"] === "Available");
  if (old?.["status"] === verdict.status && old["reason"] === verdict.reason && old["message"] === verdict.message) return undefined;
  const lastTransitionTime = old?.["status"] === verdict.status ? (old["lastTransitionTime"] ?? now) : now;
  const next = { type: "Available", ...verdict, lastTransitionTime };
  return {
    ...object,
    status: { ...status, conditions: [...conditions.filter((c) => c !== old), next] },
  } as unknown as KubeObject;
}
