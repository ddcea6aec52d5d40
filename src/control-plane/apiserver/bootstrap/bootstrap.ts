import { type KubeObject, parseApiVersion, parseJson, StatusError, secondsText } from "../../../kube/meta/index.ts";
import { ownersAfterUpdate } from "../../../kube/patch/index.ts";
import { applyDefaults, toNormalForm } from "../../../kube/schema/index.ts";
import { SYSTEM_MASTERS_GROUP, userOf } from "../chain/index.ts";
import { keyOf, type NewObject, type Target, type Writer } from "../registry/index.ts";
import type { ResourceTable, ServedVersion } from "../resources/index.ts";
import { apiAddressIn } from "../services/index.ts";
import { CREATED_TOGETHER_MAX } from "../storage/index.ts";
import type { Api } from "../verbs/index.ts";
import type { Advertised } from "./api-addresses.ts";
import { BOOTSTRAP_ROLES } from "./gen/roles.ts";
import { BOOTSTRAP_OBJECTS } from "./objects.ts";

/** Names that Kubernetes gives the makers of these objects. */
export const MANAGER = "kube-apiserver";
export const FLOW_CONTROL_MANAGER = "api-priority-and-fairness-config-producer-v1";
export const FLOW_CONTROL = "flowcontrol.apiserver.k8s.io";
const NAMESPACES = ["default", "kube-system", "kube-public", "kube-node-lease"];
const PARALLEL = 64;

/** The role of all nodes, as it is created. */
export const roleOfNodes = (): KubeObject | undefined =>
  rightsObjects().find((o) => o.kind === "ClusterRole" && o.metadata.name === "system:node");

/** The ServiceCIDR that every cluster has. */
export const SERVICE_RANGES = "kubernetes";
/** Range of services' IPv6 addresses, where the cluster has both families. */
const SERVICES_IPV6 = "fd00:10:96::/112";

export interface BootstrapFacts {
  /** Services may have addresses of IPv6 too. A cluster that has them keeps them. */
  readonly dualStack?: boolean;
  /** The Service CIDRs of a new cluster, IPv4 first. The default is 10.96.0.0/16. */
  readonly serviceCidrs?: readonly string[] | undefined;
  /** Leaves the built-in roles and bindings unchanged. This is for an API server that starts at a failover, which must not look like a restart. */
  readonly keepsRoles?: boolean;
  /** Never loopback: Endpoints refuse that. */
  readonly advertise: Advertised;
  /** Data of the ConfigMap that tells aggregated servers which authorities and headers to trust. */
  readonly trust: Readonly<Record<string, string>>;
}

/** Creates the initial objects of a cluster. Masters do so concurrently; existing objects are left unchanged. */
export async function bootstrap(api: Api, facts: BootstrapFacts): Promise<void> {
  const ofRelease = [...namespaces(), ...(facts.keepsRoles ? [] : rightsObjects()), ...builtIn(facts.serviceCidrs)].filter((object) =>
    isServed(api.table, object),
  );
  for (let i = 0; i < ofRelease.length; i += CREATED_TOGETHER_MAX) await together(api, ofRelease.slice(i, i + CREATED_TOGETHER_MAX));
  await inParallel(api, [...kubernetesService(facts), authentication(facts)]);
  if (facts.dualStack) await addSecondFamily(api);
}
const namespaces = (): readonly KubeObject[] => NAMESPACES.map((name) => ({ kind: "Namespace", apiVersion: "v1", metadata: { name } }));
const builtIn = (cidrs?: readonly string[]): readonly KubeObject[] =>
  BOOTSTRAP_OBJECTS.map((text) => parseJson(text) as KubeObject).map((object) =>
    cidrs !== undefined && object.kind === "ServiceCIDR" ? { ...object, spec: { cidrs: [...cidrs] } } : object,
  );

/** Kinds whose built-in objects come back while the API runs. The others (roles, API services) come back at a start, as with kube-apiserver. */
const KEPT = ["ServiceCIDR", "FlowSchema", "PriorityLevelConfiguration", "PriorityClass"];
export const keptObjects = (facts: BootstrapFacts): readonly KubeObject[] => [
  ...namespaces(),
  ...builtIn(facts.serviceCidrs).filter(({ kind }) => KEPT.includes(kind)),
  ...kubernetesService(facts),
];
export const builtInApiServices = (table: ResourceTable): readonly KubeObject[] =>
  builtIn().filter((object) => object.kind === "APIService" && isServed(table, object));
/** Returns false for the APIService of a group that only a later release has. */
function isServed({ rows }: ResourceTable, object: KubeObject): boolean {
  if (object.kind !== "APIService") return true;
  const { group = "" } = object["spec"] as { readonly group?: string };
  return rows.some((row) => row.group === group && row.custom === undefined);
}
/** Roles and bindings, which are put right at a start. */
export const rightsObjects = (): readonly KubeObject[] => BOOTSTRAP_ROLES.map((text) => parseJson(text) as KubeObject);
/** Creates those that are missing; namespaces have to come first. */
export async function createMissing(api: Api, objects: readonly KubeObject[], { dualStack }: BootstrapFacts): Promise<void> {
  for (const object of objects) {
    if (!(await ensure(api, object))) continue;
    api.log.info("built-in object recreated", { kind: object.kind, name: object.metadata.name });
    if (object.kind === "ServiceCIDR" && dualStack) await addSecondFamily(api);
  }
}
/** As Kubernetes does it with the range of an older cluster. */
async function addSecondFamily(api: Api): Promise<void> {
  const target = targetOf(api, { kind: "ServiceCIDR", apiVersion: "networking.k8s.io/v1", metadata: { name: SERVICE_RANGES } });
  if (target === undefined) return;
  const merge = (live: KubeObject | undefined): KubeObject => {
    const range = live as KubeObject & { readonly spec: { readonly cidrs: readonly string[] } };
    const { cidrs } = range.spec;
    return cidrs.length > 1 ? range : { ...range, spec: { cidrs: [...cidrs, SERVICES_IPV6] } };
  };
  await api.registry.write(target, { on: "object", merge }, writerOf(api));
}

/** In a new cluster none is there. One write for each would be a third of the time until the API answers. */
async function together(api: Api, objects: readonly KubeObject[]): Promise<void> {
  const known = objects.flatMap((object) => {
    const target = targetOf(api, object);
    return target === undefined ? [] : [{ target, object }];
  });
  const isNew = known.every(({ target }) => api.cacher.get(keyOf(target)) === undefined);
  const whole = (): readonly NewObject[] =>
    known.map(({ target, object }) => ({ target, object: withOwner(api, target, withDefaults(object, target)) }));
  if (!isNew || !(await api.registry.createAll(whole(), writerOf(api)))) await inParallel(api, objects);
}
async function inParallel(api: Api, objects: readonly KubeObject[]): Promise<void> {
  for (let i = 0; i < objects.length; i += PARALLEL) await Promise.all(objects.slice(i, i + PARALLEL).map((o) => ensure(api, o)));
}

/** Ports and addresses under which pods find the API. */
function kubernetesService({ advertise, serviceCidrs }: BootstrapFacts): readonly KubeObject[] {
  const metadata = { name: "kubernetes", namespace: "default" };
  const port = { name: "https", port: advertise.port, protocol: "TCP" };
  return [
    {
      kind: "Service",
      apiVersion: "v1",
      metadata: { ...metadata, labels: { component: "apiserver", provider: "kubernetes" } },
      spec: {
        clusterIP: apiAddressIn(serviceCidrs),
        clusterIPs: [apiAddressIn(serviceCidrs)],
        ipFamilies: ["IPv4"],
        ipFamilyPolicy: "SingleStack",
        type: "ClusterIP",
        sessionAffinity: "None",
        internalTrafficPolicy: "Cluster",
        ports: [{ name: "https", port: 443, protocol: "TCP", targetPort: advertise.port }],
      },
    },
    {
      kind: "Endpoints",
      apiVersion: "v1",
      metadata: { ...metadata, labels: { "endpointslice.kubernetes.io/skip-mirror": "true" } },
      subsets: [{ addresses: [{ ip: advertise.ip }], ports: [port] }],
    },
    {
      kind: "EndpointSlice",
      apiVersion: "discovery.k8s.io/v1",
      metadata: { ...metadata, labels: { "kubernetes.io/service-name": "kubernetes" } },
      addressType: "IPv4",
      endpoints: [{ addresses: [advertise.ip], conditions: { ready: true } }],
      ports: [port],
    },
  ];
}
const authentication = ({ trust }: BootstrapFacts): KubeObject => ({
  kind: "ConfigMap",
  apiVersion: "v1",
  metadata: { name: "extension-apiserver-authentication", namespace: "kube-system" },
  data: trust,
});

export function targetOf(api: Api, object: KubeObject): Target | undefined {
  const gv = parseApiVersion(object.apiVersion);
  const row = gv && api.table.byKind(gv.group, object.kind);
  if (!row) return undefined;
  const version = row.versions[0] as ServedVersion;
  return { row, version, namespace: object.metadata.namespace ?? "", name: object.metadata.name ?? "", part: undefined };
}
const writerOf = (api: Api): Writer => ({
  user: userOf("system:apiserver", [SYSTEM_MASTERS_GROUP]),
  fieldManager: MANAGER,
  dryRun: false,
  nowMs: api.clock.wallMs(),
  warn: () => {},
});

/** Adds the managed fields that a request would have: without them, a later apply would change these objects without a conflict. */
function withOwner({ clock }: Api, { row, version }: Target, object: KubeObject): KubeObject {
  return ownersAfterUpdate(undefined, object, {
    kind: version.schema(),
    apiVersion: object.apiVersion,
    manager: row.group === FLOW_CONTROL ? FLOW_CONTROL_MANAGER : MANAGER,
    subresource: "",
    now: secondsText(clock.wallMs()),
    resetFields: row.strategy.resetFields ?? [],
    convert: () => undefined,
  });
}

/** As it is stored. */
export function withDefaults(object: KubeObject, { version }: Target): KubeObject {
  const kind = version.schema();
  return applyDefaults(kind, toNormalForm(object as never, kind, { fieldValidation: "ignore" }).object);
}
/** Whether it was missing, and this master made it. */
async function ensure(api: Api, object: KubeObject): Promise<boolean> {
  const target = targetOf(api, object);
  if (target === undefined || api.cacher.get(keyOf(target))) return false;
  try {
    const whole = withDefaults(object, target);
    await api.registry.write(target, { on: "nothing", merge: () => withOwner(api, target, whole) }, writerOf(api));
    return true;
  } catch (error) {
    if (!(error instanceof StatusError)) throw error;
    // Another master was faster: with the object, or so far only with its address.
    const isTaken = error.status.reason === "AlreadyExists" || error.message.includes("provided IP is already allocated");
    if (!isTaken) throw error;
    return false;
  }
}
