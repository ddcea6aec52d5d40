import { randomUUID } from "node:crypto";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { lacks } from "../../kit/needs.ts";
import { until } from "../../kit/until.ts";
import { missingForContainers, TestMachine } from "../../node/containers/machine.ts";
import { CONTAINER, POD } from "../../node/containers/samples.ts";
import { describeDoubles, listProcesses, MARK, podProcesses } from "./processes.ts";

describe.skipIf(lacks(missingForContainers()))("counting the containers of a pod", () => {
  let machine: TestMachine;
  let pod: string;
  beforeAll(async () => {
    machine = await TestMachine.start();
    pod = await machine.runtime.runPodSandbox(POD, "");
  });
  afterAll(() => machine.stop());

  const processesOf = (uid: string) => listProcesses().filter(({ command }) => command.includes(`${MARK}${uid}`));
  /** Starts a shell whose forked child never calls exec, and so keeps the shell's command line. */
  async function startForking(uid: string, attempt: number): Promise<string> {
    const before = processesOf(uid).length;
    const command = ["sh", "-c", `(sleep 1000; :) & wait # ${machine.base} ${MARK}${uid}`];
    const id = await machine.runtime.createContainer(pod, { ...CONTAINER, name: uid, attempt, command }, POD);
    await machine.runtime.startContainer(id);
    await until("the shell has forked", () => processesOf(uid).length === before + 2);
    return id;
  }
  const doublesOf = (uid: string, listed = listProcesses()) =>
    describeDoubles(podProcesses(machine.base, listed).containers).filter((line) => line.includes(uid));

  test("a shell and its forked child are one container, and a second container is reported with both processes", async () => {
    const uid = randomUUID();
    await startForking(uid, 0);
    expect(podProcesses(machine.base).containers.get(uid)).toHaveLength(1);
    expect(doublesOf(uid)).toEqual([]);
    await startForking(uid, 1);
    const conmons = listProcesses().filter(({ command }) => /^\S*conmon /.test(command));
    const shells = processesOf(uid).filter(({ parent }) => conmons.some(({ pid }) => pid === parent));
    const names = shells.map(({ pid, parent }) => `process ${pid} (child of ${parent})`);
    expect(doublesOf(uid)).toEqual([`pod ${uid} had 2 containers at once: ${names.join(", ")}`]);
  });

  test("a container that lost its supervisor still counts", async () => {
    const uid = randomUUID();
    await startForking(uid, 0);
    const [first] = podProcesses(machine.base).containers.get(uid) ?? [];
    const supervisor = listProcesses().find(({ pid, command }) => pid === first?.parent && command.includes(machine.base));
    process.kill(supervisor?.pid as number, "SIGKILL");
    await until("it has another parent", () => processesOf(uid).every(({ parent }) => parent !== supervisor?.pid));
    await startForking(uid, 1);
    expect(doublesOf(uid)).toHaveLength(1);
  });

  test("a container that ended while ps ran does not count beside its successor", async () => {
    const uid = randomUUID();
    const id = await startForking(uid, 0);
    const listedEarly = processesOf(uid);
    await machine.runtime.stopContainer(id, 0);
    await startForking(uid, 1);
    expect(doublesOf(uid, [...listedEarly, ...processesOf(uid)])).toEqual([]);
  });
});
