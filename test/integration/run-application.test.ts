import { mkdtempSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import type { ChaosJson } from "../../src/cli/chaos/json.ts";
import { freePorts } from "../../src/cluster/processes/index.ts";
import { getProcessRef, isAlive } from "../../src/lib/host/process/index.ts";
import { PROGRAM } from "../kit/api.ts";
import { Workshop } from "../kit/command-line.ts";
import { IS_LONG_RUN, longCases } from "../kit/long.ts";
import { missingLinux, missingRoot } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

const at = new Workshop();
afterAll(() => at.close());

const SERVER = [process.execPath, join(import.meta.dirname, "gateway-server.mjs")];

async function run(flags: readonly string[], command: readonly string[]) {
  const state = mkdtempSync(join(at.directory, "state-"));
  const args = ["run", "--roles", "store", "--no-recording", "--chaos", "1", "-o", "json", ...flags, "--", ...command];
  const ended = await at.run(args, { env: { TMPDIR: at.directory, STATE: state } });
  expect(ended.stdout, ended.stderr).not.toBe("");
  const readLines = (file: string): string[] => readFileSync(join(state, file), "utf8").trimEnd().split("\n");
  return { ...ended, report: JSON.parse(ended.stdout) as ChaosJson, readLines };
}

describe.skipIf(lacks(missingLinux()))("run --chaos with a server", () => {
  test("expires each replica's lease in turn, restarts it, checks after each fault, and stops all children", async () => {
    const check = 'echo "after $TRIMAST_FAULT" >>"$STATE/checks"';
    const hooks = ["--ready", 'cat "$STATE/ready-1" "$STATE/ready-2"', "--check", check];
    const { code, stderr, report, readLines } = await run(
      ["--faults", "lease-loss", "--replicas", "2", "--until-covered", ...hooks],
      SERVER,
    );
    expect([code, report.notJudged, report.application?.end], stderr).toEqual([0, [], { kind: "covered" }]);
    expect(report.faults, stderr).toMatchObject([{ hadEffect: true }, { hadEffect: true }]);
    for (const replica of [1, 2]) expect(report.application?.restarts).toContainEqual({ replica, code: 9, fault: "lease-loss" });
    expect(readLines("checks").slice(0, 3)).toEqual(["after ", "after lease-loss", "after lease-loss"]);
    await expect.poll(() => readLines("pids").filter((pid) => isAlive(getProcessRef(Number(pid))))).toEqual([]);
  });

  test("names the fault after which the check fails, with its output and a command that plays it alone", async () => {
    const check = 'echo "a row is missing"; test "$TRIMAST_FAULT" != slow';
    const { code, stderr } = await run(["--faults=slow,compaction", "--until-covered", "--patience", "3s", "--check", check], SERVER);
    expect([code, stderr]).toEqual([1, expect.stringMatching(/--check exited with 1 after slow; fault 1.*\n +\| a row is missing\n/)]);
    expect(stderr.replace(/slow@\w+/, "slow@VICTIM")).toContain(
      `run --chaos 1 --faults slow@VICTIM --roles store --no-recording -o json --until-covered --patience 3s --check '${check}' -- `,
    );
  });

  test("gives no verdict if the command exits with 0 while the check is failing", async () => {
    const server = `"${process.execPath}" "${PROGRAM}" kv put a 1; until [ -e "$STATE/twice" ]; do sleep 0.2; done`;
    const fail = 'echo "a row is missing"; [ -e "$STATE/once" ] && touch "$STATE/twice"; touch "$STATE/once"; false';
    const { code, stderr, report } = await run(
      ["--faults", "slow", "--check", `[ -z "$TRIMAST_FAULT" ] || { ${fail}; }`],
      ["sh", "-c", server],
    );
    expect([code, report.outcome], stderr).toEqual([3, "not judged"]);
    expect(stderr).toMatch(/exited without a passed check after slow\n +\| a row is missing\n/);
  });

  test("plays no fault and gives no verdict if the server never becomes ready", async () => {
    const { code, stderr, report } = await run(["--ready", "sleep 600", "--patience", "1s"], ["sleep", "600"]);
    expect([code, report.faults, stderr]).toEqual([3, [], expect.stringContaining("--ready did not end before the first fault")]);
  });

  test("counts the check's writes, and ends at a signal without advice", async () => {
    const put = `"${process.execPath}" "${PROGRAM}" kv put`;
    const server = `unset TRIMAST_ENDPOINTS; [ $TRIMAST_REPLICA = 2 ] || { ${put} a 1 && touch "$STATE/up"; }; sleep 600`;
    const hooks = ["--ready", 'cat "$STATE/up"', "--check", `${put} b 1 && kill -TERM $PPID`];
    const { code, stderr, report } = await run(["--replicas", "2", ...hooks], ["sh", "-c", server]);
    expect([code, report.writes], stderr).toEqual([143, { acknowledged: 2, lost: 0 }]);
    expect([report.outcome, report.notJudged], stderr).toEqual(["interrupted", []]);
  });

  test.for([[["--test-suite"], 7], [[], 3], ...longCases([[["--allow", "error-exit"], 0]] as const)] as const)(
    "restarts a command that exits with an error, unless it is a suite: %j",
    async ([flags, expected]) => {
      const server = `[ -e "$STATE/once" ] || { touch "$STATE/once"; exit 7; }; exec "$@"`;
      const { code, stderr } = await run(["--faults", "slow@used", "--until-covered", ...flags], ["sh", "-c", server, "sh", ...SERVER]);
      expect(code, stderr).toBe(expected);
      expect(stderr).toContain("the run plays at most 3 faults");
    },
  );

  if (IS_LONG_RUN)
    test("lets a suite run to its end after the last fault, and fails with it", async () => {
      const suite = `until [ -e "$STATE/checked" ]; do "${process.execPath}" "${PROGRAM}" kv put a 1; done; sleep 3; exit 5`;
      const check = '[ -z "$TRIMAST_FAULT" ] || { [ -e "$STATE/once" ] && touch "$STATE/checked"; touch "$STATE/once"; }';
      const { code, stderr } = await run(
        ["--faults", "slow@used", "--until-covered", "--test-suite", "--check", check],
        ["sh", "-c", suite],
      );
      expect(code, stderr).toBe(5);
    });

  test("ends with the code of a replica that fails beside one that runs on", async () => {
    const { code, stderr } = await run(["--replicas", "2"], ["sh", "-c", "[ $TRIMAST_REPLICA = 1 ] || exit 7; sleep 600"]);
    expect(code, stderr).toBe(7);
  });

  test.skipIf(lacks(missingRoot()))("names a refused Unix user", async () => {
    const script = 'process.setuid(4711); fetch(process.env.ETCD_ENDPOINTS.split(",")[0] + "/version").catch(() => {})';
    const { stderr } = await run([], [process.execPath, "-e", script]);
    expect(stderr).toMatch(/connections were refused.*not user 4711.*spec.allowedUsers/);
    expect(stderr).not.toContain("must use KUBECONFIG");
  });

  test.each([
    [["--check", "true"], /--check requires --chaos/],
    [["--chaos", "--check", " "], /--check is empty/],
    [["--chaos", "--patience", "1s"], /--patience requires --check or --ready/],
    [["--chaos", "--replicas", "0"], /--replicas 0 is not a number from 1 to 9/],
  ])("refuses %j", async (flags, words) => {
    expect(await at.run(["run", ...flags, "--", "echo", "ran"])).toEqual({ code: 2, stdout: "", stderr: expect.stringMatching(words) });
  });

  test.each([true, false])("a file's ports are kept, or replaced with a warning: --keep-ports is %s", async (keepsPorts) => {
    const [client, peer] = (await freePorts(2)).map((port) => `127.0.0.1:${port}`);
    const file = join(at.directory, "cluster.yaml");
    const spec = { masters: [{ name: "m1", client, peer }] };
    writeFileSync(file, JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", metadata: { name: "one" }, spec }));
    const flags = ["--roles", "store", "--config", file, ...(keepsPorts ? ["--keep-ports"] : [])];
    const { stdout, stderr } = await at.run(["run", ...flags, "--", "printenv", "ETCD_ENDPOINTS"], { env: { TMPDIR: at.directory } });
    expect([stdout === `http://${client}\n`, stderr.includes("add --keep-ports")], stderr).toEqual([keepsPorts, !keepsPorts]);
  });
});
