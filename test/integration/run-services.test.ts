import { readFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import type { ChaosJson } from "../../src/cli/chaos/json.ts";
import { PROGRAM } from "../kit/api.ts";
import { Workshop } from "../kit/command-line.ts";
import { IS_LONG_RUN, longCases } from "../kit/long.ts";
import { missingLinux } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

const at = new Workshop();
afterAll(() => at.close());

const TRIMAST = `"${process.execPath}" "${PROGRAM}"`;
const queue = (program: string): string => `"${process.execPath}" "${join(import.meta.dirname, "../../examples/queue.mjs")}" ${program}`;
const SYSTEM = ["dispatcher", "dispatcher", "worker"].flatMap((name) => ["--service", `${name}=${queue(name)}`]);

async function run(flags: readonly string[], script: string, env = {}) {
  const args = ["run", "--roles", "store", "--no-recording", "--chaos", "1", "-o", "json", ...flags, "--", "sh", "-ec", script];
  const ended = await at.run(args, { env: { TMPDIR: at.directory, ...env } });
  expect(ended.stdout, ended.stderr).not.toBe("");
  const report = JSON.parse(ended.stdout) as ChaosJson;
  return { ...ended, report, failures: report.findings.filter(({ fails }) => fails).map(({ kind }) => kind) };
}

describe.skipIf(lacks(missingLinux()))("run --chaos with services", () => {
  test("passes the correct example under faults of single services, on two clusters", { timeout: 300_000 }, async () => {
    const page = join(at.directory, "jobs.html");
    const flags = ["--faults", "pause@holder,cut@worker", "--until-covered", "--jobs", "2", "--max-wait", "20s", "--report", page];
    const { code, stderr, report } = await run([...SYSTEM, ...flags, "--check", queue("check")], queue("load"));
    expect([code, report.findings.filter(({ level }) => level === "failure")], stderr).toEqual([0, []]);
    expect(report.faults, stderr).toMatchObject([
      {
        name: "pause@holder",
        services: [expect.stringMatching(/^dispatcher-[12]$/)],
        account: { data: { state: "checked" } },
        accountByService: { worker: { served: { state: "passed" } } },
      },
      { name: "cut@worker", services: ["worker"], account: { data: { state: "passed" }, checks: { state: "passed" } } },
    ]);
    expect(readFileSync(page, "utf8")).toMatch(/Timeline of job 1.*worker, store.*Timeline of job 2/s);
  });

  test.each([
    ["deaf", "cut@worker", ["--check", queue("check"), "--patience", "15s"], "check"],
    ...longCases([
      ["unfenced", "pause@holder", ["--check", queue("rule"), "--patience", "5s"], "check"],
      ["idle-standby", "kill@holder", ["--fail-on", "no-takeover"], "no takeover"],
    ] as const),
  ] as const)("fails the example with the bug %s under %s", { timeout: 300_000 }, async (FAULTY, fault, flags, kind) => {
    const { code, stderr, failures } = await run([...SYSTEM, "--faults", fault, "--until-covered", ...flags], queue("load"), { FAULTY });
    expect([code, failures], stderr).toEqual([1, expect.arrayContaining([kind])]);
  });

  if (IS_LONG_RUN)
    test("records the faults that the command injects, and repairs the last one", { timeout: 300_000 }, async () => {
      const steps = [
        "kv get greeting",
        "kill used",
        "start used",
        "wait --for ready --timeout 60s",
        "stop worker",
        "start worker",
        "cut worker",
      ];
      const flags = ["--faults", "none", "--setup", `${TRIMAST} kv put greeting hello`, "--check", queue("check")];
      const { code, stderr, report } = await run([...SYSTEM, ...flags], steps.map((step) => `${TRIMAST} ${step}`).join("; "));
      expect([code, report.notes, stderr]).toEqual([
        0,
        expect.not.arrayContaining([expect.stringMatching(/did not cause/)]),
        expect.stringContaining("greeting\nhello"),
      ]);
      expect(report.faults, stderr).toMatchObject([
        { name: "own-kill", masters: [expect.any(String)], hadEffect: true },
        { name: "own-stop@worker", services: ["worker"], hadEffect: true },
        { name: "own-cut@worker", services: ["worker"] },
      ]);
      // The last cut may be too short to meet a call, but the check after it passes only if it was repaired.
      expect(report.application?.checkedFaults, stderr).toBe(3);
    });

  if (IS_LONG_RUN)
    test("lets holder name the same replica in a repair, cuts off only that service, and heals a disk that was left hanging", {
      timeout: 300_000,
    }, async () => {
      const script = `trimast() { ${TRIMAST} "$@"; }
      leaders() { trimast kv get terms/ --prefix | grep -o 'terms/[0-9]*-[0-9]*' | cut -d- -f2 | sort -u | wc -l; }
      trimast pause holder
      until [ "$(leaders)" -ge 2 ]; do sleep 1; done
      trimast start holder || true
      trimast resume holder
      trimast start worker
      trimast cut dispatcher-1
      ${queue("check")} || ${queue("check")} || ${queue("check")} || ${queue("check")}
      trimast disk m1 --hang`;
      const { code, stderr, report } = await run([...SYSTEM, "--faults", "none", "--check", queue("check")], script);
      const [paused] = report.faults[0]?.services ?? [];
      expect([code, report.application?.checkedFaults], stderr).toEqual([0, 3]);
      expect(stderr).toMatch(new RegExp(`TE0203 ${paused} is paused.*fix: +(npx )?trimast resume ${paused}.*${paused} runs again`, "s"));
      expect(report.faults.map(({ name }) => name)).toEqual([`own-pause@${paused}`, "own-cut@dispatcher-1", "own-cut@dispatcher-1+disk"]);
    });

  test.for([[[]], [["--jobs", "2"]]])("fails with its test although --until-covered repeats one that passes (%j)", async ([jobs = []]) => {
    const flags = ["--faults", "pause@holder,cut@worker", "--until-covered", ...jobs];
    const marker = `"${at.directory}/passed-${jobs.length}-$TRIMAST_JOB"`;
    const { code, stderr } = await run([...SYSTEM, ...flags], `[ ! -e ${marker} ] || exit 7; touch ${marker}`);
    expect(code, stderr).toBe(7);
  });

  test("fails with its test although the test's children outlast the last fault", async () => {
    const flags = ["--service", `worker=${queue("worker")}`, "--faults", "slow@used", "--until-covered"];
    const { code, stderr } = await run(flags, '(trap "" TERM; sleep 60) & sleep 2; exit 7');
    expect(code, stderr).toBe(7);
  });

  test("starts nothing and gives no verdict if the setup fails, which may inject no fault", async () => {
    const { code, stderr } = await run(["--setup", `${TRIMAST} kill m1 || exit 4`, "--service", "a=echo started"], "echo started");
    expect([code, stderr.includes("started\n"), stderr]).toEqual([
      3,
      false,
      expect.stringMatching(/--setup exited with 4\n +\|.* --setup cannot inject faults/),
    ]);
  });

  test.each([
    [["--service", "a=b"], /--service requires --chaos/],
    [["--chaos", "--service", "a"], /--service takes a name/],
    [["--chaos", "--service", "leader=x"], /another victim/],
    [["--chaos", "--service", "a=x", "--service", "a=x", "--service", "a-1=x"], /another service's replica/],
    [["--chaos", "--service", "a=x", "--replicas", "2"], /cannot be used with --service/],
    [["--chaos", "--faults", "kill@holder"], /requires --service or --replicas/],
    [["--chaos", "--service", "a=x", "--faults", "disk@a"], /no fault of a service/],
    [["--chaos", "--faults", "none,kill"], /unknown fault "none"/],
    [["--chaos", "--jobs", "2"], /--jobs requires --until-covered/],
  ])("refuses %j", async (flags, words) => {
    expect(await at.run(["run", ...flags, "--", "echo", "ran"])).toEqual({ code: 2, stdout: "", stderr: expect.stringMatching(words) });
  });
});
