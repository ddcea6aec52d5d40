import { expect, test } from "vitest";
import { defaultClusterSpec } from "../../../src/cluster/settings/index.ts";
import { assertDefined } from "../../../src/lib/base/index.ts";
import { parseCidr } from "../../../src/lib/base/ip/index.ts";
import { checkVipOnMachine, type MachineInfo, type NetworkInterface } from "../../../src/master/held-front/check.ts";
import {
  addressLifetimeSeconds,
  INITIAL_LEASE_STATE,
  leaseTimings,
  type MemberLeaseView,
  planStep,
  type Step,
  updateLeaseState,
} from "../../../src/master/held-front/plan.ts";

const TIMES = leaseTimings(1_000);
const of = (holder: string, modRevision = 1, leaseMs = TIMES.leaseMs) => ({ lease: { holder, modRevision, leaseMs } });
const FULL: Partial<MemberLeaseView> = { noSpaceTerm: 3, isLeader: true };

const stories: Readonly<Record<string, readonly (readonly [nowMs: number, view: Partial<MemberLeaseView>, step: Step])[]>> = {
  "a free lease is claimed, and renewed twice a second": [
    [0, {}, "acquireOrRenewLease"],
    [100, of("me"), "wait"],
    [500, of("me"), "acquireOrRenewLease"],
  ],
  "another's is claimed when it has not changed for its time": [
    [0, of("b"), "removeVip"],
    [2_000, of("b", 2), "removeVip"],
    [4_499, of("b", 2), "removeVip"],
    [4_500, of("b", 2), "acquireOrRenewLease"],
  ],
  "the holder's time counts, not ours": [
    [0, of("b", 1, 9_000), "removeVip"],
    [8_000, of("b", 1, 9_000), "removeVip"],
  ],
  "a holder that finds another's lease drops the address": [
    [0, of("me"), "acquireOrRenewLease"],
    [100, of("b", 2), "removeVip"],
  ],
  "a learner or a sick master claims nothing": [[0, { isEligible: false }, "removeVip"]],
  "a removed holder keeps the address without renewing it, until its API has stopped": [
    [0, of("me"), "acquireOrRenewLease"],
    [500, { ...of("me"), isEligible: false, isDraining: true }, "wait"],
    [1_000, { ...of("me"), isEligible: false }, "releaseLease"],
  ],
  "so does the removed leader of a full store": [
    [0, FULL, "removeVip"],
    [2_500, FULL, "confirmLeadership"],
    [2_600, { noSpaceTerm: 4, isEligible: false, isDraining: true }, "wait"],
    [3_600, { noSpaceTerm: 4, isEligible: false }, "removeVip"],
  ],
  "a sick holder drops at once, and releases": [
    [0, of("me"), "acquireOrRenewLease"],
    [50, { ...of("me"), isEligible: false }, "removeVip"],
    [500, { ...of("me"), isEligible: false }, "releaseLease"],
  ],
  "in a full store the leader takes over when the holder must have dropped it": [
    [0, FULL, "removeVip"],
    [2_500, FULL, "confirmLeadership"],
    [2_600, FULL, "wait"],
  ],
  "but no follower": [
    [0, { noSpaceTerm: 3 }, "removeVip"],
    [9_000, { noSpaceTerm: 3 }, "removeVip"],
  ],
  "the next leader waits too": [
    [0, { noSpaceTerm: 2 }, "removeVip"],
    [9_000, FULL, "removeVip"],
    [11_500, FULL, "confirmLeadership"],
  ],
  "and so do all when the alarm ends": [
    [0, { noSpaceTerm: 3 }, "removeVip"],
    [9_000, {}, "removeVip"],
    [11_500, {}, "acquireOrRenewLease"],
  ],
};

test.each(Object.entries(stories))("%s", (_, story) => {
  let memory = INITIAL_LEASE_STATE;
  const steps = story.map(([nowMs, more]) => {
    const view: MemberLeaseView = {
      memberId: "me",
      isEligible: true,
      isDraining: false,
      isLeader: false,
      lease: undefined,
      noSpaceTerm: undefined,
      ...more,
    };
    memory = updateLeaseState(memory, view, { ...TIMES, nowMs });
    const step = planStep(memory, view, { ...TIMES, nowMs });
    if (step !== "wait" && step !== "removeVip") memory = { ...memory, lastRequestMs: nowMs };
    return step;
  });
  expect(steps).toEqual(story.map(([, , step]) => step));
});

test.each([100, 1_000, 1_700, 5_000])(
  "the address ends before the lease, however late the answer (election timeout %i ms)",
  (electionMs) => {
    const times = leaseTimings(electionMs);
    expect(1_000 * addressLifetimeSeconds(times, 10)).toBeGreaterThan(2 * times.renewMs);
    for (let tookMs = 0; tookMs < 2 * times.leaseMs; tookMs += 37)
      if (addressLifetimeSeconds(times, tookMs) > 0)
        expect(tookMs + 1_000 * addressLifetimeSeconds(times, tookMs)).toBeLessThan(times.leaseMs - 250);
  },
);

const link = (name: string, cidr: string): NetworkInterface => ({
  name,
  mac: "02:00:00:00:00:01",
  cidr: assertDefined(parseCidr(cidr), "a subnet"),
});
const LINKS = [link("wide", "10.0.9.9/8"), link("eth0", "10.0.0.1/24"), link("eth0", "10.0.0.100/32"), link("eth1", "fd00::1/64")];
const MACHINE: MachineInfo = { platform: "linux", interfaces: LINKS, capabilities: 3n << 12n, hasPerl: true };
const urls = ["https://10.0.0.2:2380"];
const masters = [{ name: "m2", clientUrls: urls, advertiseClientUrls: urls, peerUrls: urls, advertisePeerUrls: urls }];
const check = (host: string, machine: Partial<MachineInfo> = {}) =>
  checkVipOnMachine({ ...MACHINE, ...machine }, { front: `https://${host}:6443`, masters });

test("the front goes to the narrowest subnet, also if an earlier process left it there", () => {
  expect(["10.0.0.100", "10.1.0.0", "[fd00::100]"].map((host) => check(host).networkInterface.name)).toEqual(["eth0", "wide", "eth1"]);
});

test.each([
  ["api.example.com", {}, "is not an IP address"],
  ["10.0.0.2", {}, "is the address of m2"],
  ["10.0.0.1", {}, "is an address of this machine, on eth0"],
  ["192.168.1.5", {}, "is not in any subnet of this machine (10.0.0.0/8 on wide, 10.0.0.0/24 on eth0)"],
  ["10.0.0.255", {}, "is reserved in 10.0.0.0/24"],
  ["10.0.0.0", {}, "is reserved"],
  ["10.0.0.100", { capabilities: 1n << 13n }, "needs CAP_NET_ADMIN"],
  ["10.0.0.100", { hasPerl: false }, "needs perl"],
  ["10.0.0.100", { platform: "darwin" }, "only on Linux"],
] as const)("refused: %s %o", (host, machine, why) => {
  expect(() => check(host, machine)).toThrow(why);
});

test("masters of one machine, and a cluster without a front, are refused", () => {
  expect(() => checkVipOnMachine(MACHINE, { ...defaultClusterSpec(3), front: "https://10.0.0.100:6443" })).toThrow(
    "run on the same machine",
  );
  expect(() => checkVipOnMachine(MACHINE, { masters })).toThrow("needs spec.front");
});
