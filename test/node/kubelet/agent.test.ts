import { expect, test } from "vitest";
import type { RestClient } from "../../../src/kube/client/index.ts";
import type { Clock } from "../../../src/lib/host/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { NodeAgent, readMachine } from "../../../src/node/kubelet/agent/index.ts";
import { MemoryCri } from "../../kit/memory-cri.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { until } from "../../kit/until.ts";

test("a node whose conditions change while it renews its lease still renews it once a period", async () => {
  const clock = new MovableClock();
  let renewals = 0;
  let answer = (): void => {};
  const node = { metadata: { name: "n1", uid: "u" }, spec: { podCIDR: "10.0.0.0/24" } };
  const resource = {
    create: async () => node,
    patch: async () => node,
    unread: {
      patch: () => {
        renewals++;
        return new Promise<void>((resolve) => {
          answer = resolve;
        });
      },
    },
  };
  const client = { resource: () => resource } as unknown as RestClient;
  const agent = new NodeAgent({
    ...{
      client,
      clock,
      log: SILENT,
      events: { event: () => {} },
      cri: new MemoryCri(() => clock.wallMs()),
      name: "n1",
      machine: await readMachine("/"),
    },
    ...{
      address: "127.0.0.1",
      port: 1,
      version: "v1",
      pressures: () => [],
      volumesInUse: () => [],
      devices: () => ({ capacity: {}, allocatable: {} }),
    },
  });
  const settle = () => new Promise((resolve) => setTimeout(resolve, 50));
  const registered = agent.register();
  await until("the lease is renewed", () => renewals === 1);
  answer();
  await registered;
  clock.advance(10_000);
  await until("it is renewed again", () => renewals === 2);
  agent.tell();
  await settle();
  expect(renewals).toBe(2);
  answer();
  await until("the change is told", () => renewals === 3);
  answer();
  await settle();
  clock.advance(10_000);
  await settle();
  expect(renewals).toBe(4);
  answer();
  await agent.stop();
});

test("a node whose runtime is gone for long says so until it is back", async () => {
  const clock = new MovableClock();
  const told: { conditions?: readonly { type: string; status: string; message: string }[] }[] = [];
  const node = { metadata: { name: "n1", uid: "u" }, spec: { podCIDR: "10.0.0.0/24" } };
  const patch = async (_name: string, _kind: string, { status }: { readonly status?: (typeof told)[0] }) => {
    if (status !== undefined) told.push(status);
    return node;
  };
  const client = { resource: () => ({ create: async () => node, patch, unread: { patch: async () => node } }) } as unknown as RestClient;
  const cri = new MemoryCri(() => clock.wallMs());
  const info = cri.info.bind(cri);
  const about = { address: "127.0.0.1", port: 1, version: "v1", pressures: () => [], volumesInUse: () => [] };
  const devices = () => ({ capacity: {}, allocatable: {} });
  const agent = new NodeAgent({
    client,
    clock,
    log: SILENT,
    events: { event: () => {} },
    cri,
    name: "n1",
    machine: await readMachine("/"),
    ...about,
    devices,
  });
  const ready = (): string => {
    const condition = told.at(-1)?.conditions?.find(({ type }) => type === "Ready");
    return `${condition?.status} ${condition?.message}`;
  };
  /** Until the agent has seen it: a round begins when the clock says so. */
  const pass = async (expected: string): Promise<void> => {
    await until(expected, () => {
      clock.advance(10_000);
      return ready() === expected;
    });
  };
  await agent.register();
  expect(ready()).toBe("True kubelet is posting ready status");
  cri.info = () => Promise.reject(new Error("connection refused"));
  await pass("False container runtime is down");
  cri.info = info;
  await pass("True kubelet is posting ready status");
  await agent.stop();
});

test("a node that was marked as unknown reports its status with the next renewal, although nothing changed on it", async () => {
  const clock = new MovableClock();
  const counts = { reports: 0, renewals: 0 };
  const node = { metadata: { name: "n1", uid: "u" }, spec: { podCIDR: "10.0.0.0/24" } };
  const patch = async (_name: string, _kind: string, { status }: { readonly status?: object }) => {
    counts.reports++;
    return { ...node, status };
  };
  const unread = { patch: async () => void counts.renewals++ };
  const client = { resource: () => ({ create: async () => node, patch, unread }) } as unknown as RestClient;
  const about = { address: "127.0.0.1", port: 1, version: "v1", pressures: () => [], volumesInUse: () => [] };
  const devices = () => ({ capacity: {}, allocatable: {} });
  const cri = new MemoryCri(() => clock.wallMs());
  const agent = new NodeAgent({
    client,
    clock,
    log: SILENT,
    events: { event: () => {} },
    cri,
    name: "n1",
    machine: await readMachine("/"),
    ...about,
    devices,
  });
  /** Reports in so many rounds. */
  const reportsIn = async (rounds: number): Promise<number> => {
    const before = { ...counts };
    for (let round = 1; round <= rounds; round++) {
      clock.advance(10_000);
      await until("the lease is renewed", () => counts.renewals >= before.renewals + round);
      await new Promise((resolve) => setImmediate(resolve));
    }
    return counts.reports - before.reports;
  };
  await agent.register();
  await reportsIn(2);
  expect(await reportsIn(2)).toBe(0);
  await agent.see({ ...node, status: { conditions: [{ type: "Ready", status: "Unknown" }] } } as never);
  expect(await reportsIn(3)).toBe(1);
  await agent.stop();
});

test("a node is ready as soon as it has its part of the pods' network", async () => {
  const machine = createNodeClock();
  // Only what is due at once happens: the next round would be later.
  const clock: Clock = {
    monotonicMs: () => machine.monotonicMs(),
    wallMs: () => machine.wallMs(),
    soon: (run) => machine.soon(run),
    after: (ms, run) => (ms === 0 ? machine.after(0, run) : { cancel: () => {} }),
  };
  const told: string[] = [];
  const node = { metadata: { name: "n1", uid: "u" }, spec: {} };
  const patch = async (
    _name: string,
    _kind: string,
    { status }: { readonly status?: { conditions?: { type: string; status: string }[] } },
  ) => {
    const ready = status?.conditions?.find(({ type }) => type === "Ready")?.status;
    if (ready !== undefined) told.push(ready);
    return node;
  };
  const client = { resource: () => ({ create: async () => node, patch, unread: { patch: async () => node } }) } as unknown as RestClient;
  const cri = new MemoryCri(() => clock.wallMs());
  const info = cri.info.bind(cri);
  let hasRange = false;
  cri.info = async () => {
    const network = { type: "NetworkReady", isOk: hasRange, reason: "NetworkPluginNotReady", message: "no range" } as const;
    const { conditions, ...others } = await info();
    return { ...others, conditions: [...conditions.filter(({ type }) => type !== "NetworkReady"), network] };
  };
  cri.setPodCidr = async () => {
    hasRange = true;
  };
  const about = { address: "127.0.0.1", port: 1, version: "v1", pressures: () => [], volumesInUse: () => [] };
  const devices = () => ({ capacity: {}, allocatable: {} });
  const agent = new NodeAgent({
    client,
    clock,
    log: SILENT,
    events: { event: () => {} },
    cri,
    name: "n1",
    machine: await readMachine("/"),
    ...about,
    devices,
  });
  await agent.register();
  expect(told).toEqual(["False"]);
  await agent.see({ ...node, spec: { podCIDR: "10.0.0.0/24" } } as never);
  await until("it says so", () => told.length > 1);
  expect(told.at(-1)).toBe("True");
  await agent.stop();
});
