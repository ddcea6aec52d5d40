import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describe, expect, onTestFinished, test } from "vitest";
import { errorText } from "../../src/cli/error-text.ts";
import { CliError, ERRORS, EXIT, toCliError } from "../../src/cli/errors.ts";
import { killText, readyBlock, statusJson, statusText, statusWide } from "../../src/cli/printers.ts";
import { stateOf } from "../../src/cli/status/ls.ts";
import { holds, unknownNote } from "../../src/cli/status/wait.ts";
import { memberColour, PLAIN, styleFor, table, textWidth } from "../../src/cli/style.ts";
import { logLine } from "../../src/cli/up/report.ts";
import { explain } from "../../src/cli/verbs/explain.ts";
import type { LinkState, MasterStatus } from "../../src/cluster/control/index.ts";
import { addRemoteStatuses, type ClusterView, computeQuorum, type MemberView } from "../../src/cluster/members/index.ts";
import { ConfigError, defaultClusterSpec } from "../../src/cluster/settings/index.ts";
import { EtcdError } from "../../src/store/etcd/api/index.ts";

const STATUS: MasterStatus = {
  name: "m1",
  pid: 100,
  id: "1",
  role: "follower",
  term: 7,
  lastTerm: 6,
  leader: "m2",
  raftIndex: 20,
  commitIndex: 20,
  appliedIndex: 20,
  revision: 9,
  rssBytes: 70 * 1024 * 1024,
  cpuMicros: 1_200_000,
  upMs: 120_000,
  walBytes: 0,
  faults: [],
  peers: [],
  alarms: [],
  version: "0.9.0",
  ownFaults: {},
  clientFaults: [],
  members: [],
  isStarting: false,
};
const SPEC = defaultClusterSpec(3);

function member(i: number, state: MemberView["state"], status: Partial<MasterStatus> = {}): MemberView {
  const spec = SPEC.masters[i];
  const name = `m${i + 1}`;
  const process = state === "down" ? undefined : { pid: 100 + i, startedAt: "", name, socket: "" };
  return {
    name,
    process,
    state,
    status: state === "running" ? { ...STATUS, name, ...status } : undefined,
    clientUrl: spec?.advertiseClientUrls[0] ?? "",
    peerUrl: spec?.advertisePeerUrls[0] ?? "",
    rssBytes: state === "down" ? 0 : STATUS.rssBytes,
  };
}
function view(...members: MemberView[]): ClusterView {
  return { file: { formatVersion: 1, spec: SPEC, origin: "", masters: [] }, members, quorum: computeQuorum(members) };
}
const HEALTHY = view(member(0, "running"), member(1, "running", { role: "leader" }), member(2, "running", { appliedIndex: 18 }));
const ONE_DOWN = view(member(0, "running"), member(1, "running", { role: "leader" }), member(2, "down"));
const LOST = view(member(0, "running", { role: "preCandidate", leader: "" }), member(1, "down"), member(2, "paused"));

describe("status", () => {
  test("json has the published shape", () => {
    expect(statusJson(ONE_DOWN)).toEqual({
      quorum: { members: 3, up: 2, canLose: 0, leader: "m2", term: 7 },
      verdict: "quorum",
      links: [],
      clientFaults: [],
      problems: [{ what: "m3 is down", fix: "trimast start m3" }],
      members: [
        {
          name: "m1",
          pid: 100,
          state: "running",
          role: "follower",
          term: 7,
          lastTerm: 6,
          raftIndex: 20,
          commitIndex: 20,
          appliedIndex: 20,
          clientUrl: "http://127.0.0.1:2379",
          peerUrl: "http://127.0.0.1:2380",
          release: "0.9.0",
          rssBytes: 73400320,
          lag: 0,
        },
        {
          name: "m2",
          pid: 101,
          state: "running",
          role: "leader",
          term: 7,
          lastTerm: 6,
          raftIndex: 20,
          commitIndex: 20,
          appliedIndex: 20,
          clientUrl: "http://127.0.0.1:22379",
          peerUrl: "http://127.0.0.1:22380",
          release: "0.9.0",
          rssBytes: 73400320,
          lag: 0,
        },
        {
          name: "m3",
          pid: null,
          state: "down",
          role: null,
          term: null,
          raftIndex: null,
          commitIndex: null,
          appliedIndex: null,
          clientUrl: "http://127.0.0.1:32379",
          peerUrl: "http://127.0.0.1:32380",
          rssBytes: 0,
        },
      ],
    });
  });

  test("all up", () => {
    expect(statusText(PLAIN, HEALTHY)).toMatchInlineSnapshot(`
      "  MEMBER  STATE    ROLE      TERM  INDEX  COMMIT  APPLIED  CLIENT           PID
        m1      running  follower  7     20     20      20       127.0.0.1:2379   100
        m2      running  leader    7     20     20      20       127.0.0.1:22379  101
        m3      running  follower  7     20     20      18       127.0.0.1:32379  102

        ✓ 3 of 3 up, m2 leads in term 7: can lose 1 more"
    `);
  });
  test("wide", () => {
    expect(statusWide(PLAIN, HEALTHY)).toMatchInlineSnapshot(`
      "  MEMBER  STATE    ROLE      TERM  LOG TERM  INDEX  COMMIT  APPLIED  LAG  RSS    CPU   UP  PID  CLIENT           PEER             RELEASE
        m1      running  follower  7     6         20     20      20       0    70 MB  1.0%  2m  100  127.0.0.1:2379   127.0.0.1:2380   0.9.0
        m2      running  leader    7     6         20     20      20       0    70 MB  1.0%  2m  101  127.0.0.1:22379  127.0.0.1:22380  0.9.0
        m3      running  follower  7     6         20     20      18       2    70 MB  1.0%  2m  102  127.0.0.1:32379  127.0.0.1:32380  0.9.0

        ✓ 3 of 3 up, m2 leads in term 7: can lose 1 more"
    `);
  });
  test("no quorum says what is broken and what to type", () => {
    expect(statusText(PLAIN, LOST)).toMatchInlineSnapshot(`
      "  MEMBER  STATE    ROLE          TERM  INDEX  COMMIT  APPLIED  CLIENT           PID
        m1      running  preCandidate  7     20     20      20       127.0.0.1:2379   100
        m2      down     -             -     -      -       -        127.0.0.1:22379  -
        m3      paused   -             -     -      -       -        127.0.0.1:32379  102

        ✗ 1 of 3 up: NO QUORUM. Writes time out; 2 are needed.
        ! m2 is down   fix: trimast start m2
        ! m3 is paused   fix: trimast resume m3"
    `);
  });
  test("cut and slowed pairs are said once", () => {
    const cut = view(
      member(0, "running", { faults: [{ peer: "m2", drop: true, delayMs: 0 }] }),
      member(1, "running", { role: "leader", faults: [{ peer: "m1", drop: true, delayMs: 0 }] }),
      member(2, "running", { faults: [{ peer: "m1", drop: false, delayMs: 200 }] }),
    );
    expect(statusText(PLAIN, cut)).toMatchInlineSnapshot(`
      "  MEMBER  STATE    ROLE      TERM  INDEX  COMMIT  APPLIED  CLIENT           PID
        m1      running  follower  7     20     20      20       127.0.0.1:2379   100
        m2      running  leader    7     20     20      20       127.0.0.1:22379  101
        m3      running  follower  7     20     20      20       127.0.0.1:32379  102

        ! 3 of 3 up, m2 leads in term 7: losing one more stops writes
        ! m1 and m2 are cut off from each other   fix: trimast heal
        ! m1 and m3 are slowed by 200 ms   fix: trimast heal"
    `);
  });
});

describe("status does not lie", () => {
  const LEADER = { role: "leader" } as const;
  const linesOf = (of: ClusterView): string[] =>
    statusText(PLAIN, of)
      .split("\n\n")[1]
      ?.split("\n")
      .map((l) => l.slice(4).split("   fix")[0] ?? "") ?? [];
  const CARRIES = "3 of 3 up, m2 leads in term 7: can lose 1 more";
  const NO_MARGIN = "3 of 3 up, m2 leads in term 7: losing one more stops writes";
  const peer = (state: Partial<LinkState>) => ({ peers: [{ name: "m3", up: true, sent: {}, ...state }] });

  test.each<{ name: string; m1: Partial<MasterStatus>; m2?: Partial<MasterStatus>; m3?: Partial<MasterStatus>; says: string[] }>([
    { name: "one direction is silent", m1: peer({ isSilent: true }), says: [NO_MARGIN, "nothing that m3 sends reaches m1"] },
    { name: "a port is closed", m1: peer({ cannotConnect: true }), says: [NO_MARGIN, "m1 is still connecting to m3"] },
    { name: "a master that has just started is not blamed", m1: peer({ isSilent: true }), m3: { isStarting: true }, says: [CARRIES] },
    { name: "a slow link", m1: peer({ isSlow: true, roundTripMs: 640 }), says: [CARRIES, "a round trip between m1 and m3 takes 640 ms"] },
    { name: "clocks differ", m1: peer({ clockAheadMs: -600_000 }), says: [CARRIES, "the clock of m3 is 600 s behind that of m1"] },
    { name: "a slow disk", m1: { syncMs: 300 }, says: [CARRIES, "the disk of m1 is slow: a sync takes 300 ms"] },
    {
      name: "lag",
      m1: {},
      m2: { commitIndex: 6_020, appliedIndex: 6_020 },
      m3: { appliedIndex: 6_020 },
      says: [CARRIES, "m1 lags by 6000 entries"],
    },
    {
      name: "a sick member carries nothing",
      m1: { sickness: "behind", appliedIndex: 15 },
      says: [NO_MARGIN, "m1 is sick: its reads time out, and has not applied 5 committed entries"],
    },
    {
      name: "a member that was repaired a moment ago",
      m1: { sickness: "repairing" },
      says: [NO_MARGIN, "m1 has its data again, and is catching up"],
    },
    {
      name: "two disks hang",
      m1: { sickness: "diskStalled", syncMs: 4_000 },
      m3: { ownFaults: { disk: { kind: "hang" } } },
      says: [expect.stringContaining("NO QUORUM"), "the disk of m1 does not answer: a sync has waited for 4000 ms", "the disk of m3 hangs"],
    },
  ])("$name", ({ m1, m2, m3, says }) => {
    expect(linesOf(view(member(0, "running", m1), member(1, "running", { ...LEADER, ...m2 }), member(2, "running", m3)))).toEqual(says);
  });

  test("a deadlock is named, and force is advised only if no member is silent", () => {
    const stuck = (i: number, ...waitsFor: string[]) =>
      member(i, "running", { leader: "", repairing: "log", deadlock: { why: "WHY", waitsFor } });
    const waiting = statusText(PLAIN, view(stuck(0, "m3"), stuck(1, "m3"), member(2, "down")));
    expect(waiting).toMatch(/no leader can be elected: WHY {3}fix: .*trimast start --all/);
    expect(waiting).not.toContain("force");
    expect(statusText(PLAIN, view(stuck(0), stuck(1), stuck(2)))).toMatch(/elected: WHY.*losing the writes.*--force-new-cluster/);
  });

  test.each([
    ["127.0.0.1", "m1 is still connecting to m2, m3   fix: wait"],
    ["10.0.0.1", "m1 cannot connect to m2, m3   fix: check the network and the firewalls"],
  ])("a master without links to %s has one line", (host, line) => {
    const peers = ["m2", "m3"].map((name) => ({ name, up: false, sent: {}, cannotConnect: true }));
    const all = [member(0, "running", { peers }), member(1, "running", LEADER), member(2, "running")];
    const text = statusText(PLAIN, view(...all.map((m, i) => ({ ...m, peerUrl: `http://${host}:238${i}` }))));
    expect(text.split("\n").filter((one) => one.includes("connect"))).toEqual([expect.stringContaining(line)]);
  });

  test("a cluster that is stopped has lost no quorum", () => {
    expect(linesOf(view(member(0, "down"), member(1, "down"), member(2, "down")))).toEqual(["stopped   start: trimast up"]);
  });

  const elsewhere = (i: number): MemberView => ({ ...member(i, "down"), state: "unreachable" });
  const OWN_DOWN = view(member(0, "down"), elsewhere(1), elsewhere(2));
  test("silence on other machines is unknown", async () => {
    expect(linesOf(await addRemoteStatuses(OWN_DOWN, async () => undefined))[0]).toContain("unknown from here");
  });
  test("a machine of init whose majority is gone is told of recover", async () => {
    const dataDir = mkdtempSync(join(tmpdir(), "trimast-printers-"));
    onTestFinished(() => rmSync(dataDir, { recursive: true }));
    const machine = { formatVersion: 1, role: "master", name: "m1", address: "192.0.2.1", phase: { kind: "ready" } };
    writeFileSync(join(dataDir, "machine.json"), JSON.stringify(machine));
    const alone = view(member(0, "running", { role: "preCandidate", leader: "" }), elsewhere(1), elsewhere(2));
    expect(statusText(PLAIN, { ...alone, dataDir })).toContain("if a majority is gone for good: trimast recover");
  });
  test("a reached quota names the setting and the command that clears its alarm", () => {
    const text = statusText(PLAIN, view(member(0, "running", { ...LEADER, leader: "m1", alarms: ["m1:nospace"] })));
    expect(text).toMatch(/spec\.store\.quota.*etcdctl alarm disarm/);
  });
  test("ls and wait go by what the other machines report", async () => {
    const answering = (m3: Partial<MasterStatus>) => {
      const here = view(member(0, "running"), elsewhere(1), elsewhere(2));
      return addRemoteStatuses(here, async (url) => ({
        ...STATUS,
        ...(url === elsewhere(1).clientUrl ? { name: "m2", ...LEADER } : { name: "m3", ...m3 }),
      }));
    };
    const views = [await answering({}), await answering({ sickness: "behind" }), OWN_DOWN];
    expect(views.map((v) => [stateOf(v), holds("ready", v), unknownNote(v)])).toEqual([
      ["running", true, ""],
      ["degraded", false, ""],
      ["unknown", false, "; the state of m2, m3 is unknown from here"],
    ]);
  });
  test("the others are asked while the master here is down, also those that were added later", async () => {
    const members = ["m1", "m2", "m3", "m4", "m5"].map((name) => ({
      name,
      peerUrls: [`peer ${name}`],
      clientUrls: [name],
      isLearner: false,
    }));
    const byUrl: Record<string, string> = { [elsewhere(1).clientUrl]: "m2", m3: "m3", m4: "m4" };
    const ask = async (url: string) =>
      byUrl[url] ? { ...STATUS, name: byUrl[url], members, ...(byUrl[url] === "m2" ? LEADER : {}) } : undefined;
    expect(linesOf(await addRemoteStatuses(OWN_DOWN, ask))).toEqual([
      "3 of 5 up, m2 leads in term 7: losing one more stops writes",
      "m1 is down",
      "no connection to m5 at peer m5: its state is unknown from here",
    ]);
  });
});

describe("kill", () => {
  test("the timeline", () => {
    const facts = {
      name: "m3",
      pid: 4711,
      elected: { name: "m2", term: 7, ms: 140.6 },
      acknowledged: { by: ["m1", "m2"], ms: 158.2, kept: true },
    };
    expect(killText(PLAIN, facts, ONE_DOWN, false)).toMatchInlineSnapshot(`
      "  ✗ m3 killed (pid 4711, SIGKILL)      t=0
        ✓ m2 elected, term 7                 t=+141 ms
        ✓ first write acknowledged by m1,m2  t=+158 ms  0 acknowledged writes lost
        ! 2 of 3 masters up: losing one more stops writes.   heal: trimast start m3   (auto-restart is off)"
    `);
  });
  test("the one too many", () => {
    expect(killText(PLAIN, { name: "m2", pid: 4711 }, LOST, false)).toMatchInlineSnapshot(`
      "  ✗ m2 killed (pid 4711, SIGKILL). 1 of 3 up: NO QUORUM. Serializable reads go on; writes time out.
          fix:  trimast start m2      or      trimast start --all        why: trimast explain TE0401
        ! m3 is paused   fix: trimast resume m3"
    `);
  });
});

test("the ready block has at most twelve lines", () => {
  const block = readyBlock(PLAIN, {
    version: "0.1.0",
    dataDir: ".trimast",
    readyMs: 411.6,
    clientUrls: SPEC.masters.flatMap((m) => m.advertiseClientUrls),
    isOpen: false,
    leader: "m1",
    term: 2,
    pids: [
      ["m1", 1],
      ["m2", 2],
      ["m3", 3],
    ],
    keys: true,
    detached: false,
  });
  expect(block).toMatchInlineSnapshot(`
    "  trimast v0.1.0   3 masters · data .trimast   ready in 412 ms

      ➜  etcd     127.0.0.1:2379,127.0.0.1:22379,127.0.0.1:32379
      ➜  leader   m1 in term 2   can lose 1 more
      ➜  pids     m1 1 · m2 2 · m3 3
      try:  trimast kv put hello world  ·  trimast kill leader  ·  press h + enter for help"
  `);
  expect(block.split("\n").length).toBeLessThanOrEqual(12);
});

test("in the container image, the ready block suggests only programs that the image has", () => {
  const block = readyBlock(PLAIN, {
    version: "0.1.0",
    dataDir: ".trimast",
    readyMs: 1,
    clientUrls: ["http://127.0.0.1:2379"],
    api: { url: "https://127.0.0.1:6443", kubeconfig: "/var/lib/etcd/.trimast/kubeconfig" },
    isOpen: false,
    leader: "m1",
    term: 2,
    pids: [["m1", 1]],
    keys: false,
    detached: false,
    isInImage: true,
    dashboard: "http://127.0.0.1:6480/#token",
    context: { name: "trimast", file: "/var/lib/etcd/.kube/config", isCurrent: true },
  });
  expect(block).not.toMatch(/KUBECONFIG|6480|context/);
  expect(block.split("\n").at(-1)).toBe(
    "  try:  trimast kubeconfig --for NAME --role cluster-admin --server PUBLISHED_URL  ·  trimast kv put hello world  ·  trimast kill leader  ·  ctrl-c stops",
  );
});

test("log lines lose what the prefix says", () => {
  expect(logLine(PLAIN, "m1", "2026-01-02T10:24:48.123Z INFO  has a leader member=m1 term=2")).toBe(
    "m1 │ 10:24:48.123 has a leader term=2",
  );
  expect(logLine(PLAIN, "m1", "node: something else")).toBe("m1 │ node: something else");
});

describe("wait", () => {
  test.each([
    ["quorum", [true, true, false]],
    ["leader", [true, true, false]],
    ["ready", [true, false, false]],
  ] as const)("--for=%s", (condition, expected) => {
    expect([HEALTHY, ONE_DOWN, LOST].map((v) => holds(condition, v))).toEqual(expected);
  });
  test("ready needs everybody to follow the same leader", () => {
    expect(
      holds("ready", view(member(0, "running", { leader: "m3" }), member(1, "running", { role: "leader" }), member(2, "running"))),
    ).toBe(false);
  });
});

describe("errors", () => {
  test("every row says why and what to type, and exits with a known code", () => {
    for (const [code, row] of Object.entries(ERRORS)) {
      expect(code).toMatch(/^TE\d{4}$/);
      expect(row.why.length, code).toBeGreaterThan(20);
      expect(row.fix, code).not.toBe("");
      expect(Object.values(EXIT)).toContain(row.exit);
    }
  });
  test("what happened, why, fix, more", () => {
    const text = errorText(PLAIN, new CliError("TE0107", 'port 2379 is used by "etcd" (pid 812)'));
    expect(text).toMatchInlineSnapshot(`
      "  ✗ TE0107 port 2379 is used by "etcd" (pid 812)
          why:  Another process listens on an address that a master needs.
          fix:  trimast up --ports auto, or stop the other process
          more: trimast explain TE0107"
    `);
  });
  test("a configuration's error keeps its place", () => {
    expect(toCliError(new ConfigError("c.yaml", { line: 3, col: 5 }, "unknown key"))).toMatchObject({
      code: "TE0101",
      exit: 2,
      message: "c.yaml:3:5: unknown key",
    });
    expect(toCliError(new TypeError("x")).code).toBe("TE0003");
  });
  test("explain knows every code, and the nearest of one it does not", () => {
    const printed: string[] = [];
    const out = {
      style: PLAIN,
      errorStyle: PLAIN,
      isTty: false,
      printData: () => {},
      print: (t: string) => void printed.push(t),
      complain: () => {},
    };
    for (const code of Object.keys(ERRORS)) expect(explain(code.toLowerCase(), out)).toBe(0);
    expect(printed[0]).toContain("TE0001 wrong usage");
    expect(() => explain("TE401", out)).toThrow("Did you mean TE0401?");
  });
});

describe("style", () => {
  test("NO_COLOR wins over FORCE_COLOR, which wins over the terminal", () => {
    const colour = (env: Record<string, string>, isTTY: boolean) => styleFor(env, { isTTY }, "linux").colour;
    expect([
      colour({}, true),
      colour({}, false),
      colour({ FORCE_COLOR: "1" }, false),
      colour({ NO_COLOR: "1", FORCE_COLOR: "1" }, true),
      colour({ TERM: "dumb" }, true),
    ]).toEqual([true, false, true, false, false]);
  });
  test("signs are ASCII where the terminal is not UTF-8", () => {
    expect(styleFor({ LANG: "C" }, {}, "linux").unicode).toBe(false);
    expect(styleFor({ LANG: "en_US.UTF-8" }, {}, "linux").unicode).toBe(true);
  });
  test("a table is aligned by what a terminal shows", () => {
    expect(textWidth("日本")).toBe(4);
    expect(textWidth("\u001b[31mred\u001b[0m")).toBe(3);
    expect(
      table(
        [
          ["日本", "x"],
          ["abc", "y"],
        ],
        "",
      ),
    ).toBe("日本  x\nabc   y");
  });
  test("a member keeps its colour", () => {
    expect(["m1", "m2", "m3", "m4", "m5"].map(memberColour)).toEqual(["cyan", "magenta", "yellow", "green", "blue"]);
  });
});

test("a store that wants a user is answered with the flag that names one", () => {
  expect(errorText(PLAIN, toCliError(new EtcdError("userEmpty")))).toContain("--user NAME:PASSWORD");
});
test("a denied permission is answered with the command that grants one", () => {
  expect(errorText(PLAIN, toCliError(new EtcdError("permissionDenied")))).toContain("role grant-permission");
});
