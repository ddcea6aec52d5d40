import { readFileSync } from "node:fs";
import { join } from "node:path";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { TestApi } from "../../kit/api.ts";
import { until } from "../../kit/until.ts";
import { NewWork, REPLICAS } from "./new-work.ts";
import { clientOf } from "./run.ts";
import { insist } from "./workload.ts";

const OUTAGES = 3;
/** The survivor keeps its Leases for 30 to 40 s without renewing them, and then still awaits its running attempt. */
const OUTAGE_MS_MAX = 120_000;

function countLostLeases(api: TestApi, master: string | undefined): number {
  const lines = readFileSync(join(api.directory, "logs", `${master}.log`), "utf8").split("\n");
  return lines.filter((line) => line.includes("lease lost") && line.includes("kube-controller-manager")).length;
}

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
      const lostBefore = countLostLeases(api, before?.holderIdentity);
      await api.trimast("kill", ...["m1", "m2", "m3"].filter((name) => name !== before?.holderIdentity));
      await until("the survivor gives up its Lease", () => countLostLeases(api, before?.holderIdentity) > lostBefore, OUTAGE_MS_MAX);
      await api.trimast("start", "--all");
      await until("the controllers begin a new term", async () => (await readLease())?.leaseTransitions !== before?.leaseTransitions);
      progress(`outage ${outage}, Lease from ${before?.holderIdentity} to ${(await readLease())?.holderIdentity}: ${await replacePods()}`);
    }
  } finally {
    await api.stop();
  }
}
