// Input that an earlier release accepted and stored must keep its meaning, even if today's parsers reject it as new input. The tests run
// that release to write or parse the data.
import { mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { pathToFileURL } from "node:url";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { readSchedulerConfig } from "../../src/master/loops/index.ts";
import { ImageStore } from "../../src/node/images/index.ts";
import { parseStages, parseStoredStages } from "../../src/node/kubelet/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { missingRoot } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { freePorts } from "../kit/ports.ts";
import { until } from "../kit/until.ts";
import { descriptor, json, ociArchive } from "../node/images/image.ts";
import { sha256, tar } from "../node/images/tar.ts";
import { askApi } from "./api.ts";
import { runTrimast } from "./surface.ts";
import { buildRelease, ROOT } from "./upgrade/old-release.ts";

function release(version: string) {
  const built = buildRelease(version, readFileSync(join(ROOT, "test/promises/releases", version, "commit"), "utf8").trim());
  const root = "program" in built ? dirname(dirname(built.program)) : "";
  return {
    missing: "missing" in built ? built.missing : undefined,
    library: <T>(name: string): Promise<T> => import(pathToFileURL(join(root, `dist/lib/${name}.js`)).href),
    async done(...args: readonly string[]): Promise<void> {
      const { code, stdout, stderr } = await runTrimast(root, args);
      expect(code, `${version}: ${args.join(" ")}\n${stdout}${stderr}`).toBe(0);
    },
  };
}
const [second, third] = [release("0.2.0"), release("0.3.0")];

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

describe.skipIf(lacks(third.missing))("stored by release 0.3.0", () => {
  const earlierStages = async (text: string) =>
    (await third.library<{ readonly parseStages: typeof parseStages }>("testing")).parseStages(text, "s.yaml");

  test.each([
    ["a key without an effect", KILLED],
    ["a key of another kind", stage("next: { running: { reason: Fine, notReady: [c] } }")],
    ["a repeated key", stage(`delay: 1s, delay: 1.5m, ${STAYS}`)],
    ["a number that YAML spells otherwise", stage(`selector: { matchLabels: { v: 1.10 }, images: [010] }, ${STAYS}`)],
    ["a list or null as a string", stage("selector: { owner: [Job], matchAnnotations: { a: null } }, next: { waiting: { reason: [a] } }")],
    ["a code that is no plain number", stage("from: Running, next: { exited: { code: 0x10 } }")],
    ["a CR in a comment", `# was\rnext: [\n${stage(STAYS)}`],
    ["a second document that was not looked at", `${stage(STAYS)}--- # off\nkind: Cat\n`],
  ])("stages with %s", async (_, text) => {
    expect(() => parseStages(text, "s.yaml")).toThrow("s.yaml:");
    const warning = expect.stringMatching(/^s\.yaml:\d+:\d+: .*read as by release 0\.3\.0$/);
    expect(parseStoredStages(text, "s.yaml")).toEqual({ stages: await earlierStages(text), warning });
  });

  test("stages that both read get today's meaning, with a warning where that differs", async () => {
    const alike = stage("selector: { matchLabels: { b: x, a: y1 } }, delay: 1.1s, next: { waiting: {} }");
    expect(parseStoredStages(alike, "s.yaml")).toEqual({ stages: parseStages(alike, "s.yaml") });
    const other = stage("next: { running: { notReady: c } }");
    expect(await earlierStages(other)).not.toEqual(parseStages(other, "s.yaml"));
    expect(parseStoredStages(other, "s.yaml")).toEqual({ stages: parseStages(other, "s.yaml"), warning: expect.stringContaining("0.4.0") });
  });

  test.each([
    "from: Dead, next: { stays: true }",
    "next: { exited: { code: 256 } }",
    "next: { exited: { signal: 9 } }",
    `delay: 5, ${STAYS}`,
  ])("stages that it refused too are refused: %s", async (spec) => {
    await expect(earlierStages(stage(spec))).rejects.toThrow("s.yaml");
    expect(() => parseStoredStages(stage(spec), "s.yaml")).toThrow("s.yaml:4:");
  });

  test("stages and a maxRequest beyond the log's, in a cluster and in its backup", async () => {
    const [D, R] = [await directory("d"), await directory("restored")];
    const [client, peer, apiserver, front] = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
    const spec = { front, nodes: 0, store: { maxRequest: "128Mi" }, masters: [{ name: "m1", client, peer, apiserver }] };
    at.write("c.yaml", JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec }));
    at.write("stages.yaml", KILLED);
    await third.done("up", "--detach", "--no-context", "--config", at.path("c.yaml"), ...D);
    await third.done("node", "add", "--hollow", "1", "--stages", at.path("stages.yaml"), ...D);
    await third.done("snapshot", "save", at.path("backup.db"), ...D);
    const warned = {
      code: 0,
      stderr: expect.stringMatching(/maxRequest is 134217728.*node-1: stages\.yaml:4:\d+: unknown key `message`/s),
    };

    await third.done("down", ...D);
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
  });
});

const scheduler = (rest: string): string => `apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n${rest}\n`;
const plugins = (configs: string): string => scheduler(`profiles: [{ schedulerName: own, pluginConfig: [${configs}] }]`);
const extender = (more: string): string => scheduler(`extenders: [{ urlPrefix: "http://127.0.0.1:1", ${more} }]`);
const TWICE = scheduler("profiles: [{ schedulerName: first }]\nprofiles: [{ schedulerName: own }]");

describe.skipIf(lacks(second.missing))("stored by release 0.2.0", () => {
  test.each([
    ["a repeated key", TWICE],
    ["arguments that had no effect", plugins("{ name: VolumeBinding, args: { bindTimeoutSeconds: 10m } }")],
    ["arguments given twice", plugins("{ name: NodeAffinity, args: {} }, { name: NodeAffinity, args: {} }")],
    ["arguments that are no mapping", plugins("{ name: NodeResourcesFit, args: none }")],
    ["a flag that was not read", plugins('{ name: InterPodAffinity, args: { ignorePreferredTermsOfExistingPods: "true" } }')],
    ["an extender's missing CA file", extender("tlsConfig: { caFile: gone.crt }")],
    ["an extender's unread fields", extender('preemptVerb: 1, enableHTTPS: "no", managedResources: [{ name: a, ignoredByScheduler: 1 }]')],
    ["a CR in a comment", scheduler("# was\rprofiles: [")],
  ])("the scheduler's configuration with %s", async (_, text) => {
    const { parseSchedulerConfig } = await second.library<typeof import("../../src/control-plane/scheduler/index.ts")>("scheduler");
    const earlier = parseSchedulerConfig(text, "s.yaml");
    at.write("d/scheduler-config.yaml", text);
    expect(() => readSchedulerConfig(at.path("d/scheduler-config.yaml")), "a user's file of that name").toThrow();
    at.write("d/cluster.json", "{}");
    const profiles = readSchedulerConfig(at.path("d/scheduler-config.yaml"));
    expect(profiles.notes).toEqual([expect.stringContaining("read as by release 0.2.0")]);
    expect(profiles.extenders).toMatchObject(earlier.extenders);
    for (const name of ["first", "own", "default-scheduler"]) expect(profiles.of(name)?.preempts, name).toBe(earlier.of(name)?.preempts);
  });

  test("the copy of the scheduler's configuration, in a cluster and in its backup", async () => {
    const [D, R] = [await directory("d"), await directory("restored")];
    at.write("scheduler.yaml", TWICE);
    const flags = ["--masters", "1", "--nodes", "1", "--ports", "auto", "--scheduler-config", at.path("scheduler.yaml")];
    await second.done("up", "--detach", ...flags, ...D);
    await second.done("snapshot", "save", at.path("backup.db"), ...D);
    await at.done("down", ...D);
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
  });

  test.skipIf(lacks(missingRoot()))("an image with unknown types of layers stays", async () => {
    const layer = tar([{ path: "a", text: "1" }]);
    const config = json({ architecture: "amd64", os: "linux", rootfs: { type: "tars", diff_ids: [sha256(layer)] } });
    const parts = {
      config: descriptor("application/vnd.oci.image.config.v1+json", config),
      layers: [descriptor("application/x-tar", layer)],
    };
    const manifest = json({ schemaVersion: 2, ...parts });
    const blobs = new Map([manifest, config, layer].map((blob) => [sha256(blob), blob]));
    mkdirSync(at.path("node/one/runtime/images"), { recursive: true });
    writeFileSync(at.path("image.tar"), ociArchive({ manifest, config, layers: [layer], blobs }, "odd:1"));
    await second.done("image", "import", at.path("image.tar"), "--root-dir", at.path("node"));
    const listed = await at.done("image", "ls", "-o", "json", "--root-dir", at.path("node"));
    expect(JSON.parse(listed)).toMatchObject([{ tags: ["docker.io/library/odd:1"] }]);
    await expect((await ImageStore.open(at.path("new"))).importFile(at.path("image.tar"))).rejects.toThrow("are not supported");
  });
});
