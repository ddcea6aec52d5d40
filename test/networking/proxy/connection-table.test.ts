import { expect, test } from "vitest";
import { connectionProblem, machineNetwork } from "../../../src/networking/network/index.ts";
import { ConnectionTable } from "../../../src/networking/proxy/index.ts";
import { until } from "../../kit/until.ts";
import { ManualClock } from "../../kube/client/manual-clock.ts";

test("a table is full when the kernel has little room left in it", () => {
  expect(connectionProblem({ count: 94_000, max: 100_000 })).toBeUndefined();
  expect(connectionProblem({ count: 95_000, max: 100_000 })?.fix).toBe("sysctl -w net.netfilter.nf_conntrack_max=200000");
});

test("it is told of once, and again after there was room", async () => {
  const clock = new ManualClock();
  let count = 0;
  const network = { ...machineNetwork(), run: () => Promise.resolve({ exitCode: 0, stdout: `${count}\n100\n`, stderr: "" }) };
  const told: string[] = [];
  const table = new ConnectionTable({ clock, network, tell: (problem) => void told.push(problem) });
  const look = async (now: number): Promise<number> => {
    count = now;
    await clock.advance(15_000);
    await until("it looks again later", () => clock.pending.length === 1);
    return told.length;
  };
  const seen: number[] = [];
  for (const now of [50, 99, 100, 90, 97, 70, 96]) seen.push(await look(now));
  expect(seen).toEqual([0, 1, 1, 1, 1, 1, 2]);
  expect(told[0]).toContain("(99 of 100)");
  table.close();
});
