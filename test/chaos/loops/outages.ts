import { RESOURCES } from "../../../src/kube/api/index.js";
import { pause } from "../../../src/kube/client/index.js";
import { TestApi } from "../../kit/api.js";
import { until } from "../../kit/until.js";
import { NewWork, REPLICAS } from "./new-work.js";
import { clientOf } from "./run.js";
import { insist } from "./workload.js";

const OUTAGES = 3;
/** This outlasts the time for which the survivor keeps its Leases without renewing them. */
const OUTAGE_MS = 30_000;

/** Real masters lose their majority, and only the controllers' master survives. Rejects unless all pods can be replaced after each outage. */
export async function runOutages(progress: (line: string) => void): Promise<void> {
  const api = await TestApi.start(3, { loops: true, nodes: 3 });
  try {
    const client = clientOf(api);
    const leases = client.resource(RESOURCES.leases, "kube-system");
    const readLease = async () => (await insist("the controllers' Lease", () => leases.get("kube-controller-manager"))).spec;
    const work = new NewWork(client);
    const replacePods = async (): Promise<string> => `${REPLICAS} pods were replaced in ${Math.round(await work.playRound(REPLICAS))} ms`;
    await work.deploy();
    progress(`without a fault: ${await replacePods()}`);
    for (let outage = 1; outage <= OUTAGES; outage++) {
      const before = await readLease();
      await api.trimast("kill", ...["m1", "m2", "m3"].filter((name) => name !== before?.holderIdentity));
      await pause(client.clock, OUTAGE_MS);
      await api.trimast("start", "--all");
      await until("the controllers begin a new term", async () => (await readLease())?.leaseTransitions !== before?.leaseTransitions);
      progress(`outage ${outage}, Lease from ${before?.holderIdentity} to ${(await readLease())?.holderIdentity}: ${await replacePods()}`);
    }
  } finally {
    await api.stop();
  }
}
