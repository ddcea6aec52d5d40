// A short form of `npm run chaos -- planted`: each planted bug is found by its kind of fault, and the fixed program passes the same plan.
import { afterAll, beforeAll, describe, test } from "vitest";
import { Workshop } from "../kit/command-line.ts";
import { sampleUnlessLong } from "../kit/long.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { isPlantedName, PLANTED, plantedCommand } from "../planted/table.ts";

const QUICK = ["--quiet", "400ms", "--patience", "1500ms"];
/** Lists for each program the fault that exposes its bug, the expected kind of finding, and a pattern that the finding must match. */
const FINDINGS = {
  resizer: ["kill", "state", /db-volume.*data\.text/],
  issuer: ["write-timeout", "state", /db-token-\*.*"exists".*"2 exist"/],
  copier: ["write-error", "state", /secrets\/default\/db.*\(absent\)/],
  janitor: ["watch-expire", "deaf", /step 3 gets no reaction/],
  logger: ["watch-end", "conduct", /it gets old events again/],
  retirer: ["stale-list", "deleted", /deleted once.*deleted 2 times/],
  leader: ["renewals-withheld", "conduct", /while copy-\d+ held its Lease/],
  mirror: ["watch-silent", "conduct", /at the present without reading again/],
  sweeper: ["down", "deaf", /step 3 gets no reaction/],
  buyer: ["kill-before", "check", /--check/],
  finisher: ["pause", "state", /after step 2/],
  pairer: ["kill", "state", /data\.text/],
  reporter: ["write-error", "state", /observedGeneration/],
  overwriter: ["write-rival", "state", /annotation/],
  quitter: ["server-away", "deaf", /step 1 gets no reaction/],
  repeater: ["watch-expire", "deaf", /watch/],
  rotator: ["read-error", "state", /data\.text/],
  catcher: ["second-fault", "conduct", /missed the change/],
  herald: ["pod-unready", "state", /ready/i],
  drifter: ["child-deleted", "state", /configmaps.*\(absent\)/],
} as const;

const NAMES = sampleUnlessLong(Object.keys(PLANTED).filter(isPlantedName), ["issuer", "janitor", "leader"]);

let at: Workshop;
beforeAll(() => {
  at = new Workshop();
});
afterAll(() => at.close());

describe.skipIf(lacks(missingProgram("kubectl"), missingProgram("etcdctl"), missingProgram("openssl")))("trimast try", () => {
  test.concurrent.for(NAMES)("finds the bug of %s", async (name, { expect }) => {
    const [{ setup, steps, flags }, [fault, kind, words]] = [PLANTED[name], FINDINGS[name]];
    at.write(`${name}/setup.sh`, setup.join("\n"));
    at.write(`${name}/steps.sh`, steps.join("\n"));
    const search = ["--setup", "setup.sh", "--steps", "steps.sh", "--only", fault, "--fail-fast", "-o", "json"];
    const found = await at.run(["try", ...QUICK, ...flags, ...search, ...plantedCommand(name)], { cwd: name });
    expect([found.code, found.stdout], found.stderr).toEqual([1, expect.stringContaining('"results"')]);
    const { verdict, finding, files } = JSON.parse(found.stdout).results.at(-1);
    expect([verdict, finding.kind, JSON.stringify(finding)]).toEqual(["failed", kind, expect.stringMatching(words)]);
    const fixed = await at.run(["try", "--plan", files.plan, ...plantedCommand(name, "--fixed")], { cwd: name });
    expect(fixed, fixed.stdout + fixed.stderr).toMatchObject({ code: 0, stdout: expect.stringContaining("1 of 1 plan passed") });
  });
});
