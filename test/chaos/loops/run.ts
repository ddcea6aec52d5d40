import { cpSync, mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type ApiObject, fromKubeconfig, httpsTransport, RestClient } from "../../../src/kube/client/index.ts";
import { createNodeClock, createNodeLog } from "../../../src/lib/host/node/index.ts";
import { historiesOf } from "../../guarantees/play/play.ts";
import { playOnProcesses } from "../../guarantees/play/real.ts";
import { faultsOf, saveRecording } from "../../guarantees/recordings.ts";
import { TestApi } from "../../kit/api.ts";
import { withFindings } from "../../kit/violation.ts";
import { verbsOf } from "../attack.ts";
import { cacheDifferences } from "../caches/run.ts";
import { awayForLong } from "./away.ts";
import { type LoopsCluster, type LoopsOptions, NODE_COUNT, playLoops } from "./campaign.ts";
import { NodesProcess } from "./nodes.ts";
import { isGoodLoops, type LoopsReport } from "./report.ts";

export interface LoopsChaosOptions extends LoopsOptions {
  /** At the end some nodes are away until their pods are put out: that takes a minute or two. */
  readonly isAwayToo?: boolean;
  /** The random histories of test/guarantees run under the same faults, which takes at least a minute. */
  readonly hasHistories?: boolean;
}

/** The campaign on real processes. A run that fails keeps its evidence. */
export async function runLoopsChaos(options: LoopsChaosOptions): Promise<LoopsReport> {
  const api = await TestApi.start(3, { loops: true, nodes: NODE_COUNT });
  try {
    const report = await attackAndCheck(api, options);
    if (isGoodLoops(report)) return report;
    const kept = keep(api.directory, report.stuck);
    if (report.histories !== undefined) saveRecording(join(kept, "histories.json.br"), report.histories);
    return { ...report, kept };
  } catch (error) {
    throw withFindings(error, [`the logs are kept in ${keep(api.directory, [])}`]);
  } finally {
    await api.stop();
  }
}

async function attackAndCheck(api: TestApi, options: LoopsChaosOptions): Promise<LoopsReport> {
  const nodes = new NodesProcess(api, 1);
  const cluster: LoopsCluster = {
    masters: verbsOf(api),
    nodes,
    log: createNodeLog({ level: "error" }),
    client: () => clientOf(api),
    ...(options.isAwayToo && { encore: (client: RestClient) => awayForLong(api, client, options.progress) }),
  };
  try {
    const playing = options.hasHistories ? playOnProcesses(cluster.client(), historiesOf(options.seed)) : undefined;
    const [report, histories] = await Promise.all([playLoops(cluster, options), playing]);
    const broken = [...report.broken, ...(await cacheDifferences(api))];
    return histories === undefined ? { ...report, broken } : { ...report, histories, broken: [...broken, ...faultsOf(histories)] };
  } finally {
    nodes.end();
  }
}
export const clientOf = (api: TestApi): RestClient =>
  new RestClient({
    transport: httpsTransport(fromKubeconfig(readFileSync(api.kubeconfig, "utf8"), { directory: api.directory })),
    clock: createNodeClock(),
    userAgent: "chaos",
  });

/** Copies the logs of a cluster's directory beside the stuck objects, and returns where they are. */
export function keep(clusterDirectory: string, stuck: readonly ApiObject[]): string {
  const directory = mkdtempSync(join(tmpdir(), "trimast-stuck-"));
  cpSync(join(clusterDirectory, "logs"), join(directory, "logs"), { recursive: true });
  writeFileSync(join(directory, "objects.json"), JSON.stringify(stuck, undefined, 2));
  return directory;
}
