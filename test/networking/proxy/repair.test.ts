import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, beforeAll, beforeEach, describe, expect, onTestFinished, test, vi } from "vitest";
import { heldNetwork, ManagedNftTable, type NodeNetwork } from "../../../src/networking/network/index.ts";
import { NftablesPlane } from "../../../src/networking/proxy/index.ts";
import { ProxyHealth } from "../../../src/networking/proxy/proxy-health.ts";
import type { ServiceRule } from "../../../src/networking/proxy/rules/index.ts";
import { missingProgram, missingRoot } from "../../kit/missing.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { lacks } from "../../kit/needs.ts";

function rule(n: number): ServiceRule {
  const target = { kind: "to" as const, backends: [2, 3].map((pod) => ({ address: `10.244.0.${pod}`, port: n })) };
  return {
    ...{ name: `ns/s${n}/tcp/80`, protocol: "tcp", port: 80, clusterIp: `10.96.0.${n}`, nodePort: 30_000 + n, affinitySeconds: 600 },
    ...{ externalIps: [], balancerIps: [], sourceRanges: [], serving: [], keepsClient: false },
    ...{ inside: target, outside: target, outsideFromHere: target },
  };
}

describe.skipIf(lacks(missingRoot() ?? missingProgram("nft", "unshare", "nsenter", "perl")))("a table that another program touches", () => {
  let directory: string;
  let network: NodeNetwork;
  let plane: NftablesPlane;
  const nft = async (command: string) => (await network.run(["nft", command])).stdout;
  const lines = async () => (await nft("list table ip t")).split("\n").sort();
  const apply = (...numbers: number[]) =>
    plane.apply({ rules: numbers.map(rule), ranges: { services: ["10.96.0.0/16"], pods: ["10.244.0.0/24"] } });

  beforeAll(() => {
    directory = mkdtempSync(join(tmpdir(), "trimast-repair-"));
    writeFileSync(join(directory, "net"), "");
    execFileSync("unshare", [`--net=${directory}/net`, "true"]);
    network = heldNetwork(join(directory, "net"));
  });
  beforeEach(async () => {
    plane = new NftablesPlane({ table: "t", linkGroup: 5, podRange: "10.244.0.0/24", network, isOwnPod: () => true });
    await apply(9, 5, 7);
    await apply(3, 5, 9, 200, 4);
  });
  afterAll(() => {
    network.close();
    execFileSync("umount", [join(directory, "net")]);
    rmSync(directory, { recursive: true });
  });

  test.each([
    "flush ruleset",
    "flush table ip t",
    "flush chain ip t translate",
    "insert rule ip t arriving accept",
    "delete element ip t cluster-ips { 10.96.0.5 }",
    "add chain ip t arrived { policy drop; }",
    "add table ip t { flags dormant; }",
  ])("is restored after %s", async (command) => {
    const before = await lines();
    await nft(command);
    expect(await plane.table.repair()).toBe(true);
    await nft("add table ip unrelated; delete table ip unrelated");
    expect(await plane.table.repair()).toBe(false);
    expect(await lines()).toEqual(before);
  });

  test("is restored although a change of ours has succeeded since", async () => {
    await nft("flush chain ip t translate");
    await apply(3);
    expect(await plane.table.repair()).toBe(true);
  });

  test("is not listed until another program changes a rule", async () => {
    const other = new ManagedNftTable(network, "ip other");
    await apply(3, 6);
    await apply(3, 6);
    await other.write(() => "add table ip other\n");
    await other.remove();
    const tried = vi.spyOn(network, "try");
    onTestFinished(() => tried.mockRestore());
    expect(await plane.table.repair()).toBe(false);
    expect(tried.mock.calls.filter(([command]) => command.includes("list table ip t"))).toEqual([]);
    await nft("flush chain ip t translate");
    await apply(3);
    expect(await plane.table.repair()).toBe(true);
  });

  test("is left alone while it is right, with its clients of session affinity, and after its removal", async () => {
    const [, set] = /set (\S+) \{[^}]*dynamic/.exec(await nft("list table ip t")) ?? [];
    await nft(`add element ip t ${set} { 10.244.0.77 }`);
    expect(await plane.table.repair()).toBe(false);
    await plane.remove();
    expect([await plane.table.repair(), await nft("list tables")]).toEqual([false, ""]);
  });

  test("makes the proxy unhealthy until it can be restored", async () => {
    const health = new ProxyHealth(new MovableClock(), ["IPv4"], () => plane.table.isOutOfSync);
    await nft("flush ruleset");
    const failing = vi.spyOn(network, "run").mockRejectedValue(new Error("out of memory"));
    await expect(plane.table.repair().finally(() => failing.mockRestore())).rejects.toThrow("out of memory");
    expect(health.isHealthy).toBe(false);
    await plane.table.repair();
    expect(health.isHealthy).toBe(true);
  });
});
