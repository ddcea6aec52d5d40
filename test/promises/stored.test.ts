// Input that an earlier release accepted and stored must keep its meaning, even if today's parsers reject it as new input. What that
// release wrote, and how it parsed each text, is recorded.
import { rmSync } from "node:fs";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { readSchedulerConfig } from "../../src/master/loops/index.ts";
import { ImageStore } from "../../src/node/images/index.ts";
import { parseStages, parseStoredStages } from "../../src/node/kubelet/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { missingRoot } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { inTurn } from "../kit/turns.ts";
import { until } from "../kit/until.ts";
import { askApi } from "./api.ts";
import { TURN_PORT } from "./configuration.ts";
import { readRecorded, unpackRecorded } from "./recorded.ts";

/** Returns a function that tells how the release parsed a text. */
function loadReadings<T>(version: string, name: string): (text: string) => T {
  const readings: Readonly<Record<string, T>> = JSON.parse(readRecorded(version, name).toString("utf8"));
  return (text) => readings[text] ?? expect.unreachable(`${version} has no recorded reading of ${text}`);
}

/** Unpacks a release's stopped cluster `d` with its backup and input files. Their addresses are fixed. */
function withLenientCluster(version: string, check: () => Promise<void>): Promise<void> {
  unpackRecorded(version, "lenient.gz", at.directory);
  const stopAll = () => Promise.all(["d", "restored"].map((name) => at.run(["down", "--data-dir", name])));
  return inTurn(TURN_PORT, () => check().finally(stopAll));
}

let at: Workshop;
beforeEach(() => {
  at = new Workshop();
});
afterEach(() => at.close());

/** Returns the flags for a data directory, and registers it with the workshop, which stops its processes after the test. */
async function directory(name: string): Promise<readonly string[]> {
  const flags = ["--data-dir", at.path(name)];
  await at.run(["status", ...flags]);
  return flags;
}
const POD = { metadata: { name: "a" }, spec: { restartPolicy: "Never", containers: [{ name: "c", image: "nginx" }] } };
const PODS = "/api/v1/namespaces/default/pods";
const create = (name: string, pod: object) => until("a pod is taken", async () => (await askApi(at.path(name), PODS, pod)).status === 201);
const podHas = (name: string, pod: string, text: string) =>
  until(`the pod has ${text}`, async () => (await askApi(at.path(name), `${PODS}/${pod}`)).text.includes(text));

const stage = (spec: string): string => `apiVersion: trimast.dev/v1alpha1\nkind: Stage\nmetadata: { name: s }\nspec: { ${spec} }\n`;
const STAYS = "next: { stays: true }";
const KILLED = stage("next: { exited: { code: 137, reason: OOMKilled, message: too large } }");

describe("stored by release 0.3.0", () => {
  /** The result is the stages, or the message of a refusal. */
  const earlierStages = loadReadings<object | string>("0.3.0", "stage-readings.json");

  test.each([
    ["a key without an effect", KILLED],
    ["a key of another kind", stage("next: { running: { reason: Fine, notReady: [c] } }")],
    ["a repeated key", stage(`delay: 1s, delay: 1.5m, ${STAYS}`)],
    ["a number that YAML spells otherwise", stage(`selector: { matchLabels: { v: 1.10 }, images: [010] }, ${STAYS}`)],
    ["a list or null as a string", stage("selector: { owner: [Job], matchAnnotations: { a: null } }, next: { waiting: { reason: [a] } }")],
    ["a code that is no plain number", stage("from: Running, next: { exited: { code: 0x10 } }")],
    ["a CR in a comment", `# was\rnext: [\n${stage(STAYS)}`],
    ["a second document that was not looked at", `${stage(STAYS)}--- # off\nkind: Cat\n`],
  ])("stages with %s", (_, text) => {
    expect(() => parseStages(text, "s.yaml")).toThrow("s.yaml:");
    const warning = expect.stringMatching(/^s\.yaml:\d+:\d+: .*read as by release 0\.3\.0$/);
    expect(parseStoredStages(text, "s.yaml")).toEqual({ stages: earlierStages(text), warning });
  });

  test("stages that both read get today's meaning, with a warning where that differs", () => {
    const alike = stage("selector: { matchLabels: { b: x, a: y1 } }, delay: 1.1s, next: { waiting: {} }");
    expect(parseStoredStages(alike, "s.yaml")).toEqual({ stages: parseStages(alike, "s.yaml") });
    const other = stage("next: { running: { notReady: c } }");
    expect(earlierStages(other)).not.toEqual(parseStages(other, "s.yaml"));
    expect(parseStoredStages(other, "s.yaml")).toEqual({ stages: parseStages(other, "s.yaml"), warning: expect.stringContaining("0.4.0") });
  });

  test.each([
    "from: Dead, next: { stays: true }",
    "next: { exited: { code: 256 } }",
    "next: { exited: { signal: 9 } }",
    `delay: 5, ${STAYS}`,
  ])("stages that it refused too are refused: %s", (spec) => {
    expect(earlierStages(stage(spec))).toEqual(expect.stringContaining("s.yaml"));
    expect(() => parseStoredStages(stage(spec), "s.yaml")).toThrow("s.yaml:4:");
  });

  test("stages and a maxRequest beyond the log's, in a cluster and in its backup", () =>
    withLenientCluster("0.3.0", async () => {
      const [D, R] = [await directory("d"), await directory("restored")];
      const warned = {
        code: 0,
        stderr: expect.stringMatching(/maxRequest is 134217728.*node-1: stages\.yaml:4:\d+: unknown key `message`/s),
      };

      expect(await at.run(["up", "--detach", "--no-context", ...D])).toMatchObject(warned);
      await create("d", POD);
      await podHas("d", "a", "OOMKilled");
      expect(at.read("d/logs/m1.log")).toContain("maxRequest is lowered");
      const added = await at.run(["node", "add", "--hollow", "1", "--stages", "stages.yaml", ...D]);
      expect(added).toMatchObject({ code: 1, stderr: expect.stringContaining("unknown key `message`") });
      await at.done("down", ...D);

      await at.done("snapshot", "restore", "backup.db", ...R);
      expect(await at.run(["up", "--detach", "--no-context", ...R])).toMatchObject(warned);
      await create("restored", POD);
      await podHas("restored", "a", "OOMKilled");
    }));
});

const scheduler = (rest: string): string => `apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n${rest}\n`;
const plugins = (configs: string): string => scheduler(`profiles: [{ schedulerName: own, pluginConfig: [${configs}] }]`);
const extender = (more: string): string => scheduler(`extenders: [{ urlPrefix: "http://127.0.0.1:1", ${more} }]`);
const TWICE = scheduler("profiles: [{ schedulerName: first }]\nprofiles: [{ schedulerName: own }]");

describe("stored by release 0.2.0", () => {
  const earlierConfig = loadReadings<{ extenders: object[]; preempts: Record<string, boolean> }>("0.2.0", "scheduler-readings.json");

  test.each([
    ["a repeated key", TWICE],
    ["arguments that had no effect", plugins("{ name: VolumeBinding, args: { bindTimeoutSeconds: 10m } }")],
    ["arguments given twice", plugins("{ name: NodeAffinity, args: {} }, { name: NodeAffinity, args: {} }")],
    ["arguments that are no mapping", plugins("{ name: NodeResourcesFit, args: none }")],
    ["a flag that was not read", plugins('{ name: InterPodAffinity, args: { ignorePreferredTermsOfExistingPods: "true" } }')],
    ["an extender's missing CA file", extender("tlsConfig: { caFile: gone.crt }")],
    ["an extender's unread fields", extender('preemptVerb: 1, enableHTTPS: "no", managedResources: [{ name: a, ignoredByScheduler: 1 }]')],
    ["a CR in a comment", scheduler("# was\rprofiles: [")],
  ])("the scheduler's configuration with %s", (_, text) => {
    const earlier = earlierConfig(text);
    at.write("d/scheduler-config.yaml", text);
    expect(() => readSchedulerConfig(at.path("d/scheduler-config.yaml")), "a user's file of that name").toThrow();
    at.write("d/cluster.json", "{}");
    const profiles = readSchedulerConfig(at.path("d/scheduler-config.yaml"));
    expect(profiles.notes).toEqual([expect.stringContaining("read as by release 0.2.0")]);
    expect(profiles.extenders).toMatchObject(earlier.extenders);
    for (const name of ["first", "own", "default-scheduler"]) expect(profiles.of(name)?.preempts, name).toBe(earlier.preempts[name]);
  });

  test("the copy of the scheduler's configuration, in a cluster and in its backup", () =>
    withLenientCluster("0.2.0", async () => {
      const [D, R] = [await directory("d"), await directory("restored")];
      const flags = ["--scheduler-config", at.path("scheduler.yaml")];
      const up = ["up", "--detach", "--no-context"];
      expect((await at.run([...up, ...flags, ...D])).stderr).toMatch(/TE0101.*already set/);
      rmSync(at.path("scheduler.yaml"));
      const warned = { code: 0, stderr: expect.stringMatching(/already set.*read as by release 0\.2\.0/) };

      expect(await at.run(["start", "--all", ...D])).toMatchObject(warned);
      await at.done("down", ...D);
      await at.done("snapshot", "restore", "backup.db", ...R);
      expect(await at.run([...up, ...R])).toMatchObject(warned);
      await create("restored", { ...POD, spec: { ...POD.spec, schedulerName: "own" } });
      await podHas("restored", "a", '"nodeName":"node-1"');
    }));

  test.skipIf(lacks(missingRoot()))("an image with unknown types of layers stays", async () => {
    unpackRecorded("0.2.0", "odd-image.gz", at.directory);
    const listed = await at.done("image", "ls", "-o", "json", "--root-dir", at.path("node"));
    expect(JSON.parse(listed)).toMatchObject([{ tags: ["docker.io/library/odd:1"] }]);
    await expect((await ImageStore.open(at.path("new"))).importFile(at.path("image.tar"))).rejects.toThrow("are not supported");
  });
});
