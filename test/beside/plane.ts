import type { RestClient } from "../../src/kube/client/index.ts";
import { type Stage, startCluster } from "../../src/testing/cluster/index.ts";

/** A control plane that scenarios are played against, with hollow nodes. */
export interface Plane {
  readonly client: RestClient;
  /** Lets so much time pass. */
  pause(ms: number): Promise<void>;
  stop(): Promise<void>;
}

export const NODES = 3;
const pods = (does: string): Stage["selector"] => ({
  labels: {},
  annotations: does === "" ? {} : { "beside/does": does },
  owner: "",
  imagePrefixes: [],
});
/** What the hollow nodes do with pods, the same beside both planes: all run and are ready until a scenario ends them, or as their annotation says. */
export const STAGES: readonly Stage[] = [
  { name: "waits", selector: pods("wait"), from: "Pending", delayMs: 0, next: { kind: "stays" } },
  { name: "unready", selector: pods("fail-probes"), from: "Pending", delayMs: 0, next: { kind: "running", notReady: ["*"] } },
  { name: "lingers", selector: pods("linger"), from: "Terminating", delayMs: 0, next: { kind: "stays" } },
  { name: "runs", selector: pods(""), from: "Running", delayMs: 0, next: { kind: "stays" } },
];

/** Trimast in this process and in virtual time: minutes pass as fast as their work is done. */
export async function startTrimast(): Promise<Plane> {
  const cluster = await startCluster({ loops: true, nodes: NODES, stages: STAGES, time: "virtual" });
  return { client: cluster.client, pause: (ms) => cluster.advance(ms), stop: () => cluster.stop() };
}
