// The reports, exit codes and cleanup of `trimast try`.
import { spawn } from "node:child_process";
import { existsSync, readdirSync } from "node:fs";
import { resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { isAlive } from "../../src/cluster/directory/index.ts";
import { getProcessRef } from "../../src/lib/host/process/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { until } from "../kit/until.ts";
import { PLANTED, plantedCommand } from "../planted/table.ts";

const QUICK = ["--no-controllers", "--nodes", "0", "--quiet", "400ms", "--patience", "1500ms"];

let at: Workshop;
beforeAll(() => {
  at = new Workshop();
});
afterAll(() => at.close());

function tryWith(name: string, steps: readonly string[], args: readonly string[]) {
  at.write(`${name}/steps.sh`, steps.join("\n"));
  return at.run(["try", ...QUICK, ...(steps.length > 0 ? ["--steps", "steps.sh"] : []), ...args], { cwd: name });
}

describe.skipIf(lacks(missingProgram("kubectl"), missingProgram("etcdctl")))("trimast try", () => {
  test.concurrent("reports a broken invariant in words and for JUnit, with a recording that has it", async ({ expect }) => {
    const invariant = ["--invariant", "secrets.size() <= 1"];
    const args = [...invariant, "--only", "write-cut", "--fail-fast", "--junit", "out/junit.xml", ...plantedCommand("issuer")];
    const { code, stdout } = await tryWith("invariant", PLANTED.issuer.steps, args);
    expect(code).toBe(1);
    expect(stdout).toMatch(
      /3 runs without faults agree: 2 writes, 1 watch\n +at its start it created nothing\n +in step 1 it created secrets\/default\/\S+\n.*plan 1 of 2: its write 1, "create secrets.*\n +secrets.size\(\) <= 1 is false/,
    );
    expect(stdout).toMatch(
      /rerun: trimast try --plan try\/1.json -- .*\n.*trimast replay try\/1.recording.gz.*\n.*partial run: 1 of \d+ plans played.*\n.*1 of 2 plans failed \(1 not played\)/,
    );
    expect(at.read("invariant/out/junit.xml")).toMatch(
      /tests="1" failures="1".*<failure type="invariant" message="secrets.size\(\) &lt;= 1/s,
    );
    expect(at.read("invariant/try/1.log")).toMatch(/fault +write-cut.*\n.*program +socket hang up/);
    expect(existsSync(at.path("invariant/try/1.recording.gz"))).toBe(true);
  });

  if (IS_LONG_RUN)
    test.concurrent("finds a program that takes a short page for the whole list", async ({ expect }) => {
      at.write(
        "pages/program.mjs",
        `import { CONFIG_MAPS, call, putSecret, reconcileEach } from "${new URL("../planted/kit.mjs", import.meta.url)}";
      await reconcileEach(async () => putSecret("count", String((await call("GET", CONFIG_MAPS + "?limit=500")).items.length)));`,
      );
      const steps = ["kubectl create configmap other", ...PLANTED.issuer.steps];
      const { code, stdout } = await tryWith("pages", steps, ["--only", "page-error", "--", process.execPath, "program.mjs"]);
      expect([code, stdout]).toEqual([1, expect.stringMatching(/secrets\/default\/count +data\.text/)]);
      expect(at.read("pages/try/1.log")).toMatch(/fault +"list configmaps" gets a short page/);
    });

  test.concurrent("runs a job again that fails, and lets it survive a killed leader", async ({ expect }) => {
    const { code, stdout } = await tryWith(
      "job",
      [],
      ["--only", "write-error,kill-leader", "--", "sh", "-c", 'etcdctl --endpoints "$ETCD_ENDPOINTS" put a 1 || { sleep 0.5; exit 1; }'],
    );
    expect([code, stdout]).toEqual([0, expect.stringContaining("3 of 3 plans passed")]);
  });

  if (IS_LONG_RUN)
    test.concurrent("goes on with a program that waits for a kind which a step defines", async ({ expect }) => {
      const names = { kind: "Widget", plural: "widgets" };
      const versions = [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: { type: "object" } } }];
      const spec = { group: "example.com", scope: "Cluster", names, versions };
      const definition = {
        apiVersion: "apiextensions.k8s.io/v1",
        kind: "CustomResourceDefinition",
        metadata: { name: "widgets.example.com" },
        spec,
      };
      const program =
        "until kubectl get --raw /apis/example.com/v1/widgets; do sleep 0.1; done; until kubectl create configmap seen; do sleep 0.1; done";
      const step = `echo '${JSON.stringify(definition)}' | kubectl create --validate=false -f -`;
      const { code, stdout } = await tryWith("waits", [step], ["--only", "write-throttle", "--", "sh", "-c", program]);
      expect([code, stdout]).toEqual([0, expect.stringContaining("1 of 1 plan passed")]);
    });

  test.concurrent("keeps a saved plan, and does not pass it against a reference that the program has outgrown", async ({ expect }) => {
    const put = (key: string): string => `etcdctl --endpoints "$ETCD_ENDPOINTS" put ${key} 1`;
    const run = (steps: readonly string[], flags: readonly string[], program: string) =>
      tryWith("kept", steps, [...flags, "-o", "json", "--", "sh", "-c", program]);
    const search = (step: string) => run([step], ["--only", "write-error", "--fail-fast"], `${put("a")} || true`);
    const replay = async (program: string): Promise<unknown> => JSON.parse((await run([], ["--plan", "try/1.json"], program)).stdout);
    expect((await search("true")).code).toBe(1);
    const saved = at.read("kept/try/1.json");
    expect(JSON.parse((await search("echo other")).stdout).results[0].files.plan).toBe("try/1-2.json");
    expect(at.read("kept/try/1.json")).toBe(saved);

    const retrying = `until ${put("a")}; do sleep 0.1; done`;
    expect(await replay(retrying)).toMatchObject({ verdict: "passed", reference: { fromFile: true } });
    // This version also writes b, but not after a failed write. With the fault, it ends in the state of the old reference.
    expect(await replay(`if ${put("a")}; then ${put("b")}; else ${retrying}; fi`)).toMatchObject({
      verdict: "failed",
      reference: { fromFile: false },
    });
  }, 180_000);

  const ONCE = "test -e was || kubectl create configmap once; touch was; kubectl get configmaps --watch";
  test.concurrent.for([
    ["does not exist", [], ["--", "./nothing"], 2, /TE0901 the program does not start: .*nothing/],
    ["ends at once", [], ["--", "sh", "-c", "echo no settings; exit 3"], 2, /TE0901 .*exited with 3\n +\| no settings/],
    [
      "acts differently each time",
      [],
      ["--", "sh", "-c", ONCE],
      3,
      /TE0902 the runs without faults differ after the program's start\n.*configmaps/,
    ],
    [
      "meets a step that fails",
      ["kubectl get nonsense"],
      plantedCommand("copier"),
      3,
      /TE0902 without any fault: step 1 exited with 1.*\n.*nonsense/,
    ],
    [
      "has an invariant that is no CEL",
      [],
      ["--invariant", "secret.size() < 2", ...plantedCommand("copier")],
      2,
      /undeclared reference to 'secret'/,
    ],
  ] as const)("gives no verdict about a program that %s", async ([name, steps, args, exit, words], { expect }) => {
    const { code, stdout, stderr } = await tryWith(name.replaceAll(" ", "-"), steps, args);
    expect([code, stdout, stderr]).toEqual([exit, "", expect.stringMatching(words)]);
  });

  test("leaves no process and no file when it is killed", async () => {
    at.write("killed/tmp/.keep", "");
    const program = "sleep 600 & echo $! > pid; kubectl get configmaps --watch";
    const args = [
      resolve(import.meta.dirname, "../../dist/trimast.js"),
      "try",
      ...QUICK,
      "--quiet",
      "3s",
      "--patience",
      "1m",
      "--",
      "sh",
      "-c",
      program,
    ];
    const child = spawn(process.execPath, args, {
      cwd: at.path("killed"),
      env: { ...process.env, TMPDIR: at.path("killed/tmp") },
      stdio: "ignore",
    });
    try {
      const left = getProcessRef(
        await until("the program runs", () => existsSync(at.path("killed/pid")) && (Number(at.read("killed/pid")) || undefined)),
      );
      expect(isAlive(left)).toBe(true);
      child.kill("SIGKILL");
      await until("all is gone", () => !isAlive(left) && readdirSync(at.path("killed/tmp")).length === 1);
    } finally {
      child.kill("SIGKILL");
    }
  });
});
