import { randomUUID } from "node:crypto";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { clusterCertificate, masterDirectory, ownCertificate } from "../../cluster/directory/index.ts";
import { freePorts } from "../../cluster/processes/index.ts";
import {
  type ClusterSpec,
  MASTERS_MAX,
  type MasterSpec,
  toApiBindUrl,
  toOpenStoreUrl,
  toStoreBindUrl,
} from "../../cluster/settings/index.ts";
import { INSTANCES_VARIABLE, type InstancePorts, toInstanceAddresses } from "../../faults/journal/index.ts";
import { CHECK_INSTANCE, COMMAND_INSTANCE } from "../../faults/table/index.ts";
import { endpointOf, isSecure } from "../../lib/host/index.ts";
import { type Address, RelayProcess, type Route, type StoreTls } from "../relay/index.ts";
import { COMMAND_USER, writeCommandKubeconfig } from "./files.ts";

// Gives the command, or each replica of it or of a service, and the user's check, an identity that needs nothing of the program: its own ports and its own
// kubeconfig. Except for the check, these addresses lead through the relay.

export interface RunningCluster {
  readonly spec: ClusterSpec;
  readonly dataDir: string;
  readonly tempDir: string;
  /** This environment points any command to the cluster. */
  readonly env: NodeJS.ProcessEnv;
}

export interface ConnectedInstances {
  /** These are in the order of the instances' names. */
  readonly envs: readonly NodeJS.ProcessEnv[];
  /** The requests that are made with this environment are not judged. */
  readonly hookEnv: NodeJS.ProcessEnv;
  readonly relay: RelayProcess;
}

export interface Instances {
  /** These variables make the masters open the ports. */
  readonly mastersEnv: NodeJS.ProcessEnv;
  /** Starts the relay, which the caller must stop. */
  connect(cluster: RunningCluster): Promise<ConnectedInstances>;
}

interface Instance extends InstancePorts {
  readonly apiRelayPort?: number;
}
interface Prepared {
  readonly env: NodeJS.ProcessEnv;
  readonly routes: readonly Route[];
}

function toAddress(url: string): Address {
  const endpoint = endpointOf(url);
  if (endpoint.kind !== "tcp") throw new Error(`${url} has no port`);
  return { host: endpoint.host, port: endpoint.port };
}

function findStoreTls({ name, tls }: MasterSpec, dataDir: string, secret = ""): StoreTls | undefined {
  if (tls?.client === undefined) return undefined;
  const { client } = tls;
  if (client.kind === "auto")
    return { files: { kind: "files", ...ownCertificate(masterDirectory(dataDir, name), "client") }, versions: tls, secret };
  return { files: client.kind === "cluster" ? clusterCertificate(dataDir) : client, versions: tls, secret };
}

function prepareStore(instance: Instance, { spec, dataDir }: RunningCluster): Prepared {
  const { masters } = spec;
  const addresses = toInstanceAddresses(instance, masters);
  const routes = masters.flatMap((master): readonly Route[] => {
    const { name, serving } = master;
    const { url = "", clientUrl = "" } = addresses.get(name) ?? {};
    const party = { side: "store", instance: instance.name, master: name, allowedUsers: serving?.allowedUsers ?? [] } as const;
    const tls = isSecure(url) ? findStoreTls(master, dataDir, instance.relaySecret) : undefined;
    return url === clientUrl ? [] : [{ ...party, tls, listen: toAddress(toStoreBindUrl(spec, clientUrl)), target: toAddress(url) }];
  });
  if (addresses.size === 0) return { env: {}, routes };
  const endpoints = [...addresses.values()].map(({ clientUrl }) => toOpenStoreUrl(spec, clientUrl)).join();
  // `trimast kv` would otherwise take the shared ports from the data directory.
  return { env: { ETCD_ENDPOINTS: endpoints, TRIMAST_ENDPOINTS: endpoints }, routes };
}

function prepareApi({ name, apiRelayPort }: Instance, { spec, dataDir }: RunningCluster, directory: string): Prepared {
  const written = writeCommandKubeconfig({
    spec,
    dataDir,
    directory,
    user: name === COMMAND_INSTANCE ? COMMAND_USER : name,
    port: apiRelayPort,
  });
  if (written === undefined) return { env: {}, routes: [] };
  const target = toAddress(written.server);
  const route = { side: "api", instance: name, target, identity: written.identity } as const;
  const env = { KUBECONFIG: written.path };
  return {
    env,
    routes:
      apiRelayPort === undefined
        ? []
        : [{ ...route, listen: { host: toAddress(toApiBindUrl(spec, written.server)).host, port: apiRelayPort } }],
  };
}

function prepareInstance(instance: Instance, cluster: RunningCluster): Prepared {
  // A container engine takes a colon in a path for the end of that path.
  const directory = instance.name === COMMAND_INSTANCE ? cluster.tempDir : join(cluster.tempDir, instance.name.replace(":", "-"));
  mkdirSync(directory, { recursive: true });
  const [store, api] = [prepareStore(instance, cluster), prepareApi(instance, cluster, directory)];
  // This variable also tells the processes of one instance from those of another, when they are stopped.
  const marker = { KUBECACHEDIR: join(directory, "kubectl-cache") };
  return { env: { ...cluster.env, ...store.env, ...api.env, ...marker }, routes: [...store.routes, ...api.routes] };
}

/** The ports are chosen before the cluster's size is known. */
async function reserveRelayed(name: string): Promise<Instance> {
  const [apiRelayPort = 0, ...ports] = await freePorts(1 + 2 * MASTERS_MAX);
  return { name, ports: ports.slice(0, MASTERS_MAX), relayPorts: ports.slice(MASTERS_MAX), apiRelayPort, relaySecret: randomUUID() };
}

export async function reserveInstances(names: readonly string[], hasHooks: boolean): Promise<Instances> {
  const replicas: Instance[] = [];
  for (const name of names) replicas.push(await reserveRelayed(name));
  const checks = hasHooks ? [{ name: CHECK_INSTANCE, ports: await freePorts(MASTERS_MAX) }] : [];
  return {
    mastersEnv: { [INSTANCES_VARIABLE]: JSON.stringify([...checks, ...replicas]) },
    connect: async (cluster) => {
      const prepared = replicas.map((replica) => prepareInstance(replica, cluster));
      const [hookEnv = cluster.env] = checks.map((check) => prepareInstance(check, cluster).env);
      const relay = await RelayProcess.start({ dataDir: cluster.dataDir, routes: prepared.flatMap(({ routes }) => routes) });
      return { relay, envs: prepared.map(({ env }) => env), hookEnv };
    },
  };
}
