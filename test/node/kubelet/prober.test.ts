import { expect, test } from "vitest";
import type { Container } from "../../../src/kube/api/index.ts";
import { CriError } from "../../../src/node/cri/api/index.ts";
import { Prober } from "../../../src/node/kubelet/probes/index.ts";
import { ManualClock } from "../../control-plane/scheduler/manual-clock.ts";
import { MemoryCri } from "../../kit/memory-cri.ts";

test("a container that is not ready is asked again soon, and one that is ready every period", async () => {
  const clock = new ManualClock();
  const cri = new MemoryCri(() => 0);
  const times = { periodSeconds: 10, timeoutSeconds: 1, successThreshold: 1, failureThreshold: 2 };
  const container = { name: "c", readinessProbe: { ...times, exec: { command: ["check"] } } } as unknown as Container;
  const asked: number[] = [];
  const prober = new Prober({
    ...{ clock, target: { cri, container, containerId: "c", ip: "127.0.0.1" }, initial: { isStarted: true, isReady: false } },
    ...{ probed: () => void asked.push(clock.monotonicMs() / 1_000), changed: () => undefined, tell: () => undefined },
  });
  const after = async (seconds: number, exitCode: number): Promise<readonly number[]> => {
    cri.commands.set("check", exitCode);
    for (let i = 0; i <= seconds; i++) {
      clock.advance(i === 0 ? 0 : 1_000);
      await new Promise(setImmediate);
    }
    return asked.splice(0);
  };
  expect(await after(30, 1)).toEqual([0, 1, 3, 7, 15, 25]);
  expect(await after(20, 0)).toEqual([35, 45]);
  expect(await after(20, 1)).toEqual([55, 65, 67]);
  prober.stop();
});

test("each probe's delay counts from the container's start, also behind a startup probe", async () => {
  const clock = new ManualClock();
  const cri = new MemoryCri(() => 0);
  const asked: string[] = [];
  cri.execSync = async (_id: string, [command = ""]: readonly string[]) => {
    asked.push(`${clock.monotonicMs() / 1_000} ${command}`);
    return { exitCode: command === "alive" ? 1 : 0, stdout: Buffer.alloc(0), stderr: Buffer.alloc(0) };
  };
  const probe = (command: string, initialDelaySeconds: number) => ({
    ...{ exec: { command: [command] }, initialDelaySeconds, periodSeconds: 2, timeoutSeconds: 1, successThreshold: 1, failureThreshold: 2 },
  });
  const container = { name: "c", startupProbe: probe("started", 3), livenessProbe: probe("alive", 4) } as unknown as Container;
  const prober = new Prober({
    ...{ clock, target: { cri, container, containerId: "c", ip: "127.0.0.1" }, initial: { isStarted: false, isReady: false } },
    ...{ changed: () => undefined, tell: () => undefined },
  });
  for (let i = 0; i <= 12; i++) {
    clock.advance(i === 0 ? 0 : 1_000);
    await new Promise(setImmediate);
  }
  expect(asked).toEqual(["3 started", "4 alive", "6 alive"]);
  expect(prober.results.failed).toBe("liveness");
  prober.stop();
});

test("a probe that cannot ask does not count, and is tried again; its command has the container's variables", async () => {
  const clock = new ManualClock();
  const cri = new MemoryCri(() => 0);
  const asked: string[] = [];
  cri.execSync = async (_id: string, command: readonly string[]) => {
    asked.push(command.join(" "));
    throw new CriError("unknown", "no such program");
  };
  const times = { periodSeconds: 2, timeoutSeconds: 1, successThreshold: 1, failureThreshold: 1 };
  const env = [
    { name: "A", value: "1" },
    { name: "FROM", valueFrom: {} },
  ];
  const container = {
    name: "c",
    env,
    livenessProbe: { ...times, exec: { command: ["ask", "$(A)", "$(FROM)", "$(NONE)"] } },
  } as unknown as Container;
  const told = new Set<string>();
  const prober = new Prober({
    ...{ clock, target: { cri, container, containerId: "c", ip: "127.0.0.1" }, initial: { isStarted: true, isReady: true } },
    ...{ changed: () => undefined, tell: (_: string, message: string) => void told.add(message) },
  });
  for (let i = 0; i <= 4; i++) {
    clock.advance(i === 0 ? 0 : 1_000);
    await new Promise(setImmediate);
  }
  expect(asked).toEqual(Array(3).fill("ask 1  $(NONE)"));
  expect([...told]).toEqual(["Liveness probe errored and resulted in unknown state: no such program"]);
  expect(prober.results.failed).toBeUndefined();
  prober.stop();
});
