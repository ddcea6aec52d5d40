// Needs Unix: it runs sh and bash.
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, relative } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import { GroupProcess, RunLog } from "../../../src/testing/try/process.ts";
import { StepShell } from "../../../src/testing/try/shell.ts";
import { parseSteps } from "../../../src/testing/try/steps.ts";
import { until } from "../../kit/until.ts";

const directory = mkdtempSync(join(tmpdir(), "trimast-shell-"));
const file = relative(".", join(directory, "steps.sh"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

describe.each(["sh", "bash"] as const)("steps in %s", (name) => {
  async function play(script: string) {
    const log = new RunLog();
    const options = { env: { PATH: process.env["PATH"], ETCD_ENDPOINTS: "here" }, log, registerForCleanup: () => {} };
    const shell = new StepShell(
      { name, file, directory },
      log,
      (command, onOutput) => new GroupProcess(name, command, { ...options, onOutput }),
    );
    const results: string[] = [];
    try {
      for (const step of await parseSteps(script, name)) {
        const command = shell.start(step, "step");
        await until("the step ends", () => command.hasEnded);
        results.push([...command.lastLines, ...(command.hasSucceeded ? [] : [command.exitDescription])].join(","));
      }
    } finally {
      await shell.kill();
    }
    return { results, log: log.text };
  }

  test.each([
    ["keep variables, and assign them once", 'N=1 # one\nOLD="$(echo $N)"\nN=2\necho $OLD $N', ["", "", "1 2"]],
    ["keep functions and the directory", "f() {\n pwd\n}\ncd /usr && true\nf", ["", "/usr"]],
    ["keep quotes and here-documents", "cat <<'E'\n'$a' \\n\nE\nprintf open", ["'$a' \\n", "open"]],
    [
      "go on from the state before a failed step",
      "A=1; true\nA=2; exit 3\nA=3; false\necho $A",
      ["", "exited with 3", "exited with 1", "1"],
    ],
    [
      "obey set -e, and survive it",
      "set -eu\ntrue\nfalse; echo no\nfalse; echo no\necho yes",
      ["", "exited with 1", "exited with 1", "yes"],
    ],
    [
      "keep the settings before an exit or exec",
      "A=x$A\nexit 0\ncd /usr\nexec true\nfalse\necho $A $PWD\necho $A",
      ["", "", "exited with 1", "x /usr", "x"],
    ],
    ["obey the options of their first line", "#!/bin/sh -eu\nfor i in 1 2; do false; echo no; done", ["exited with 1"]],
    [
      "know their own file, and begin in the working directory",
      'echo $PWD $#\ncd "$(dirname "$0")" && pwd',
      [`${process.cwd()} 0`, directory],
    ],
    ["run a file that the last line sources", ". /dev/null", [""]],
    ["have no input", "cat\necho a >&2", ["", "a"]],
    ["wait for the jobs before them", "(exit 4) &\nP=$!\nwait $P", ["exited with 4"]],
    [
      "tell etcdctl its endpoints, unless they do",
      "echo $ETCDCTL_ENDPOINTS\necho x$ETCDCTL_ENDPOINTS --endpoints",
      ["here", "x --endpoints"],
    ],
    ["fail if the shell is killed", "kill -9 0", ["lost its shell (was ended by SIGKILL)"]],
  ])("%s", async (_, script, results) => expect((await play(script)).results).toEqual(results));

  if (name === "bash")
    test("find their neighbours by BASH_SOURCE, and may turn on extended patterns", async () => {
      writeFileSync(join(directory, "lib.sh"), 'LIB=$(basename "$BASH_SOURCE")');
      const script = 'source "$(dirname "$BASH_SOURCE")/lib.sh"; shopt -s extglob\ncase $LIB in @(lib|x).sh) echo found;; esac';
      expect((await play(script)).results).toEqual(["", "found"]);
    });

  test("run an EXIT trap at the end, and not at a failure", async () => {
    const { log } = await play("trap 'echo cleaned' EXIT\nfalse\necho last");
    expect(log.match(/last|cleaned/g)).toEqual(["last", "cleaned"]);
  });
});
