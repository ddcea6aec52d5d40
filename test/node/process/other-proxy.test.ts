import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, expect, test } from "vitest";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { otherProxy } from "../../../src/node/process/engine-network.ts";

const directory = mkdtempSync(join(tmpdir(), "trimast-cni-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));
/** A machine on which these commands succeed; others are not installed. */
const machine = (...works: readonly string[]) => ({
  ...machineNetwork(),
  try: (command: readonly string[]) =>
    works.includes(command.join(" ")) ? Promise.resolve({ exitCode: 0, stdout: "", stderr: "" }) : Promise.reject(new Error("ENOENT")),
});

test("services are left to kube-proxy, in either of its modes, and to those who made the pods' network", async () => {
  expect(await otherProxy(machine(), join(directory, "none"))).toBeUndefined();
  writeFileSync(join(directory, "10-trimast.conflist"), "{}");
  expect(await otherProxy(machine(), directory)).toBeUndefined();
  for (const table of ["nft list table ip kube-proxy", "iptables -t nat -S KUBE-SERVICES"])
    expect(await otherProxy(machine(table), directory)).toBe("kube-proxy");
  writeFileSync(join(directory, "05-cilium.conflist"), "{}");
  expect(await otherProxy(machine(), directory)).toContain("05-cilium.conflist");
});
