// Each state of a cluster meets what the commands print about it. `test/integration/outages.test.ts` has the cells that need processes.
import { describe, expect, test, vi } from "vitest";
import type { Out } from "../../src/cli/out.ts";
import { killText, statusText } from "../../src/cli/printers.ts";
import { dataDirOf } from "../../src/cli/resolve.ts";
import { status as statusCommand } from "../../src/cli/status/status.ts";
import { holds } from "../../src/cli/status/wait.ts";
import { adviseOnLostQuorum, provesLostQuorum } from "../../src/cli/store-target.ts";
import { PLAIN } from "../../src/cli/style.ts";
import { alreadyRunningText } from "../../src/cli/up/running.ts";
import { heal } from "../../src/cli/verbs/faults.ts";
import { chooseAll } from "../../src/cli/verbs/kill.ts";
import { controlGet, controlPost, type MasterStatus } from "../../src/cluster/control/index.ts";
import { chaosSocketPath, signal } from "../../src/cluster/directory/index.ts";
import { type ClusterView, computeQuorum, createDeadlockCheck, type MemberView } from "../../src/cluster/members/index.ts";
import { DEADLOCK_CONFIRM_MS } from "../../src/cluster/members/limits.ts";
import { defaultClusterSpec, resolveFix } from "../../src/cluster/settings/index.ts";
import { summarizeQuorum } from "../../src/dashboard/ui/parts/masters.ts";
import { frameOf } from "../../src/master/dashboard/quorum.ts";
import { judgeCluster } from "../../src/operations/doctor/probes.ts";
import { measureFailover, observeLocalCluster, observeWholeCluster } from "../../src/operations/observe/index.ts";
import { isOutage } from "../../src/operations/up/running.ts";
import { folderFor } from "../kit/folder.ts";

vi.mock("../../src/cluster/control/control-client.ts");
vi.mock("../../src/cluster/directory/process-state.ts");
vi.mock("../../src/operations/observe/view.ts", async (original) => ({
  ...(await original<object>()),
  observeLocalCluster: vi.fn(),
  observeWholeCluster: vi.fn(),
}));

const FAULTS = ["down", "paused", "cut off", "hung disk"] as const;
type Condition = (typeof FAULTS)[number] | "sound";
/** No system gives out such process IDs. */
const FIRST_PID = 2_000_000_001;
const nameOf = (i: number): string => `m${i + 1}`;

/** The last master claims to lead, as one does for a moment after it has lost its majority. */
function viewOf(conditions: readonly Condition[], overrides: (i: number) => Partial<MasterStatus> = () => ({})): ClusterView {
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
      ...overrides(i),
    } as unknown as MasterStatus;
    const process = state === "down" ? undefined : { name, pid: FIRST_PID + i, startedAt: "", socket: String(i) };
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

const outTo = (lines: string[]) => ({ style: PLAIN, print: (line: string) => void lines.push(line) }) as Out;

function exitOfStatus(view: ClusterView) {
  vi.mocked(observeWholeCluster).mockResolvedValue(view);
  return statusCommand({ dataDir: folderFor("trimast-states-"), output: "name" }, outTo([]));
}

/** Runs `heal`. The master at the index `failing` exits when it is resumed, and fails each request. */
async function runHeal(before: readonly Condition[], failing?: number) {
  const after = [...before];
  vi.mocked(observeLocalCluster).mockImplementation(async () => viewOf(after));
  vi.mocked(signal).mockImplementation(({ pid }, name) => {
    if (name === "SIGCONT") after[pid - FIRST_PID] = pid - FIRST_PID === failing ? "down" : "sound";
    return true;
  });
  vi.mocked(controlPost).mockImplementation(async (socket) => {
    // A chaos run responds like this if it has no fault to end.
    if (socket === chaosSocketPath(dataDirOf("d", process.env))) return {};
    if (Number(socket) === failing) throw new Error("ECONNRESET");
    after[Number(socket)] = "sound";
    return {};
  });
  const lines: string[] = [];
  await heal({ dataDir: "d" }, outTo(lines));
  return { after, text: lines.join("\n") };
}

describe.each([3, 5])("%i masters", (size) => {
  const pairs = FAULTS.flatMap((a, i) => FAULTS.slice(i).map((b) => [a, b]));
  const states: Condition[][] = [[], ...FAULTS.map((fault) => [fault]), ...pairs, ["down", "down", "cut off"], Array(size).fill("down")];

  const rows = states.map((faults) => {
    const conditions = Array.from({ length: size }, (_, i) => faults[i] ?? "sound");
    return { faults, conditions, view: viewOf(conditions), spare: (size - 1) / 2 - faults.length };
  });
  const rowsWithProcess = rows.filter(({ conditions }) => conditions.some((condition) => condition !== "down"));
  const healthy = Array(size).fill("sound");

  test.each(rows)("the exit codes of status and up with $faults", async ({ view, spare }) => {
    expect([await exitOfStatus(view), isOutage(view)]).toEqual(spare < 0 ? [4, true] : [0, false]);
  });

  test.each(rowsWithProcess)("heal with $faults", async ({ conditions }) => {
    const { after, text } = await runHeal(conditions);
    expect(after).toEqual(conditions.map((condition) => (condition === "down" ? "down" : "sound")));
    expect(afterFixes(after, text), text).toEqual(healthy);
  });

  test("heal without any master fails", () => expect(runHeal(Array(size).fill("down"))).rejects.toThrow("no master runs"));

  test.each(rowsWithProcess)("a timeout of kv with $faults", ({ conditions, view, spare }) => {
    expect(provesLostQuorum(view)).toBe(spare < 0);
    expect(afterFixes(conditions, resolveFix(adviseOnLostQuorum(view), "up"))).toEqual(healthy);
  });

  test.each(rowsWithProcess)("the dashboard with $faults", ({ faults, conditions, view, spare }) => {
    const frame = frameOf(view, 0);
    expect(summarizeQuorum(frame).tone).toBe(spare < 0 ? "bad" : faults.length > 0 ? "warn" : "good");
    const buttons = frame.broken.map(({ remedy }) => (remedy?.kind === "masters" ? `trimast ${remedy.act} ${remedy.name}` : ""));
    expect(afterFixes(conditions, buttons.join())).toEqual(healthy);
  });

  test.each(rows)("status, doctor, up and kill with $faults", ({ faults, conditions, view, spare }) => {
    const [status, up] = [statusText(PLAIN, view), alreadyRunningText(PLAIN, view)];
    expect(status.includes("✓"), status).toBe(spare > 0);
    expect(/NO QUORUM|stopped/.test(status), status).toBe(spare < 0);
    expect([up.includes("✓ already running"), judgeCluster(view).level === "ok"]).toEqual([faults.length === 0, faults.length === 0]);
    for (const text of [status, up]) expect(afterFixes(conditions, text), text).toEqual(healthy);
    for (const [i, condition] of conditions.entries()) expect(status.includes(` ${FIRST_PID + i}`)).toBe(condition !== "down");

    const killed = faults.flatMap((fault, i) => (fault === "down" ? [{ name: nameOf(i), pid: 1 }] : []));
    if (killed[0] === undefined) return;
    const unmeasured = killText(PLAIN, { ...killed[0], killed }, view, false);
    expect(unmeasured).not.toMatch(killed.length === size ? /✓|lost|reads go on/ : /✓|lost/);
    expect(afterFixes(conditions, unmeasured), unmeasured).toEqual(healthy);
  });
});

test.each([
  ["leader follower follower", "m5 m1 m2"],
  ["follower m1", "m2 m1"],
  ["m5 leader", "m5"],
])("kill %s chooses %s", (names, chosen) => {
  expect(chooseAll(viewOf(Array(5).fill("sound")), names.split(" ")).map(({ name }) => name)).toEqual(chosen.split(" "));
});

test.each([
  ["paused", "down", "m1 is down"],
  ["hung disk", "hung disk", "! ended the injected faults of all masters but m1"],
] as const)("heal goes on if it fails at a master (%s)", async (before, left, says) => {
  const { after, text } = await runHeal([before, "paused", "hung disk"], 0);
  expect(after).toEqual([left, "sound", "sound"]);
  expect(text).toContain(says);
});

test.each([
  [2, /✓ first write acknowledged by m2,m3 .*0 acknowledged writes lost/],
  [3, /✗ first write.*ENTRIES ARE MISSING/],
])("kill judges a commit of term 2 that afterwards has term %s", async (termAt, says) => {
  const { members } = viewOf(["sound", "sound", "sound"], () => ({ commitTerm: 2 }));
  vi.mocked(controlPost).mockResolvedValue({ appliedIndex: 9, termAt });
  vi.mocked(controlGet).mockImplementation(async (socket) => members[Number(socket)]?.status);
  const failover = await measureFailover(members.slice(0, 1), members.slice(1), 0);
  expect(killText(PLAIN, { name: "m1", pid: 1, ...failover }, viewOf(["down", "sound", "sound"]), false)).toMatch(says);
});

test.each([
  ["confirms what a survivor had committed", { writeIndex: 11, appliedIndex: 11 }, { kept: true, checkedRevision: 4 }],
  ["sees a write in a committed entry's place", { writeIndex: 9, appliedIndex: 9 }, { kept: false, checkedRevision: 5 }],
  ["cannot tell if no survivor is seen to apply the write", { writeIndex: 11, appliedIndex: 8 }, { kept: undefined }],
])("with masters that report no terms, kill %s", async (_title, { writeIndex, appliedIndex }, expected) => {
  const { members } = viewOf(["sound", "sound", "sound"], (i) => (i === 0 ? { revision: 5 } : { commitIndex: 8, revision: 4 }));
  vi.mocked(controlPost).mockResolvedValue({ appliedIndex: writeIndex });
  vi.mocked(controlGet).mockImplementation(async (socket) => ({ ...members[Number(socket)]?.status, appliedIndex }));
  expect((await measureFailover(members.slice(0, 1), members.slice(1), 0)).acknowledged).toMatchObject(expected);
});

describe("a majority without a leader", () => {
  const OVERDUE = { sickness: "noLeader", deadlock: { why: "waiting for m3", waitsFor: ["m3"] } } as const;
  const withOverdue = (count: number) => viewOf(["sound", "sound", "paused"], (i) => (i < count ? OVERDUE : {}));

  test.each([0, 1])("is in an ordinary election if %i of two members have waited long", async (count) => {
    expect(await exitOfStatus(withOverdue(count))).toBe(0);
    expect(statusText(PLAIN, withOverdue(count))).toContain("no leader yet");
  });

  test("is an outage once all members have waited long", async () => {
    const view = withOverdue(2);
    expect([await exitOfStatus(view), provesLostQuorum(view), holds("quorum", view)]).toEqual([4, true, false]);
    expect(statusText(PLAIN, view)).toMatch(/✗ .*NO LEADER.*trimast resume m3/s);
  });

  test("fails up after its wait, even if no member names a cause", () => expect(isOutage(withOverdue(0))).toBe(true));

  test("ends a wait only if the deadlock lasts", () => {
    let nowMs = 0;
    const isDeadlocked = createDeadlockCheck(() => nowMs);
    const results = [2, 1, 2, 2].map((count) => {
      nowMs += DEADLOCK_CONFIRM_MS;
      return isDeadlocked(withOverdue(count));
    });
    expect(results).toEqual([false, false, false, true]);
  });
});
