import { once } from "node:events";
import { brotliDecompressSync } from "node:zlib";
import { describe, expect, onTestFinished, test, vi } from "vitest";
import { TRY_BASELINE_GRACE_MS } from "../../../src/cli/limits.ts";
import { parseTryFlags } from "../../../src/cli/try/flags.ts";
import { TimeLimit } from "../../../src/cli/try/time-limit.ts";
import { buildBaseline, type Finding, findDifferences, type Item, idOf, type Plan } from "../../../src/faults/search/index.ts";
import { assertDefined } from "../../../src/lib/base/index.ts";
import { packBaseline, type SetupState, unpackBaseline } from "../../../src/testing/try/ci/cached-baseline.ts";
import { listGroupingKeys } from "../../../src/testing/try/ci/causes.ts";
import { isIgnoredBy } from "../../../src/testing/try/ci/ignore.ts";
import { AcceptedFindings, listSymptoms, toAcceptFileLines, toCauseKey } from "../../../src/testing/try/ci/symptoms.ts";

test.each([
  ["dbs:status.attempts", "status.attempts", true],
  ["dbs.example.com:.status", "status.attempts", true],
  ["dbs/shop/a:status.conditions", "status.conditions[Ready].reason", true],
  ["dbs:status.users[system:a]", "status.users[system:a].since", true],
  ["dbs:*", "", true],
  ["dbs:status", "", false],
  ["dbs:status.attempt", "status.attempts", false],
  ["db:status", "status", false],
  ["dbs/shop/b:*", "status", false],
])("--ignore %s covers %j: %s", (rule, path, isIgnored) => {
  expect(isIgnoredBy([rule], { object: "dbs.example.com/shop/a", path })).toBe(isIgnored);
});

test.each([
  { shard: "0/2" },
  { shard: "3/2" },
  { shard: "2" },
  { ignore: ["pods"] },
  { ignore: ["pods:"] },
  { ignore: ["pods:status.conditions[*].reason"] },
  { jobs: "many" },
  { accept: "try/alarms.txt" },
])("%j is refused", (flags) => expect(parseTryFlags(flags)).rejects.toThrow(`--${Object.keys(flags)[0]}`));

test("shards partition the plans, whatever order and texts each has learned", async () => {
  const numbers = [...Array(60).keys()];
  const planAt = (nth: number, place: number): Plan => ({
    kind: "lease-end",
    text: `${place}`,
    actions: [{ before: 1, do: "end lease", nth }],
  });
  const played: unknown[] = [];
  for (const own of [1, 2, 3]) {
    const plans = (await parseTryFlags({ shard: `${own}/3` })).selectPlans([...numbers.slice(own), ...numbers.slice(0, own)].map(planAt));
    expect(plans.length).toBeGreaterThan(10);
    played.push(...plans.map(({ actions }) => JSON.stringify(actions)));
  }
  expect([played.length, new Set(played).size]).toEqual([60, 60]);
});

test.each([
  [{}, 0],
  [{ only: "watches" }, 0],
  [{ only: "watch-gone" }, 1],
])("a fault that kube-apiserver does not cause is played only by name: %j", async (flags, count) => {
  const { dropOptInPlans: offer, selectPlans: choose } = await parseTryFlags(flags);
  expect(choose(offer([{ kind: "watch-gone", text: "", actions: [] }]))).toHaveLength(count);
});

test("the time limit also ends the runs without faults, after a grace", async () => {
  const short = new TimeLimit(0, "a.log");
  expect(await short.enforceDuringBaseline(async () => short.graceExpiredSignal.aborted)).toBe(false);
  const limit = new TimeLimit(50 - TRY_BASELINE_GRACE_MS, "a.log");
  const endless = async (): Promise<void> => {
    if (!limit.graceExpiredSignal.aborted) await once(limit.graceExpiredSignal, "abort");
    limit.graceExpiredSignal.throwIfAborted();
  };
  await expect(limit.enforceDuringBaseline(endless)).rejects.toThrow("within --time-limit");
});

describe("alarms", () => {
  const about = (...paths: readonly string[]): Finding => ({
    kind: "state",
    text: "",
    differences: paths.map((path) => ({ object: "pods/a/b", path, expected: "1", actual: "2" })),
  });
  test("are accepted only under their fault, and without a new symptom", () => {
    const accepted = new AcceptedFindings(
      ["# why", ...toAcceptFileLines({ kind: "kill", actions: [] }, about("x", "w")), "* state pods/a/b y\r", ""].join("\n"),
    );
    expect([about("x"), about("x", "y"), about("x", "z")].map((one) => accepted.accept({ kind: "kill", actions: [] }, one))).toEqual([
      true,
      true,
      false,
    ]);
    expect([about("x"), about("y")].map((one) => accepted.accept({ kind: "down", actions: [] }, one))).toEqual([false, true]);
    expect(accepted.unusedLines).toEqual(["kill state pods/a/b w"]);
    expect(() => new AcceptedFindings("\nkil state x")).toThrow("line 2");
  });
  test("with different symptoms have one cause if the same call failed, or the program logged the same line", () => {
    const logOf = (line: string): string => `   1.500 program   12:00:0${line.length % 10} ${line}: injected by the fault read-error\n`;
    const clues = (path: string, failedCall: string, line: string) =>
      listGroupingKeys(
        { kind: "read-error", text: "", actions: [] },
        { kind: "failed", finding: about(path), step: 1 },
        { failedCall, log: logOf(line) },
      );
    const first = clues("x", "list pods", "cannot list");
    const others = [clues("y", "list pods", "other"), clues("y", "list secrets", "cannot list"), clues("y", "list secrets", "other")];
    expect(others.map((other) => other.some((clue) => first.includes(clue)))).toEqual([true, true, false]);
  });
  test("of one check have one cause only within a family of faults", () => {
    const outcome = { kind: "failed", finding: { kind: "check", text: "--check exited with 1", differences: [] }, step: 1 } as const;
    const [ended, expired, down] = (["watch-end", "watch-expire", "down"] as const).map((kind) =>
      listGroupingKeys({ kind, text: "", actions: [] }, outcome, { failedCall: undefined, log: "" }).join(),
    );
    expect([expired === ended, down === ended]).toEqual([true, false]);
  });
  test("of one crash do not hide another", () => {
    const crash = (output: string): Finding => ({ kind: "died", text: `it exited with 1\n| ${output}`, differences: [] });
    expect(new Set(["10:01 refused", "10:02 refused", "10:02 nil pointer"].map(crash).map(toCauseKey)).size).toBe(2);
    const at = (target: string): Plan => ({
      kind: "kill",
      text: "",
      actions: [{ before: 0, do: "set", fault: { kind: "kill", side: "api", target } }],
    });
    const accepted = new AcceptedFindings(toAcceptFileLines(at("pods"), crash("a")).join("\n"));
    expect(["pods", "secrets"].map((target) => accepted.accept(at(target), crash("b")))).toEqual([true, false]);
  });
  test.each([
    ["conduct", "it resumed after revision 12, too early", "conduct it resumed after revision * too early"],
    ["invariant", "pods.size() < 2 is false at revision 7", "invariant pods.size() < 2 is false"],
    ["step", "step 2 exited with 1: test 1 = 2\n| output", "step 2 exited with 1: test 1 = 2"],
    ["deaf", "its watch of ingresses.networking.k8s.io stays away", "deaf its watch of ingresses.networking.k8s.io stays away"],
    ["conduct", "it wrote s3buckets/a/db-xkqzt while copy-7 held it", "conduct it wrote s3buckets/a/* while * held it"],
  ] as const)("of kind %s have a lasting symptom", (kind, text, symptom) =>
    expect(listSymptoms({ kind, text, differences: [] })).toEqual([symptom]),
  );
});

describe("the reference in a plan's file", async () => {
  const { scenario } = await parseTryFlags({});
  const item = (resource: string, body: object): Item => ({ resource, name: "a/b", text: JSON.stringify(body), isLeased: false });
  const snapshotOf = (...items: readonly Item[]) => new Map(items.map((one) => [idOf(one), one]));
  function worldOf(n: number, password = "hunter22") {
    const [uid, ca] = [`0000000${n}-0000-0000-0000-000000000000`, `CA\n${n}\n`];
    const owner = item("dbs", { metadata: { uid }, spec: { drawn: n } });
    const data = { password: btoa(password) };
    const secret = item("secrets", { metadata: { ownerReferences: [{ uid }], annotations: { applied: JSON.stringify(data) } }, data });
    const ground: SetupState = { scenario, ca, initialState: snapshotOf(owner) };
    return { ground, snapshot: snapshotOf(owner, secret, item("configmaps", { data: { ca } })) };
  }
  const { ground, snapshot } = worldOf(1);
  const learned = buildBaseline([[{ snapshot, events: [], changes: [], watches: [], longestPauseMs: 0, hasExited: false }]]);
  const packed =
    (learned.kind === "agreed" && packBaseline({ baseline: learned.baseline, resources: [], findingFingerprint: "" }, ground, [])) || "";

  test.each([
    ["hunter22", []],
    ["other", ["metadata.annotations.applied", "data.password"]],
  ])("judges a run after another setup: %s", (password, paths) => {
    const later = worldOf(2, password);
    const {
      expectedAfterStep: checkpoints,
      rules: lens,
      isIgnored,
    } = assertDefined(unpackBaseline(packed, later.ground), "it fits").baseline;
    const found = findDifferences(checkpoints[0]?.snapshot ?? new Map(), later.snapshot, lens);
    expect(found.filter((one) => !isIgnored(one)).map(({ path }) => path)).toEqual(paths);
  });
  test("has no value of a Secret", () => {
    const text = brotliDecompressSync(Buffer.from(packed.split(":")[1] ?? "", "base64")).toString();
    expect([text.includes("password"), text.includes(btoa("hunter22"))]).toEqual([true, false]);
  });
  test.each(["hunter22", 'from "outside"', "of the Deployment"])("is left out if another object has the password %s", (password) => {
    vi.stubEnv("DB_PASSWORD", 'from "outside"');
    onTestFinished(() => void vi.unstubAllEnvs());
    const leaky = snapshotOf(...snapshot.values(), item("configmaps", { data: { url: `pg://u:${password}@db` } }));
    const seen = buildBaseline([[{ snapshot: leaky, events: [], changes: [], watches: [], longestPauseMs: 0, hasExited: false }]]);
    const envs = [{ API_TOKEN: "of the Deployment" }];
    expect(
      seen.kind === "agreed" && packBaseline({ baseline: seen.baseline, resources: [], findingFingerprint: "" }, ground, envs),
    ).toBeUndefined();
  });
  test("is not used if it is damaged, or the steps have changed", () => {
    expect(unpackBaseline(packed.slice(0, -4), ground)).toBeUndefined();
    expect(unpackBaseline(packed, { ...ground, scenario: { ...scenario, steps: ["new"] } })).toBeUndefined();
  });
});
