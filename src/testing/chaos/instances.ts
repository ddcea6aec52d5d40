import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { freePorts } from "../../cluster/processes/index.js";
import { type ClusterSpec, MASTERS_MAX } from "../../cluster/settings/index.js";
import { INSTANCES_VARIABLE, type InstancePorts, toInstanceUrls } from "../../faults/journal/index.js";
import { CHECK_INSTANCE, toReplicaName } from "../../faults/table/index.js";
import type { ApplicationOptions } from "./application.js";
import { writeCommandKubeconfig } from "./files.js";

// Gives each replica, and the user's check, an identity that needs nothing of the program: its own ports and its own kubeconfig.

export interface RunningCluster {
  readonly spec: ClusterSpec;
  readonly dataDir: string;
  readonly tempDir: string;
  /** This environment points any command to the cluster. */
  readonly env: NodeJS.ProcessEnv;
}

export interface Instances {
  /** These variables make the masters open the ports. */
  readonly mastersEnv: NodeJS.ProcessEnv;
  prepareEnvironments(cluster: RunningCluster): Pick<ApplicationOptions, "replicaEnvs" | "hookEnv">;
}

function prepareEnvironment(instance: InstancePorts, { spec, dataDir, tempDir, env }: RunningCluster): NodeJS.ProcessEnv {
  const directory = join(tempDir, instance.name);
  mkdirSync(directory);
  const endpoints = [...toInstanceUrls(instance, spec.masters).values()].join();
  return {
    ...env,
    ...writeCommandKubeconfig(spec, dataDir, directory, instance.name),
    KUBECACHEDIR: join(directory, "kubectl-cache"),
    ETCD_ENDPOINTS: endpoints,
    // `trimast kv` would otherwise take the shared ports from the data directory.
    TRIMAST_ENDPOINTS: endpoints,
  };
}

/** Without `replicaCount`, the command may consist of several processes, so it keeps the cluster's usual ports and user. */
export async function reserveInstances(replicaCount: number | undefined): Promise<Instances> {
  // The ports are chosen before the cluster's size is known.
  const reserve = async (name: string): Promise<InstancePorts> => ({ name, ports: await freePorts(MASTERS_MAX) });
  const check = await reserve(CHECK_INSTANCE);
  const replicas: InstancePorts[] = [];
  for (let number = 1; number <= (replicaCount ?? 0); number++) replicas.push(await reserve(toReplicaName(number)));
  return {
    mastersEnv: { [INSTANCES_VARIABLE]: JSON.stringify([check, ...replicas]) },
    prepareEnvironments: (cluster) => {
      const envs = replicaCount === undefined ? [cluster.env] : replicas.map((replica) => prepareEnvironment(replica, cluster));
      return { replicaEnvs: envs.map((env, i) => ({ ...env, TRIMAST_REPLICA: `${i + 1}` })), hookEnv: prepareEnvironment(check, cluster) };
    },
  };
}
