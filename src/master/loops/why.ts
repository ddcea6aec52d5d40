import { existsSync } from "node:fs";
import { readClusterFile, schedulerCopyPath } from "../../cluster/directory/index.ts";
import { explainPod, type PodExplanation, type Profiles } from "../../control-plane/scheduler/index.ts";
import { httpsTransport, RestClient, readKubeconfig, TransportError } from "../../kube/client/index.ts";
import { createNodeClock, createNodeLog, createNodeRandom } from "../../lib/host/node/index.ts";
import { readSchedulerConfig } from "./scheduler-config.ts";

/** Without a quorum, the API holds reads much longer than a person waits. */
const WHY_MS_MAX = 15_000;

export class ApiUnreachable extends Error {
  override readonly name = "ApiUnreachable";
}

/** Prefers the copy from the cluster's start, because the user's file may have been edited since the scheduler read it. */
function readProfiles(dataDir: string): { readonly profiles?: Profiles } {
  const file = readClusterFile(dataDir)?.spec.schedulerConfig;
  if (file === undefined) return {};
  const copy = schedulerCopyPath(dataDir);
  return { profiles: readSchedulerConfig(existsSync(copy) ? copy : file) };
}

/** Returns each scheduler plugin's verdict on each node for a pod. Rejects if there is no such pod, or with `ApiUnreachable`. */
export async function whyPod(dataDir: string, kubeconfig: string, namespace: string, name: string): Promise<PodExplanation> {
  const clock = createNodeClock();
  const transport = httpsTransport(readKubeconfig(kubeconfig));
  const signal = AbortSignal.timeout(WHY_MS_MAX);
  try {
    const client = new RestClient({ transport, clock, userAgent: "trimast" });
    const log = createNodeLog({ level: "error" });
    return await explainPod({ client, clock, random: createNodeRandom(), log, namespace, name, signal, ...readProfiles(dataDir) });
  } catch (error) {
    if (signal.aborted) throw new ApiUnreachable(`the API did not answer within ${WHY_MS_MAX / 1_000} s`);
    throw error instanceof TransportError ? new ApiUnreachable(`cannot reach the API: ${error.message}`) : error;
  } finally {
    transport.close();
  }
}
