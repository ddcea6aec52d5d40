// A master that loses a Lease does not exit, as Kubernetes' processes do. Its next term must still be like a new process's.
import { expect, onTestFinished, test, vi } from "vitest";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { Informer } from "../../../src/kube/client/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { NEW_WORK, NewWork } from "../../chaos/loops/new-work.ts";
import type { Stage } from "../stage.ts";
import { SimulatedCluster } from "./cluster.ts";
import { BINDING_LOSSES, CONTROLLERS, LeaseFaults, SCHEDULER } from "./lease-faults.ts";
import { inWorld } from "./run.ts";
import { WorkMeter } from "./work-meter.ts";

async function start(stage: Stage) {
  const [faults, meter] = [new LeaseFaults(stage), new WorkMeter(stage)];
  const cluster = new SimulatedCluster(stage, seededRandom(1), (handle, node) => faults.intercepting(meter.counting(handle), node), {
    hollowNodes: 2,
  });
  await cluster.masters.startAll();
  const client = cluster.client();
  return { stage, cluster, client, faults, meter, work: new NewWork(client) };
}

async function play(story: (parts: Awaited<ReturnType<typeof start>>) => Promise<void>): Promise<void> {
  const { violation } = await inWorld({ seed: 1, members: 1 }, async (stage) => story(await start(stage)));
  expect(violation).toBeUndefined();
}

test("new work costs the same after the Leases have returned to their master, twice", () =>
  play(async ({ client, faults, meter, work }) => {
    const demandNewWork = await meter.takeBaseline(work);
    for (let times = 0; times < 2; times++) {
      for (const lease of [SCHEDULER, CONTROLLERS]) await faults.loseAndRegain(client, lease);
      await demandNewWork();
    }
  }));

test("an ended term of the scheduler leaves no handler on the informers", () => {
  const { addHandlers } = Informer.prototype;
  const live = new Set();
  const spy = vi.spyOn(Informer.prototype, "addHandlers").mockImplementation(function (this: unknown, handlers, resyncMs) {
    const remove = addHandlers.call(this, handlers, resyncMs);
    live.add(remove);
    return () => live.delete(remove) && remove();
  });
  onTestFinished(() => spy.mockRestore());
  return play(async ({ client, faults, work }) => {
    await work.deploy(1);
    const before = live.size;
    await faults.loseAndRegain(client, SCHEDULER);
    expect([before > 0, live.size]).toEqual([true, before]);
  });
});

test.each(BINDING_LOSSES)("a pod runs although the scheduler lost its Lease $when the $step", (loss) =>
  play(async ({ client, faults, work }) => {
    await work.deploy(1);
    await faults.interruptBinding(client, work, loss);
  }),
);

test.each(["deleted", "created again", "edited"])("the work goes on after the Leases were %s under their holder", (how) =>
  play(async ({ client, work }) => {
    await work.deploy(1);
    const leases = client.resource(RESOURCES.leases, "kube-system");
    for (const name of [SCHEDULER, CONTROLLERS]) {
      const { spec } = await leases.get(name);
      if (how === "edited") await leases.patch(name, "merge", { spec: { leaseTransitions: 7 } });
      else await leases.delete(name);
      if (how === "created again") await leases.create({ metadata: { name }, spec });
    }
    await work.deploy(2);
  }),
);

test("time in which all processes stood still marks no node and evicts no pod, but the time after it does", () =>
  play(async ({ stage, cluster, client, work }) => {
    const [nodes, pods] = [client.resource(RESOURCES.nodes), client.resource(RESOURCES.pods, NEW_WORK)];
    const observe = async () => ({
      ready: (await nodes.list()).items.map(({ status }) => status.conditions?.find(({ type }) => type === "Ready")?.status),
      evicted: (await pods.get("p")).metadata.deletionTimestamp !== undefined,
    });
    await work.deploy(1);
    const tolerations = [{ key: "drain", operator: "Exists", effect: "NoExecute", tolerationSeconds: 45 }];
    await pods.create({ metadata: { name: "p" }, spec: { nodeName: "node-1", tolerations, containers: [{ name: "c", image: "i" }] } });
    await stage.sleep(10_000);
    await nodes.patch("node-1", "merge", { spec: { taints: [{ key: "drain", effect: "NoExecute" }] } });
    cluster.nodes.pause();
    await stage.sleep(6_000);
    stage.leader?.clock.pause();
    await stage.sleep(130_000);
    stage.leader?.clock.resume();
    await stage.sleep(10_000);
    expect(await observe()).toEqual({ ready: ["True", "True"], evicted: false });
    await stage.sleep(50_000);
    expect(await observe()).toEqual({ ready: ["Unknown", "Unknown"], evicted: true });
  }));
