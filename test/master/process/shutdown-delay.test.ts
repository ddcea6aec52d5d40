import { expect, test } from "vitest";
import { defaultClusterSpec, type MasterSpec } from "../../../src/cluster/settings/index.ts";
import { findShutdownDelayMs } from "../../../src/master/process/shutdown-delay.ts";

const BALANCER = "https://192.0.2.10:6443";

test.each([
  { name: "no shared address", settings: {}, delayMs: 0 },
  { name: "the shared socket of up", settings: { front: "https://127.0.0.1:6443" }, delayMs: 0 },
  { name: "an address that the masters hold", settings: { front: BALANCER, holdFront: true }, delayMs: 0 },
  { name: "a virtual IP at which it listens", settings: { front: BALANCER }, listens: true, delayMs: 0 },
  { name: "a load balancer", settings: { front: BALANCER }, delayMs: 7_000 },
  { name: "a load balancer on another port", settings: { front: "https://192.0.2.10:443" }, delayMs: 7_000 },
  { name: "a load balancer and a setting of zero", settings: { front: BALANCER, shutdownDelayMs: 0 }, delayMs: 0 },
  { name: "a setting", settings: { shutdownDelayMs: 2_000 }, listens: true, delayMs: 2_000 },
])("a master with $name waits $delayMs ms", async ({ settings, listens = false, delayMs }) => {
  const { front: _, ...cluster } = defaultClusterSpec(3);
  const master = { ...cluster.masters[0], apiUrl: "https://192.0.2.1:6443" } as MasterSpec;
  expect(await findShutdownDelayMs({ ...cluster, ...settings }, master, listens)).toBe(delayMs);
});
