import { expect, test } from "vitest";
import { type Node, RESOURCES } from "../../../src/kube/api/index.ts";
import { assertDefined, seededRandom } from "../../../src/lib/base/index.ts";
import { SimClock } from "../../../src/lib/host/sim/index.ts";
import { HollowNodes, hollowNode } from "../../../src/node/kubelet/index.ts";
import { Masters } from "../masters.ts";
import { SILENT } from "../world.ts";
import { inWorld } from "./run.ts";

const FACTORS = { usual: 1, slow: 3 };

test("slower heartbeats are rarer, and their node answers a false alarm at once but is found dead later", async () => {
  const renewals = { usual: 0, slow: 0 };
  const readiness: string[] = [];
  const world = await inWorld({ seed: 1, members: 1 }, async (stage) => {
    const master = assertDefined(stage.nodes[0], "a master");
    await stage.world.start(master);
    const masters = new Masters(stage, { hasLoops: true });
    await masters.start(master);
    const clock = new SimClock(stage.world.schedule);
    for (const [i, name] of (["usual", "slow"] as const).entries()) {
      const client = masters.client(clock, [master.name], ({ path }) => {
        if (path.includes("/leases")) renewals[name]++;
      });
      const host = { clock, random: seededRandom(i), log: SILENT };
      new HollowNodes({ ...host, client, nodes: [hollowNode(name, i)], version: "v1.36.0", heartbeatFactor: FACTORS[name] }).start();
    }
    const nodes = masters.client(master.clock, [master.name]).resource<Node>(RESOURCES.nodes);
    const recordAfter = async (seconds: number): Promise<void> => {
      await stage.sleep(seconds * 1_000);
      const { items } = await nodes.list();
      const isReady = ({ status }: Node) => status?.conditions?.some((c) => c.type === "Ready" && c.status === "True");
      readiness.push(items.flatMap((node) => (isReady(node) ? [node.metadata.name] : [])).join(" "));
    };
    await recordAfter(90);
    const conditions = [{ type: "Ready", status: "Unknown" }];
    await nodes.patch("slow", "strategic", { status: { conditions } }, { subresource: "status" });
    await recordAfter(1);
    clock.die();
    await recordAfter(65);
    await recordAfter(100);
  });
  expect(world.violation).toBeUndefined();
  expect(readiness).toEqual(["slow usual", "slow usual", "slow", ""]);
  expect(renewals.usual).toBeGreaterThanOrEqual(8);
  expect(renewals.slow).toBeLessThanOrEqual(6);
});
