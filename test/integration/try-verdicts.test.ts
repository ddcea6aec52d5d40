// Checks `trimast try` for false positives and for missed findings.
import { afterAll, beforeAll, describe, test } from "vitest";
import { Workshop } from "../kit/command-line.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";

const QUICK = ["--no-controllers", "--nodes", "0", "--quiet", "400ms"];
const DEADLINE = ["--patience", "2s"];
/** Each program polls the key `in`, and runs its `work` until the key `out` has the same value. */
const PRELUDE = `import { appendFileSync, readFileSync } from "node:fs";
import { setTimeout as sleep } from "node:timers/promises";
async function call(path, body) {
  const response = await fetch(process.env.ETCD_ENDPOINTS + "/v3/" + path, { method: "POST", body: JSON.stringify(body) });
  if (!response.ok) throw new Error(await response.text());
  return response.json();
}
const get = async (key) => (await call("kv/range", { key: btoa(key) })).kvs?.[0];
const put = (key, value, lease) => call("kv/put", { key: btoa(key), value, lease });
const grant = async (TTL) => (await call("lease/grant", { TTL })).ID;
async function loop(work) {
  for (; ; await sleep(50)) {
    const [input, output] = await Promise.all([get("in"), get("out")]).catch(() => []);
    if (input !== undefined && input.value !== output?.value) await work(input.value).catch(console.error);
  }
}`;

let at: Workshop;
beforeAll(() => {
  at = new Workshop();
});
afterAll(() => at.close());

async function search(name: string, program: string, flags: readonly string[], steps = "etcdctl put in 1") {
  at.write(`${name}/program.mjs`, `${PRELUDE}\n${program}`);
  at.write(`${name}/steps.sh`, steps);
  return at.run(["try", ...QUICK, "--steps", "steps.sh", ...flags, "--", process.execPath, "program.mjs"], { cwd: name });
}

describe.skipIf(lacks(missingProgram("etcdctl")))("trimast try", () => {
  test.concurrent("calls a slow retry late, and lets it fail as a plan", async ({ expect }) => {
    // The recovery timeout stretches on a busy machine, so the delay is counted in runs of the check: 51 fit into the default timeout.
    const program = `await loop((value) => put("out", value).catch(() => appendFileSync(process.env.TRIMAST_TRY_DIR + "/dropped", "")));`;
    const check = 'cd "$TRIMAST_TRY_DIR"; echo >> checks; test ! -e dropped || test $(wc -l < checks) -gt 60';
    const { code, stdout } = await search("late", program, ["--only", "write-throttle", "--check", check]);
    expect([code, stdout]).toEqual([0, expect.stringMatching(/: late, recovered after \d+ s\n.*--check exited.*\(1 late\)/s)]);
    const again = await at.run(["try", "--plan", "try/1.json", "--patience", "1s", "--", process.execPath, "program.mjs"], { cwd: "late" });
    expect([again.code, again.stdout]).toEqual([1, expect.stringContaining("the recovery timeout was a hard deadline")]);
  });

  if (IS_LONG_RUN)
    test.concurrent("calls a lock that a retry releases once more another trace", async ({ expect }) => {
      const program = `await loop(async (value) => {
      await put("lock", "", await grant(2));
      await put("out", value).finally(() => call("kv/deleterange", { key: btoa("lock") }));
    });`;
      const { code, stdout } = await search("lock", program, ["--only", "write-throttle"]);
      expect([code, stdout]).toEqual([0, expect.stringMatching(/: another trace\n.*only its history differs\n.*lock +deleted once/)]);
    });

  test.concurrent.for([3_600, 50])(
    "does not blame a program for a result with a TTL of %i s that is never renewed",
    async (ttl, { expect }) => {
      const program = `await loop(async (value) => {
      await put("cache/result", value, await grant(${ttl}));
      await put("out", value);
    });`;
      const { code, stdout } = await search(`ttl-${ttl}`, program, [...DEADLINE, "--only", "kill,lease-end"]);
      expect([code, stdout]).toEqual([
        0,
        expect.stringContaining(ttl > 60 ? "2 of 2 plans passed" : "1 of 3 plans passed (2 inconclusive)"),
      ]);
    },
  );

  if (IS_LONG_RUN)
    test.concurrent("finds a registration that a restart loses, although it was killed before its first renewal", async ({ expect }) => {
      const program = `const ID = await grant(10);
      setInterval(() => call("lease/keepalive", { ID }), 300);
      const success = [["installed"], ["members/me", ID]].map(([key, lease]) => ({ request_put: { key: btoa(key), lease } }));
      if (!(await get("installed"))) await call("kv/txn", { success });`;
      const { code, stdout } = await search("registration", program, [...DEADLINE, "--only", "kill"]);
      expect([code, stdout]).toEqual([1, expect.stringMatching(/with the fault +members\/\* with a lease +\(absent\)/)]);
    });

  if (IS_LONG_RUN)
    test.concurrent("does not blame a program for the long lease of its dead process", async ({ expect }) => {
      const program = `await put("members/" + process.pid, "", await grant(120));
      await loop((value) => put("out", value));`;
      const { code, stdout } = await search("long-lease", program, [...DEADLINE, "--only", "kill"]);
      expect([code, stdout]).toEqual([0, expect.stringContaining("2 of 2 plans passed")]);
    });

  if (IS_LONG_RUN)
    test.concurrent("finds a program that trips over its own old key", async ({ expect }) => {
      const program = `if (await get("members/me")) process.exit(1);
      await put("members/me", "", await grant(60));
      await loop((value) => put("out", value));`;
      const { code, stdout } = await search("old-key", program, [...DEADLINE, "--only", "restart"]);
      expect([code, stdout]).toEqual([
        1,
        expect.stringMatching(/old locks still exist: wrong behavior\n.*exited with 1.*1 of 3 plans failed/s),
      ]);
    });

  if (IS_LONG_RUN)
    test.concurrent("names a race that only the later runs without faults show, and fails nothing for it", async ({ expect }) => {
      const program = `appendFileSync("starts", "x");
      const isOdd = [4, 6].includes(readFileSync("starts").length);
      await loop((value) => put("phase", btoa(isOdd ? "Pending" : "Running")).then(() => put("out", value)));`;
      const { code, stdout } = await search("race", program, [...DEADLINE, "--only", "write-throttle"]);
      expect([code, stdout]).toEqual([
        0,
        expect.stringMatching(/a race in the program: phase value ends as Pending or Running.*1 with a race/s),
      ]);
    });

  if (IS_LONG_RUN)
    test.concurrent("judges a step that comes long after the leader's kill", async ({ expect }) => {
      const program = `await loop((value) => put("out", value));`;
      const steps = "etcdctl put in 1\necho >> runs; test $(wc -l < runs) -le 3";
      const { code, stdout } = await search("later-step", program, [...DEADLINE, "--only", "kill-leader"], steps);
      expect([code, stdout]).toEqual([1, expect.stringContaining("step 2 exited with 1")]);
    });
});
