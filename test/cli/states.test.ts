// Each state of a cluster meets what the commands print about it. `test/integration/outages.test.ts` has the cells that need processes.
import { describe, expect, test } from "vitest";
import { killText, statusText } from "../../src/cli/printers.js";
import { PLAIN } from "../../src/cli/style.js";
import { alreadyRunningText } from "../../src/cli/up/running.js";
import { chooseAll } from "../../src/cli/verbs/kill.js";
import type { MasterStatus } from "../../src/cluster/control/index.js";
import { type ClusterView, computeQuorum, type MemberView } from "../../src/cluster/members/index.js";
import { defaultClusterSpec } from "../../src/cluster/settings/index.js";
import { judgeCluster } from "../../src/operations/doctor/probes.js";

const FAULTS = ["down", "paused", "cut off", "hung disk"] as const;
type Condition = (typeof FAULTS)[number] | "sound";
const nameOf = (i: number): string => `m${i + 1}`;

/** The last master claims to lead, as one does for a moment after it has lost its majority. */
function viewOf(conditions: readonly Condition[]): ClusterView {
  const members = conditions.map((condition, i): MemberView => {
    const name = nameOf(i);
    const state = condition === "down" || condition === "paused" ? condition : "running";
    const faults = conditions.flatMap((other, j) =>
      i !== j && [condition, other].includes("cut off") ? [{ peer: nameOf(j), drop: true, delayMs: 0 }] : [],
    );
    const role = i === conditions.length - 1 ? "leader" : "follower";
    const ownFaults = condition === "hung disk" ? { disk: { kind: "hang" } } : {};
    const status = {
      name,
      role,
      term: 2,
      commitIndex: 9,
      appliedIndex: 9,
      faults,
      ownFaults,
      peers: [],
      alarms: [],
    } as unknown as MasterStatus;
    const process = state === "down" ? undefined : { name, pid: 100 + i, startedAt: "", socket: "" };
    return { name, state, process, status: state === "running" ? status : undefined, clientUrl: "", peerUrl: name, rssBytes: 0 };
  });
  const spec = defaultClusterSpec(conditions.length as 3 | 5);
  return { file: { formatVersion: 1, spec, origin: "", masters: [] }, members, quorum: computeQuorum(members) };
}

function afterFixes(conditions: readonly Condition[], text: string): readonly Condition[] {
  return conditions.map((condition, i) => {
    const fixes = { down: [`start ${nameOf(i)}`, "start --all", "up"], paused: [`resume ${nameOf(i)}`, "heal"] }[condition as string] ?? [
      "heal",
    ];
    return fixes.some((fix) => text.includes(`trimast ${fix}`)) ? "sound" : condition;
  });
}

describe.each([3, 5])("%i masters", (size) => {
  const pairs = FAULTS.flatMap((a, i) => FAULTS.slice(i).map((b) => [a, b]));
  const states: Condition[][] = [[], ...FAULTS.map((fault) => [fault]), ...pairs, ["down", "down", "cut off"], Array(size).fill("down")];

  test.each(states.map((faults) => ({ faults })))("with $faults", ({ faults }) => {
    const conditions = Array.from({ length: size }, (_, i) => faults[i] ?? "sound");
    const view = viewOf(conditions);
    const spare = (size - 1) / 2 - faults.length;
    const [status, up] = [statusText(PLAIN, view), alreadyRunningText(PLAIN, view)];
    expect(status.includes("✓"), status).toBe(spare > 0);
    expect(/NO QUORUM|stopped/.test(status), status).toBe(spare < 0);
    expect([up.includes("✓ already running"), judgeCluster(view).level === "ok"]).toEqual([faults.length === 0, faults.length === 0]);
    for (const text of [status, up]) expect(afterFixes(conditions, text), text).toEqual(Array(size).fill("sound"));
    for (const [i, condition] of conditions.entries()) expect(status.includes(` ${100 + i}`)).toBe(condition !== "down");

    const killed = faults.flatMap((fault, i) => (fault === "down" ? [{ name: nameOf(i), pid: 1 }] : []));
    if (killed[0] === undefined) return;
    const unmeasured = killText(PLAIN, { ...killed[0], killed }, view, false);
    expect(unmeasured).not.toMatch(killed.length === size ? /✓|lost|reads go on/ : /✓|lost/);
    expect(afterFixes(conditions, unmeasured), unmeasured).toEqual(Array(size).fill("sound"));
  });
});

test.each([
  ["leader follower follower", "m5 m1 m2"],
  ["follower m1", "m2 m1"],
  ["m5 leader", "m5"],
])("kill %s chooses %s", (names, chosen) => {
  expect(chooseAll(viewOf(Array(5).fill("sound")), names.split(" ")).map(({ name }) => name)).toEqual(chosen.split(" "));
});
