import { HOLLOW_NODES_MAX } from "../../cluster/limits/index.ts";
import { LOOPS, VERSION } from "../../cluster/settings/index.ts";
import { type FaultKind, isFaultKind } from "../../faults/table/index.ts";
import { readText } from "../../lib/host/text/index.ts";
import {
  type ClusterOptions,
  type Credentials,
  type FailoverOptions,
  type FaultOptions,
  type NodeGroupSettings,
  parseStages,
  type Stage,
  startCluster,
  type VirtualOptions,
} from "../cluster/index.ts";
import { RpcError } from "./errors.ts";
import {
  boolean,
  countUpTo,
  duration,
  type Field,
  type Fields,
  instant,
  integer,
  listOf,
  mapOf,
  name,
  object,
  oneOf,
  quantity,
  string,
  type Values,
} from "./fields.ts";
import type { HostedCluster, HostedClusters } from "./hosted.ts";

// The table of the driver's methods. Each row checks its parameters, and calls a method of a cluster.

/** This changes only if a correct client of the previous version would break. New methods and fields leave it as it is. */
export const PROTOCOL_VERSION = 1;

/** Makes the compiler report an option of `trimast/testing` that the driver does not pass on. */
type FieldsOf<Options> = Record<keyof Options, Field<unknown>>;

const stagesFile: Field<readonly Stage[]> = (value, path) => {
  const file = name(value, path);
  try {
    return parseStages(readText(file), file);
  } catch (error) {
    throw new RpcError("params", (error as Error).message, path);
  }
};

const faultKind: Field<FaultKind> = (value, path) => {
  const kind = name(value, path);
  if (!isFaultKind(kind)) throw new RpcError("params", `there is no fault "${kind}": \`trimast fault\` lists them`, path);
  return kind;
};

const NODE_SETTINGS = {
  cpu: quantity,
  memory: quantity,
  pods: quantity,
  resources: mapOf(quantity),
  labels: mapOf(string),
  taints: listOf(name),
  zone: name,
} satisfies FieldsOf<Omit<NodeGroupSettings, "count">>;

const CLUSTER_OPTIONS = {
  masters: integer,
  earlySuspicion: boolean,
  loops: (value, path) => (typeof value === "boolean" ? value : listOf(oneOf(LOOPS))(value, path)),
  nodes: countUpTo(HOLLOW_NODES_MAX),
  nodeGroups: listOf(object({ count: countUpTo(HOLLOW_NODES_MAX) }, NODE_SETTINGS)),
  kubernetes: name,
  stages: stagesFile,
  apply: listOf(name),
  from: name,
} satisfies FieldsOf<ClusterOptions>;

const START_OPTIONS = {
  ...CLUSTER_OPTIONS,
  addresses: oneOf(["per-master"]),
  time: oneOf(["virtual"]),
  seed: integer,
  startsAt: instant,
} satisfies FieldsOf<FailoverOptions & VirtualOptions>;

const CREDENTIALS = {
  user: name,
  groups: listOf(name),
  outages: boolean,
  endpoints: integer,
  master: name,
} satisfies FieldsOf<Credentials>;
const { user, groups, outages, endpoints, master } = CREDENTIALS;

const FAULT_OPTIONS = {
  target: string,
  verb: name,
  subresource: string,
  skip: integer,
  times: integer,
  revision: integer,
  store: boolean,
  object: name,
  delay: duration,
  for: duration,
  kill: boolean,
} satisfies FieldsOf<Omit<FaultOptions, "kind" | "user">>;

type Method = (params: unknown, clusters: HostedClusters) => unknown;

const method =
  <Required extends Fields, Optional extends Fields>(
    required: Required,
    optional: Optional,
    call: (params: Values<Required, Optional>, clusters: HostedClusters) => unknown,
  ): Method =>
  (params, clusters) =>
    call(object(required, optional)(params, ""), clusters);

/** Declares a method that also takes the field `cluster`. */
const clusterMethod =
  <Required extends Fields, Optional extends Fields>(
    required: Required,
    optional: Optional,
    call: (hosted: HostedCluster, params: Values<Required, Optional>) => unknown,
  ): Method =>
  (params, clusters) => {
    const { cluster, ...rest } = object<Fields, Fields>({ cluster: integer, ...required }, optional)(params, "");
    const hosted = clusters.get(cluster as number);
    return hosted.unlessStopped(call(hosted, rest as Values<Required, Optional>));
  };

function greet({ protocol }: { readonly protocol: number }): object {
  if (protocol !== PROTOCOL_VERSION) {
    const advice = "install the binding from the same package as the program";
    throw new RpcError("params", `Trimast ${VERSION} speaks version ${PROTOCOL_VERSION}, not ${protocol}: ${advice}`, "protocol");
  }
  return { protocol: PROTOCOL_VERSION, version: VERSION };
}

const toEnvironmentChanges = (env: NodeJS.ProcessEnv): object => ({
  set: Object.fromEntries(Object.entries(env).filter(([key, value]) => value !== process.env[key])),
  unset: Object.keys(process.env).filter((key) => env[key] === undefined),
});

function waitForKill(hosted: HostedCluster, { fault }: { readonly fault: number }): Promise<boolean> {
  return (
    hosted.getFault(fault).killRequest?.promise ?? Promise.reject(new RpcError("params", "is of a kind that kills no client", "fault"))
  );
}

const TARGET = { target: name };

export const METHODS: ReadonlyMap<string, Method> = new Map(
  Object.entries({
    hello: method({ protocol: integer }, {}, greet),
    startCluster: method({}, START_OPTIONS, (options, clusters) => clusters.add(() => startCluster(options))),
    clone: method({ cluster: integer }, CLUSTER_OPTIONS, ({ cluster, ...options }, clusters) => {
      const original = clusters.get(cluster);
      return clusters.add(() => original.cluster.clone(options), original);
    }),
    stopCluster: method({ cluster: integer }, {}, ({ cluster }, clusters) => clusters.stop(cluster)),
    apply: clusterMethod({ manifests: name }, {}, async ({ cluster }, { manifests }) => void (await cluster.client.apply(manifests))),

    https: clusterMethod({}, { user, groups, outages }, ({ cluster }, credentials) => cluster.https(credentials)),
    kubeconfigFile: clusterMethod({}, { user, groups, outages }, ({ cluster }, credentials) => cluster.kubeconfigFile(credentials)),
    grpc: clusterMethod({}, { user, outages, endpoints, master }, async ({ cluster }, credentials) =>
      (await cluster.grpc(credentials)).split(","),
    ),
    env: clusterMethod({}, CREDENTIALS, async ({ cluster }, credentials) => toEnvironmentChanges(await cluster.env(credentials))),

    leader: clusterMethod({}, {}, ({ cluster }) => cluster.leader()),
    serving: clusterMethod({}, {}, ({ cluster }) => cluster.serving()),
    raft: clusterMethod({}, {}, ({ cluster }) => cluster.raft()),
    kill: clusterMethod(TARGET, {}, ({ cluster }, { target }) => cluster.kill(target)),
    start: clusterMethod(TARGET, {}, ({ cluster }, { target }) => cluster.start(target)),
    pause: clusterMethod(TARGET, {}, ({ cluster }, { target }) => cluster.pause(target)),
    resume: clusterMethod(TARGET, {}, ({ cluster }, { target }) => cluster.resume(target)),
    cut: clusterMethod(TARGET, { for: duration }, ({ cluster }, params) => cluster.cut(params.target, params.for)),
    heal: clusterMethod({}, {}, (hosted) => hosted.heal()),

    fault: clusterMethod({ kind: faultKind, user: name }, FAULT_OPTIONS, (hosted, { kill = false, ...options }) =>
      hosted.addFault(options, kill),
    ),
    faultHits: clusterMethod({ fault: integer }, {}, (hosted, { fault }) => hosted.getFault(fault).handle.hits),
    waitForKill: clusterMethod({ fault: integer }, {}, waitForKill),
    endFault: clusterMethod({ fault: integer }, {}, (hosted, { fault }) => hosted.endFault(fault)),
    clients: clusterMethod({}, {}, ({ cluster }) => cluster.clients()),

    now: clusterMethod({}, {}, ({ virtual }) => virtual.now().toISOString()),
    advance: clusterMethod({ by: duration }, {}, ({ virtual }, { by }) => virtual.advance(by)),
    trace: clusterMethod({}, {}, ({ virtual }) => virtual.trace()),
    record: clusterMethod({ file: name }, {}, ({ cluster }, { file }) => cluster.record(file)),
  }),
);

export const METHOD_NAMES: readonly string[] = [...METHODS.keys()];
