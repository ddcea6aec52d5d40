import { readdirSync } from "node:fs";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { PROGRAM } from "../kit/api.ts";
import { clientProgram, NEWEST_CLIENT } from "../kit/clients.ts";
import { Workshop } from "../kit/command-line.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { missingLinux, missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

const at = new Workshop();
afterAll(() => at.close());

const KUBECTL = clientProgram("kubectl", NEWEST_CLIENT);
const PRELUDE = `set -e; trimast() { "${process.execPath}" "${PROGRAM}" "$@"; }; kubectl() { command "${KUBECTL}" "$@"; }; cd "$TRIMAST_DATA_DIR"`;
/** A suspended run cannot record the script's own faults. Without its socket, the commands do not wait for it. */
const HOLD_RUN = "kill -STOP $PPID; trap 'kill -CONT $PPID' EXIT; rm run/chaos/control.sock";
/** With this seed, the first fault kills the leader. */
const SEED = "2";
const SKIPPER = join(import.meta.dirname, "skipping-watcher.mjs");
const WATCHER = join(import.meta.dirname, "../../examples/watcher.mjs");

async function runScript(flags: readonly string[], script: string) {
  const ended = await at.run(["run", "--no-recording", ...flags, "--chaos", SEED, "--", "sh", "-c", `${PRELUDE}\n${script}`], {
    env: { TMPDIR: at.directory },
  });
  expect(readdirSync(at.directory).filter((name) => name.startsWith("trimast"))).toEqual([]);
  return ended;
}

describe.skipIf(lacks(missingLinux(), missingUnless(KUBECTL, "kubectl")))("run --chaos", () => {
  test("kills a master under the command, finds all writes, and passes the exit code on", async () => {
    const script = `before=$(cat cluster.json)
      write() { until "$@" >&2; do sleep 0.2; done; }
      write kubectl annotate --overwrite namespace default a=1
      write trimast kv put a/1 1
      while [ "$(cat cluster.json)" = "$before" ]; do sleep 0.2; done
      write trimast kv del a/ --prefix
      echo done; exit 7`;
    const { code, stdout, stderr } = await runScript(["--nodes", "1"], script);
    expect([code, stdout], stderr).toEqual([7, "done\n"]);
    expect(stderr).toMatch(/✗ the command exited with 7: .*1 kill-leader +m\d +\+[\d.]+ m?s .* 0 of [1-4] acknowledged writes? lost/s);
  });

  test("counts nothing that masters and nodes do, also when a master steps aside", async () => {
    const script = `until grep -qs "steps aside" logs/m*.log; do sleep 0.2; done
      until grep -qs "serves again" logs/m*.log; do sleep 0.2; done`;
    const { code, stderr } = await runScript(["--nodes", "1"], script);
    expect([code, stderr]).toEqual([3, expect.stringMatching(/saw no requests from the command.*0 of 0 acknowledged writes/s)]);
  });

  test("reports a watch that skips events, and fails the run for it", async () => {
    const script = `kill -STOP $PPID; trap 'kill -CONT $PPID' EXIT; "${process.execPath}" "${SKIPPER}" $PPID`;
    const { code, stderr } = await runScript(["--roles", "store"], script);
    expect([code, stderr]).toEqual([
      1,
      expect.stringMatching(/✗ skipped: .* skipped [1-9].* watch of k\/\*; the first is "k\/\d+" at revision/),
    ]);
  });

  if (IS_LONG_RUN)
    test("keeps its first fault for a client that is slow to start", async () => {
      const script = `sleep 5; "${process.execPath}" "${WATCHER}" --fixed`;
      const { code, stderr } = await runScript(["--roles", "store"], script);
      expect([code, stderr]).toEqual([0, expect.stringMatching(/ 1 kill-leader +m\d( +\S+ m?s){2} +ok +ok /)]);
    });

  if (IS_LONG_RUN)
    test("restarted masters serve the shared address while the last original one is paused", async () => {
      const script = `${HOLD_RUN}
      for master in m2 m3; do trimast kill $master; trimast start $master; done
      trimast pause m1
      for attempt in 1 2 3 4 5 6; do kubectl get --raw /version && exit; done`;
      const { code, stdout, stderr } = await runScript(["--roles", "store,apiserver", "--no-require-verdict"], script);
      expect([code, stdout], stderr).toEqual([0, expect.stringContaining("gitVersion")]);
    });

  test("exits with 3 if nothing was judged, unless the verdict is waived", async () => {
    const flags = ["--roles", "store", "--faults", "compaction"];
    const [required, waived] = await Promise.all(
      [[], ["--no-require-verdict"]].map((more) => at.run(["run", ...flags, ...more, "--chaos", SEED, "--", "true"])),
    );
    expect([required?.code, waived?.code], required?.stderr).toEqual([3, 0]);
    expect(required?.stderr).toMatch(/✗ no verdict: .*\n +✗ not judged: the cluster saw no requests from the command\n +fix: /);
  });

  test.each([
    [
      "the relay",
      `kill -KILL $(grep -l "relay-proces[s]" $(sed 's|[0-9][0-9]*|/proc/&/cmdline|g' /proc/$PPID/task/*/children) | cut -d/ -f3)`,
      /relay's process ended/,
    ],
    ["a journal", "rm ../journals/*", /journal is gone or damaged/],
  ])("exits with 3 if %s goes missing after a fault was judged", async (_, removal, words) => {
    const { code, stderr } = await runScript(["--roles", "store"], `"${process.execPath}" "${WATCHER}" --fixed; ${removal}; sleep 1`);
    expect([code, stderr]).toEqual([3, expect.stringMatching(words)]);
  });

  test("reports a write that all disks have lost, with exit code 1", async () => {
    // `run` is held meanwhile, because it would start the masters again while their files are copied.
    const script = `${HOLD_RUN}
      crash() { for master in m1 m2 m3; do trimast kill $master || true; done; }
      crash; mkdir ../old; cp -a m1 m2 m3 ../old; trimast start --all
      until trimast kv put precious 1; do sleep 0.2; done
      crash; rm -r m1 m2 m3; mv ../old/* .; echo rolled back`;
    const { code, stdout, stderr } = await runScript(["--roles", "store"], script);
    expect([code, stdout], stderr).toEqual([1, expect.stringContaining("rolled back")]);
    expect(stderr).toMatch(/1 acknowledged write lost\n +\| the write of key "precious" at revision \d+ is not in the history of m1/);
  });

  if (IS_LONG_RUN)
    test("starts a master again that died during its start", async () => {
      const holdsPort = `const { port } = new URL(require("./cluster.json").spec.masters[1].clientUrls[0]);
      net.createServer().listen(port, "127.0.0.1", () => process.kill(Number(process.argv[1]), "SIGCONT"));
      setInterval(() => fs.readFileSync("logs/m2.log", "utf8").includes("cannot start") && process.exit(), 100)`;
      const script = `${HOLD_RUN}
      trimast kill m2; "${process.execPath}" -e '${holdsPort}' $PPID`;
      const { code, stderr } = await runScript(["--roles", "store", "--no-require-verdict"], script);
      expect([code, stderr]).toEqual([0, expect.not.stringMatching(/did not recover|unknown|be checked/)]);
    });

  test("a signal ends the wait for a master that does not recover", async () => {
    const script = `${HOLD_RUN}
      trimast kill m2; rm -r m2
      (while kill -0 $$; do sleep 0.2; done; while [ -e cluster.json ] && kill -TERM $PPID; do sleep 0.2; done) >/dev/null 2>&1 &`;
    const { stderr } = await runScript(["--roles", "store"], script);
    expect(stderr).toMatch(/Ctrl-C skips that.*the last check was interrupted.*not all acknowledged writes could be checked/s);
  });

  test.each([
    [["--chaos", "sh", "e2e.sh"], /sh is not a seed.*put -- before the command/s],
    [["--faults", "all", "--", "echo", "ran"], /--faults requires --chaos/],
    [["--chaos", "--faults", "kill,fire", "--", "echo", "ran"], /unknown fault "fire".*long-kill/s],
    [["--strict", "--", "echo", "ran"], /--strict requires --chaos/],
    [["--no-strict", "--", "echo", "ran"], /--no-strict requires --chaos/],
    [["--masters", "1", "--roles", "store", "--chaos", "--", "echo", "ran"], /needs at least 3/],
  ])("refuses %j", async (args, words) => {
    expect(await at.run(["run", ...args])).toEqual({ code: 2, stdout: "", stderr: expect.stringMatching(words) });
  });
});
