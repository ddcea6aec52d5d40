import { readFileSync } from "node:fs";
import { fromKubeconfig, httpsTransport, RestClient } from "../../../src/kube/client/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { createNodeClock, createNodeLog } from "../../../src/lib/host/node/index.ts";
import { TestApi } from "../../kit/api.ts";
import { lastSeen } from "../../kit/until.ts";
import { violation, withFindings } from "../../kit/violation.ts";
import { attackMasters } from "../attack.ts";
import { insist } from "../loops/workload.ts";
import { VolumesWitness } from "./witness.ts";
import { makeVolumes, VolumesWorkload } from "./workload.ts";

export interface VolumesChaosOptions {
  readonly seed: number;
  readonly durationMs: number;
  readonly faultsMin: number;
  readonly nodes: number;
  readonly volumesEach: number;
  /** How many applications live at a time; each has one or two claims, and up to three pods. */
  readonly live: number;
  readonly harmMs: number;
  readonly calmMs: number;
  readonly settleMs: number;
  readonly progress: (line: string) => void;
}
export interface VolumesChaosReport {
  readonly seed: number;
  readonly faults: readonly string[];
  readonly applications: number;
  readonly podsPlaced: number;
  readonly volumesRecycled: number;
  readonly settledMs: number;
  readonly unsettled: readonly string[];
  /** Must never have happened. */
  readonly broken: readonly string[];
}
export const isGoodVolumes = (r: VolumesChaosReport): boolean => r.unsettled.length === 0 && r.broken.length === 0;

/** Pods with claims come and go while masters die: a volume has one claim, a claim one volume, and a pod runs where its volumes are. */
export async function runVolumesChaos(options: VolumesChaosOptions): Promise<VolumesChaosReport> {
  const api = await TestApi.start(3, { loops: true, nodes: options.nodes });
  const random = seededRandom(options.seed);
  const clock = createNodeClock();
  const clientOf = (): RestClient =>
    new RestClient({
      transport: httpsTransport(fromKubeconfig(readFileSync(api.kubeconfig, "utf8"), { directory: api.directory })),
      clock,
      userAgent: "chaos",
    });
  let witness: VolumesWitness | undefined;
  try {
    const client = clientOf();
    await makeVolumes(client, { nodes: options.nodes, each: options.volumesEach });
    witness = new VolumesWitness({ client: clientOf(), clock, random: random.fork("witness"), log: createNodeLog({ level: "error" }) });
    const workload = new VolumesWorkload(client, { random: random.fork("workload"), live: options.live });
    const faults: string[] = [];
    const attacked = attackMasters(api, options, random.fork("attack"), faults).finally(() => workload.stop());
    await Promise.all([attacked, workload.run()]);
    const { unsettled, settledMs } = await settle(workload, options.settleMs);
    return {
      seed: options.seed,
      faults,
      applications: workload.made,
      podsPlaced: witness.placed,
      volumesRecycled: workload.recycled,
      settledMs,
      unsettled,
      broken: witness.faults,
    };
  } catch (error) {
    throw withFindings(error, witness?.faults.map(violation) ?? []);
  } finally {
    await witness?.stop();
    await api.stop();
  }
}

async function settle(workload: VolumesWorkload, settleMs: number) {
  const from = performance.now();
  const look = () => insist("pods and claims", () => workload.unsettled());
  const unsettled = await lastSeen(look, ({ length }) => length === 0, { timeoutMs: settleMs, everyMs: 200 });
  return { unsettled, settledMs: Math.round(performance.now() - from) };
}
