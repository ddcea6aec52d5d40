// What programs and people built on a release goes on working. Each release has a folder in `releases`, written by record.ts.
import { existsSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { findStoreFolder, readClusterFile, readMachineFile } from "../../src/cluster/directory/index.ts";
import { statusOf } from "../../src/cluster/members/index.ts";
import { volumesIn } from "../../src/node/kubelet/claims/folder/index.ts";
import { rangeRequest } from "../../src/store/etcd/api/index.ts";
import { parsePlanFile } from "../../src/testing/try/index.ts";
import { Site } from "../chaos/accidents/site.ts";
import { IS_LONG_RUN } from "../kit/long.ts";
import { missingForMachines } from "../kit/machines.ts";
import { lacks } from "../kit/needs.ts";
import { freePorts } from "../kit/ports.ts";
import { inTurn } from "../kit/turns.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";
import { sha256 } from "../node/images/tar.ts";
import { askApi } from "./api.ts";
import { textsIn, unpackDirectory } from "./archive.ts";
import { TURN_PORT } from "./configuration.ts";
import { etcdProgramOf, readConverted } from "./converted-data.ts";
import { embeddedKv, KEPT_KEYS, KEPT_SHUTDOWN_DELAY_MS, type KeptObjects, readObjects } from "./data.ts";
import { KEPT_ON_MACHINE, MACHINE, machineFleet } from "./machine-data.ts";
import { KEPT_FILE, missingForNode, NodeMachine, readKept } from "./node-data.ts";
import { type Outputs, observeOutputs } from "./outputs.ts";
import type { PlanFiles } from "./plans.ts";
import { promisingVersions } from "./recorded.ts";
import { ENCRYPTION, ENCRYPTION_FILE, KEPT_IMAGE, KEPT_SECRET, SECRETS, servedConfiguration } from "./served-data.ts";
import { readSurface, runTrimast, type Surface } from "./surface.ts";

const ROOT = resolve(import.meta.dirname, "../..");
const RELEASES = join(import.meta.dirname, "releases");
const VERSIONS = readdirSync(RELEASES);
/** Each format of these releases is also in the data of 0.2.0 or 0.7.0, so only the long run starts clusters on theirs. */
const REPEATING = ["0.3.0", "0.4.0", "0.5.0", "0.6.0"];
const LOST = violation("a write that the release acknowledged is lost");

const work = mkdtempSync(join(tmpdir(), "trimast-promises-"));
let today: Surface & Outputs;
beforeAll(async () => {
  const outputs = observeOutputs(ROOT, work);
  const surface = await readSurface(ROOT).finally(
    // Its cluster ends with it, also where the others fail.
    () => outputs.catch(() => undefined),
  );
  today = { ...surface, ...(await outputs) };
});
afterAll(() => rmSync(work, { recursive: true, force: true }));

/** What was promised and is not there, in either's own words. */
const missing = (promised: readonly string[], found: readonly string[] | undefined): readonly string[] =>
  promised.filter((p) => !(found ?? []).includes(p));

const recordedBy = (release: string, name: string): Buffer => readFileSync(join(RELEASES, release, name));
const promisedBy = (release: string) => JSON.parse(recordedBy(release, "surface.json").toString("utf8")) as Surface & Outputs;

test("the formats that came with release 0.4.0 are in its data", () => {
  const inData = (archive: string, path: RegExp): readonly string[] => textsIn(recordedBy("0.4.0", archive), path);
  expect(inData("stopped.gz", /backend\/CURRENT$/)).toEqual([expect.stringMatching(/^trimast-backend 3 /)]);
  expect(inData("machine.gz", /^machine\.json$/).map((text) => JSON.parse(text).formatVersion)).toEqual([1]);
  const plans = Object.values(JSON.parse(recordedBy("0.4.0", "plans.json").toString("utf8")) as PlanFiles);
  const actions = plans.flatMap((text) => parsePlanFile(text).plan.actions.map((action) => action.do));
  expect(new Set(actions)).toEqual(new Set(["set", "hold", "release", "time travel", "second copy", "end lease"]));
});
test("the formats that came with release 0.10.0 are in its data", () => {
  const inData = (path: RegExp): readonly string[] => textsIn(recordedBy("0.10.0", "stopped.gz"), path);
  expect(inData(/^run\/ended-session-/).map((text) => JSON.parse(text))).toEqual([{ untilMs: expect.any(Number) }]);
  expect(inData(/^cluster\.json$/).map((text) => JSON.parse(text).spec.shutdownDelayMs)).toEqual([KEPT_SHUTDOWN_DELAY_MS]);
});
/** Of the clusters that a release founds. */
const clusterVersionOf = (release: string): number => (release.localeCompare("0.4.0", "en", { numeric: true }) < 0 ? 1 : 2);

describe.each(promisingVersions())("programs of release %s", (release) => {
  const promised = promisedBy(release);

  test("every export is there and is of its kind", () => {
    for (const [entry, values] of Object.entries(promised.exports)) expect(today.exports[entry], entry).toMatchObject(values);
  });

  test("every command takes its arguments and flags", () => {
    // An argument that has become optional is still taken.
    const listTaken = (command: string) => today.commands[command]?.flatMap((part) => [part, part.replace(/^\[(.*)\]$/, "<$1>")]);
    const gone = Object.entries(promised.commands).map(([command, parts]) => [command, missing(parts, listTaken(command))]);
    expect(gone.filter(([, parts]) => (parts as readonly string[]).length > 0)).toEqual([]);
    expect(missing(promised.etcdFlags, today.etcdFlags), "flags of trimast etcd").toEqual([]);
  });

  test("every configuration key is known", () => {
    expect(missing(promised.configuration, today.configuration)).toEqual([]);
  });

  test("every exit code is the same", () => {
    expect(today.exitCodes).toMatchObject(promised.exitCodes);
    expect(today.exits).toMatchObject(promised.exits);
  });

  test("every JSON output has its fields, every route answers", () => {
    const gone = Object.entries(promised.json).map(([command, parts]) => [command, missing(parts, today.json[command])]);
    expect(gone.filter(([, parts]) => (parts as readonly string[]).length > 0)).toEqual([]);
    expect(today.routes).toMatchObject(promised.routes);
  });
});

describe.each(VERSIONS)("data of release %s", (release) => {
  const recorded = (name: string): Buffer => recordedBy(release, name);
  const startsClusters = IS_LONG_RUN || !REPEATING.includes(release);
  const open = async (name: string): Promise<string> => {
    const directory = join(work, `${release}-${name}`);
    unpackDirectory(recorded(`${name}.gz`), directory);
    return directory;
  };
  const run = async (...args: readonly string[]): Promise<string> => {
    const ran = await runTrimast(ROOT, args);
    expect(ran.code, `trimast ${args.join(" ")}\n${ran.stdout}${ran.stderr}`).toBe(0);
    return ran.stdout;
  };
  /** All of etcd's side, among which the key that was deleted would be: objects lie below "/". */
  const expectKeys = async (directory: string): Promise<void> => {
    const answer = JSON.parse(await run("kv", "get", "a", "z", "-o", "json", "--data-dir", directory));
    const { count, kvs } = answer as { readonly count: number; readonly kvs: readonly { readonly key: string }[] };
    const kept = Object.entries(KEPT_KEYS);
    expect(count, LOST).toBe(kept.length);
    for (const [key, value] of kept) expect(kvs, LOST).toContainEqual(expect.objectContaining({ key, value, version: 2 }));
  };
  const objects = JSON.parse(recorded("objects.json").toString("utf8")) as KeptObjects;
  const expectObjects = (directory: string, expected = objects): Promise<boolean> =>
    until("every object is as it was", async () => {
      expect(await readObjects(directory, Object.keys(objects)), LOST).toMatchObject(expected);
      return true;
    });
  /** A backup holds no keys: the restored cluster has an authority of its own, and its controllers write that into secrets of tokens. */
  const withoutAuthority = Object.fromEntries(
    Object.entries(objects).map(([path, { data, ...object }]) => {
      const { "ca.crt": _authority, ...rest } = (data ?? {}) as Readonly<Record<string, unknown>>;
      return [path, data === undefined ? object : { ...object, data: rest }];
    }),
  );

  /** Starts a recorded directory, whose addresses are in it: one at a time on a machine. */
  const withRecorded = async (name: string, more: readonly string[], look: (directory: string) => Promise<void>): Promise<void> => {
    const directory = await open(name);
    await inTurn(TURN_PORT, async () => {
      try {
        await run("up", "--detach", "--ports", "auto", "--data-dir", directory, ...more);
        await look(directory);
      } finally {
        await run("reset", "--yes", "--data-dir", directory);
      }
    });
  };

  if (startsClusters)
    test("a cluster that was stopped comes back whole, with its objects", () =>
      withRecorded("stopped", [], async (directory) => {
        await expectKeys(directory);
        await expectObjects(directory);
        const [stored = ""] = textsIn(recorded("stopped.gz"), /^cluster\.json$/);
        expect(readClusterFile(directory)?.spec.shutdownDelayMs).toBe(JSON.parse(stored).spec.shutdownDelayMs);
      }));

  if (startsClusters)
    test("three masters that were killed come back whole, with their cluster's version", () =>
      withRecorded("killed", [], async (directory) => {
        await expectKeys(directory);
        const statuses = await Promise.all((readClusterFile(directory)?.masters ?? []).map((master) => statusOf(master)));
        expect(statuses.flatMap((status) => status?.versions?.cluster ?? [])).toContain(clusterVersionOf(release));
      }));

  if (startsClusters)
    test("a backup can be restored", async () => {
      const directory = join(work, `${release}-restored`);
      // Other tests of this machine may have the ports that everybody knows.
      const [client, peer, apiserver, front] = (await freePorts(4)).map((port) => `127.0.0.1:${port}`);
      const spec = { front, masters: [{ name: "m1", client, peer, apiserver }] };
      const config = join(work, `${release}-restored.yaml`);
      writeFileSync(config, JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", spec }));
      await run("snapshot", "restore", join(RELEASES, release, "backup.db"), "--data-dir", directory, "--config", config);
      try {
        await run("up", "--detach", "--data-dir", directory);
        await expectKeys(directory);
        await expectObjects(directory, withoutAuthority);
      } finally {
        await run("reset", "--yes", "--data-dir", directory);
      }
    });

  const has = (name: string): boolean => existsSync(join(RELEASES, release, name));

  if (has("resized.gz"))
    test("a cluster that has shrunk comes back whole, and grows again", () =>
      withRecorded("resized", [], async (directory) => {
        await expectKeys(directory);
        await run("resize", "3", "--data-dir", directory);
        expect(JSON.parse(await run("status", "-o", "json", "--data-dir", directory)).quorum).toMatchObject({ members: 3, up: 3 });
      }));

  if (startsClusters && has("backup.db.cluster"))
    test("a backup with its cluster's file gives back roles and keys", async () => {
      const directory = join(work, `${release}-whole`);
      const [backup, before] = [join(RELEASES, release, "backup.db"), JSON.parse(recorded("backup.db.cluster").toString("utf8"))];
      await run("snapshot", "restore", backup, "--data-dir", directory, "--ports", "auto");
      try {
        await run("up", "--detach", "--data-dir", directory);
        expect(readFileSync(join(directory, "pki/ca.key"), "utf8")).toBe(before.keys["ca.key"]);
        await expectObjects(directory);
      } finally {
        await run("reset", "--yes", "--data-dir", directory);
      }
    });

  if (startsClusters && has("served.gz"))
    test("encrypted values and images of the registry are read", async () => {
      writeFileSync(join(work, "served.yaml"), servedConfiguration());
      writeFileSync(join(work, ENCRYPTION_FILE), JSON.stringify(ENCRYPTION));
      await withRecorded("served", ["--config", join(work, "served.yaml")], async (directory) => {
        const answer = (path: string) => until(path, async () => (await askApi(directory, path)).status === 200 && askApi(directory, path));
        expect(JSON.parse((await answer(`${SECRETS}/kept`)).text)).toMatchObject(KEPT_SECRET);
        expect((await answer("/v2/team/kept/manifests/1")).text).toBe(KEPT_IMAGE.manifest.toString("utf8"));
        for (const layer of KEPT_IMAGE.layers) await answer(`/v2/team/kept/blobs/${sha256(layer)}`);
      });
    });

  if (startsClusters && has("recording.gz"))
    test("a recording can be replayed", async () => {
      const directory = join(work, `${release}-replayed`);
      try {
        await run("replay", join(RELEASES, release, "recording.gz"), "--detach", "--data-dir", directory);
        // Its encrypted value is not in a recording.
        await until("the secret is there", async () => (await askApi(directory, `${SECRETS}/kept`)).status === 200);
      } finally {
        await run("reset", "--yes", "--data-dir", directory);
      }
    });

  if (startsClusters && has("node.gz"))
    test.skipIf(lacks(missingForNode()))(
      "a node finds its images and volumes, in a directory with another name than they were made in",
      { timeout: 200_000 },
      async () => {
        const directory = await open("node");
        const images = JSON.parse(await run("image", "ls", "-o", "json", "--data-dir", directory)) as readonly {
          readonly tags: object;
        }[];
        expect(images).toMatchObject([{ tags: ["docker.io/library/test:1"] }]);
        const machine = new NodeMachine(ROOT, directory);
        try {
          await machine.trimast("up", "--detach");
          await machine.kubectl("wait", "--for=condition=Ready", "pod/keeper", "--timeout=90s");
          expect(await until("the pod reads it", () => readKept(machine))).toBe(KEPT_FILE.text);
          const [volume] = volumesIn(directory);
          expect(volume).toMatchObject({ claim: "default/kept" });
          expect(readFileSync(join(volume?.path ?? "", "kept"), "utf8")).toBe(KEPT_FILE.text);
          await machine.trimast("down");
        } finally {
          await machine.trimast("reset", "--yes").catch(() => undefined);
          await machine.close();
        }
      },
    );

  if (has("machine.gz")) {
    test("a machine's file is read", async () => {
      expect(readMachineFile(await open("machine"))).toMatchObject({ phase: { kind: "ready" }, role: "master", name: MACHINE });
    });

    if (startsClusters)
      test.skipIf(lacks(missingForMachines()))("a machine of init serves again, with its settings", async () => {
        const fleet = machineFleet();
        try {
          unpackDirectory(recorded("machine.gz"), fleet.dataDir(MACHINE));
          fleet.powerOn(MACHINE);
          const get = ["kubectl", "get", "configmap", KEPT_ON_MACHINE.name, "--ignore-not-found", "-o", "jsonpath={.data.text}"];
          const { text } = await until("its API answers", async () => ({ text: await fleet.run(MACHINE, get) }));
          expect(text, LOST).toBe(KEPT_ON_MACHINE.text);
          expect(readClusterFile(fleet.dataDir(MACHINE))?.spec.eventTtlMs).toBe(KEPT_ON_MACHINE.eventTtlMs);
        } finally {
          await fleet.close();
        }
      });
  }

  if (has("converted.gz"))
    test("a converted directory of etcd keeps its IDs, history and leases, and takes writes", async () => {
      const site = await Site.create(etcdProgramOf(ROOT));
      const [machine] = site.machines;
      try {
        unpackDirectory(recorded("converted.gz"), machine.dataDir);
        machine.flags = [];
        machine.start();
        expect(await readConverted(machine), LOST).toEqual(JSON.parse(recorded("converted.json").toString("utf8")));
        await site.write(machine);
        expect(readdirSync(findStoreFolder(machine.dataDir)).filter((name) => name.startsWith("convert"))).toEqual(["converted-etcd-1"]);
      } finally {
        await site.close();
      }
    });

  if (has("plans.json"))
    test("plan files of try are read as they were written", () => {
      for (const text of Object.values(JSON.parse(recorded("plans.json").toString("utf8")) as PlanFiles)) {
        const { scenario, plan } = JSON.parse(text);
        expect(parsePlanFile(text)).toMatchObject({ scenario, plan });
      }
    });

  test("an embedded store opens", async () => {
    const { open: openStore } = await embeddedKv(ROOT);
    const store = await openStore({ dataDir: await open("embedded") });
    const { kvs } = await store.api.range({}, rangeRequest({ key: Buffer.from([0]), rangeEnd: Buffer.from([0]) }));
    const read = kvs.map((kv) => [Buffer.from(kv.key).toString("utf8"), Buffer.from(kv.value).toString("utf8")]);
    await store.close();
    expect(Object.fromEntries(read), LOST).toEqual(KEPT_KEYS);
  });
});
