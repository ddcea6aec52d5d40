import { mkdtempSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import type { ChaosJson } from "../../src/cli/chaos/json.ts";
import { clientProgram, NEWEST_CLIENT } from "../kit/clients.ts";
import { Workshop } from "../kit/command-line.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { missingLinux, missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

const at = new Workshop();
afterAll(() => at.close());

const CLIENT = [process.execPath, join(import.meta.dirname, "logging-client.mjs")];
const KUBECTL = clientProgram("kubectl", NEWEST_CLIENT);
const STORE = ["--roles", "store", "--until-covered"];

async function run(flags: readonly string[], command: readonly string[]) {
  const state = mkdtempSync(join(at.directory, "state-"));
  const files = ["--report", join(state, "out", "run.html"), "--junit", join(state, "run.xml")];
  const args = ["run", "--no-recording", "--chaos", "1", "-o", "json", ...files, ...flags, "--", ...command];
  const ended = await at.run(args, { env: { TMPDIR: at.directory, STATE: state } });
  expect(ended.stdout, ended.stderr).not.toBe("");
  return { ...ended, report: JSON.parse(ended.stdout) as ChaosJson, read: (file: string) => readFileSync(join(state, file), "utf8") };
}

describe.skipIf(lacks(missingLinux()))("run --chaos measures at the client", () => {
  test("its figures agree with the client's own log, and --max-wait fails the pause in each form of the report", async () => {
    const { code, stderr, report, read } = await run([...STORE, "--faults", "pause@used,kill@used", "--max-wait", "700ms"], CLIENT);
    const logged = read("calls")
      .trimEnd()
      .split("\n")
      .map((line) => JSON.parse(line));
    const [pause, kill] = ["pause", "kill"].map((name) => report.faults.find((fault) => fault.name === name));
    const answered = logged.filter(({ error }) => error === undefined).length;
    // The last call may have been cut off before it was logged, and an attempt without a connection never reaches the relay.
    expect(report.relay.calls, stderr).toBeGreaterThanOrEqual(answered);
    // A slow handshake counts as a call, and the client connects at its start and after each error.
    const handshakes = 1 + logged.length - answered;
    expect(report.relay.calls).toBeLessThanOrEqual(logged.length + 1 + handshakes);
    expect(pause?.experience, stderr).toMatchObject({ wasDisturbed: true, longestWait: { method: "Put", master: pause?.masters[0] } });
    expect(pause?.experience?.longestWait?.ms).toBeLessThanOrEqual(1 + Math.max(...logged.map(({ startMs, endMs }) => endMs - startMs)));
    expect(kill?.experience, stderr).toMatchObject({ noConnectionMs: expect.any(Number), servedAgainMs: expect.any(Number) });
    expect(pause?.replayCommand).toContain("--faults pause@used ");
    // The kill may exceed the limit too, if it causes an election.
    const ofPause = report.findings.find(({ fails, faults }) => fails && faults.some((index) => report.faults[index] === pause));
    expect([code, report.notJudged, ofPause?.cause], stderr).toEqual([1, [], "no deadline"]);
    expect(stderr).toMatch(/FAULT +VICTIMS .* LONGEST OUTAGE\n.* Put of k at m\d/s);
    expect(read("run.xml")).toMatch(
      /<testcase classname="chaos" name="fault \d: pause".*<failure type="no-deadline" message="found outage \(no-deadline\): /s,
    );
    expect(read("out/run.html")).toMatch(/<h2>Failures.*no-deadline.*<svg/s);
    expect(read("out/run.html")).not.toMatch(/<b>logger|<script|https?:/);
  });

  if (IS_LONG_RUN)
    test("the table shows how long a watch waited for an event", async () => {
      const { stderr, report } = await run(
        [...STORE, "--faults", "watch-drop"],
        [process.execPath, resolve("examples/watcher.mjs"), "--fixed"],
      );
      expect(report.faults[0]?.experience?.longestWait, stderr).toMatchObject({ method: "an event", key: "jobs/*" });
    });

  test("--always runs beside --check, fails the run with exit code 1, and counts other codes as not judged", async () => {
    const always = 'test -e "$STATE/checked" || exit 2; echo two primaries; exit 1';
    // The check outlasts several runs of --always, and must survive their ends.
    const check = 'test -z "$TRIMAST_FAULT" || { sleep 3; touch "$STATE/checked"; sleep 600; }';
    const { code, stderr, report } = await run([...STORE, "--faults", "slow", "--always", always, "--check", check], CLIENT);
    expect([code, report.application?.always?.passed], stderr).toEqual([1, 0]);
    expect(report.application?.always?.notJudged).toBeGreaterThan(0);
    expect(stderr).toMatch(/--always exited with 1.*\n +\| two primaries\n/);
  });

  test.skipIf(lacks(missingUnless(KUBECTL, "kubectl")))(
    "kubectl keeps its user, and no call of it fails in a rolling restart",
    async () => {
      const script = `"${KUBECTL}" auth whoami >"$STATE/user"; while "${KUBECTL}" get --raw /api/v1/namespaces/default >/dev/null; do :; done`;
      const flags = ["--roles", "store,apiserver", "--until-covered", "--faults", "rolling-restart"];
      const { code, stderr, report, read } = await run(flags, ["sh", "-c", script]);
      expect([code, report.application?.restarts, report.notJudged], stderr).toEqual([0, [], []]);
      expect(read("user")).toContain("trimast-run");
      expect(report.faults[0]?.experience, stderr).toMatchObject({ failed: 0, longestWait: { master: expect.stringMatching(/^m\d$/) } });
    },
  );

  if (IS_LONG_RUN)
    test("a call that waits out a long pause fails the run, although another master serves its client", async () => {
      const { code, stderr, report } = await run([...STORE, "--faults", "long-pause"], [...CLIENT, "--heartbeat"]);
      expect([code, report.findings.filter(({ fails }) => fails).map(({ cause }) => cause)], stderr).toEqual([1, ["no deadline"]]);
    }, 600_000);

  if (IS_LONG_RUN)
    test("a lock that became free during a long pause counts as a wait", async () => {
      const flags = [...STORE, "--faults", "long-pause", "--max-wait", "20s"];
      const { code, stderr, report } = await run(flags, [process.execPath, join(import.meta.dirname, "locking-client.mjs")]);
      expect(report.faults[0]?.experience?.longestWait, stderr).toMatchObject({
        key: expect.stringMatching(/^job\//),
        master: "m1",
      });
      expect([code, report.findings.find(({ exceedsLimit }) => exceedsLimit)?.cause], stderr).toEqual([1, "no pings"]);
    }, 600_000);

  test.each([
    [["--fail-on", "two-holders"], /--fail-on requires --chaos/],
    [["--chaos", "--fail-on", "two holders"], /unknown kind.*no-deadline.*two-holders/s],
    [["--chaos", "--allow", "lost-write"], /cannot be allowed/],
    [["--chaos", "--allow", "no-pings", "--fail-on", "no-pings"], /contradicts --fail-on/],
    [["--chaos", "--faults", "overload@m1"], /cannot name its victims/],
    [["--chaos", "--report", "/dev/null/run.html"], /--report: .*name a file that you can write/s],
  ])("refuses %j", async (flags, words) => {
    expect(await at.run(["run", ...flags, "--", "echo", "ran"])).toEqual({ code: 2, stdout: "", stderr: expect.stringMatching(words) });
  });
});
