import { expect, test } from "vitest";
import { getOwnEndpoint } from "../../../src/master/process/api/api.ts";
import {
  DISK_GRACE_MS,
  FAST_MASTER_WAIT_MS,
  FAST_MASTER_WAIT_MS_MAX,
  NO_QUORUM_WATCH_LIFETIME_MS,
  OTHERS_UNKNOWN_WATCH_LIFETIME_MS,
  type OtherMastersState,
  PROBE_INTERVAL_MS,
  StepAside,
} from "../../../src/master/process/api/step-aside.ts";
import type { Sickness, Suspicion } from "../../../src/store/etcd/member/index.ts";
import { ManualClock } from "../../kube/client/manual-clock.ts";
import { silent } from "../../kube/client/scripted.ts";

function master(others: OtherMastersState) {
  const clock = new ManualClock();
  const acts: string[] = [];
  let changed = (): void => {};
  const health = {
    sickness: undefined as Sickness | undefined,
    suspicion: undefined as Suspicion | undefined,
    onChange: (run: () => void) => {
      changed = run;
      return { stop: () => {} };
    },
  };
  const world = { others, asked: 0, areSlow: false };
  new StepAside({
    health,
    host: { clock, log: silent },
    probeOtherMasters: async (path) => {
      world.asked++;
      return world.areSlow && path.includes("unlessSlow") ? "noneReady" : world.others;
    },
    stepAside: (why) => acts.push(`aside ${why}`),
    comeBack: () => acts.push("back"),
    sendAway: ({ endsWatches }) => acts.push(endsWatches ? "end watches" : "goaway"),
  });
  const become = async (sickness: Sickness | undefined, forMs: number): Promise<void> => {
    health.sickness = sickness;
    changed();
    await clock.advance(forMs);
  };
  const suspect = (suspicion: Suspicion | undefined, forMs: number): Promise<void> => {
    health.suspicion = suspicion;
    return become(undefined, forMs);
  };
  return { acts, world, become, suspect, clock };
}

test("a sick master steps aside once while another is ready, and asks no more when it is healthy", async () => {
  const { acts, world, become, clock } = master("ready");
  await become("noLeader", 60_000);
  await become(undefined, 1);
  const { asked } = world;
  await clock.advance(60_000);
  expect([acts, world.asked]).toEqual([["aside noLeader", "back"], asked]);
});

test.each([
  ["behind", []],
  ["diskStalled", []],
  ["noLeader", ["aside noLeader"]],
] as const)("while the others are slow too, a master that is %s at first does %j", async (sickness, expected) => {
  const { acts, world, become, clock } = master("ready");
  world.areSlow = true;
  await become(sickness, (FAST_MASTER_WAIT_MS[sickness] ?? 2_000) - 1_000);
  expect(acts).toEqual(expected);
  await clock.advance(2_000);
  expect(acts.at(-1)).toBe(`aside ${sickness}`);
});

test.each([
  [{ isCutOff: true }, "ready", ["aside noLeader", "back"]],
  [{ isCutOff: true }, "noneReady", []],
  [{ isCutOff: true }, "inconclusive", []],
  [{ silentLeader: "m2" }, "ready", []],
] as const)("a healthy master with the suspicion %j finds the others %s, and does %j", async (suspicion, others, expected) => {
  const { acts, suspect } = master(others);
  await suspect(suspicion, 1_500);
  await suspect(undefined, 1_000);
  expect(acts).toEqual(expected);
});

test("a master whose reason keeps changing does not wait longer for a fast master", async () => {
  const { acts, world, become } = master("ready");
  world.areSlow = true;
  for (let elapsedMs = 0; elapsedMs <= FAST_MASTER_WAIT_MS_MAX; elapsedMs += 4_000) {
    expect(acts).toEqual([]);
    await become("diskStalled", 3_000);
    await become("behind", 1_000);
  }
  expect(acts).toEqual(["aside diskStalled"]);
});

test("it serves again when the last ready master fails", async () => {
  const { acts, world, become, clock } = master("ready");
  await become("behind", 1);
  world.others = "noneReady";
  await clock.advance(2 * PROBE_INTERVAL_MS);
  expect(acts).toEqual(["aside behind", "back"]);
});

test("without any quorum it goes on, and ends watches as late as kube-apiserver", async () => {
  const { acts, become, clock } = master("noneReady");
  await become("noLeader", NO_QUORUM_WATCH_LIFETIME_MS - 1_000);
  expect(acts).toEqual([]);
  await clock.advance(2_000);
  expect(acts).toEqual(["end watches"]);
});

test("if it reaches no other master, it sends clients away but refuses none", async () => {
  const { acts, become } = master("inconclusive");
  await become("noLeader", OTHERS_UNKNOWN_WATCH_LIFETIME_MS + 1_000);
  expect(acts).toEqual(["goaway", "end watches"]);
});

test("one slow write, and any sickness of the only master, cost clients nothing", async () => {
  const [brief, alone] = [master("ready"), master("noOtherMasters")];
  await brief.become("diskStalled", DISK_GRACE_MS - 1);
  await brief.become(undefined, 60_000);
  await alone.become("diskStalled", 60_000);
  expect([brief.acts, alone.acts]).toEqual([[], []]);
});

test.each([
  { name: "beside a virtual address", url: "https://192.0.2.1:6443", other: "https://192.0.2.2:6443", ip: "192.0.2.1" },
  { name: "not if ports differ", url: "https://192.0.2.1:6443", other: "https://192.0.2.2:6444", ip: undefined },
  { name: "not on loopback", url: "https://127.0.0.1:6443", other: "https://127.0.0.2:6443", ip: undefined },
])("the endpoints have a master's own address: $name", ({ url, other, ip }) => {
  expect(getOwnEndpoint({ url, front: "https://192.0.2.100:6443", others: [other] })?.ip).toBe(ip);
});
