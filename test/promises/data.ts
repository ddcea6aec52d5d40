// Directories as a release writes them, and what is in them.
import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { pathToFileURL } from "node:url";
import { dashboardLink } from "../../src/cluster/processes/index.ts";
import { putRequest } from "../../src/store/etcd/api/index.ts";
import { TestDashboard } from "../kit/dashboard.ts";
import { until } from "../kit/until.ts";
import { askApi } from "./api.ts";
import { packDirectory } from "./archive.ts";
import { configuration } from "./configuration.ts";
import { recordConverted } from "./converted-data.ts";
import { recordMachine } from "./machine-data.ts";
import { writeNode } from "./node-data.ts";
import { recordPlans } from "./plans.ts";
import { writeServed } from "./served-data.ts";
import { runTrimast } from "./surface.ts";

/** Of etcd's side: key -> value, after several values each, so that there is history too. */
export const KEPT_KEYS: Readonly<Record<string, string>> = { "a/1": "one", "a/2": "two", "b/ü": "ünï", "b/empty": "" };

export const KEPT_SHUTDOWN_DELAY_MS = 50;

const token = {
  ...{ apiVersion: "v1", kind: "Secret", type: "kubernetes.io/service-account-token" },
  metadata: { name: "kept-token", namespace: "default", annotations: { "kubernetes.io/service-account.name": "default" } },
};
const definition = {
  ...{ apiVersion: "apiextensions.k8s.io/v1", kind: "CustomResourceDefinition", metadata: { name: "boats.example.com" } },
  spec: {
    ...{ group: "example.com", scope: "Namespaced", names: { plural: "boats", singular: "boat", kind: "Boat" } },
    versions: [{ name: "v1", served: true, storage: true, schema: { openAPIV3Schema: FREE() } }],
  },
};
function FREE(): object {
  return { type: "object", "x-kubernetes-preserve-unknown-fields": true };
}
const labels = { app: "kept" };
const template = { metadata: { labels }, spec: { containers: [{ name: "c", image: "nginx" }] } };
/** Collection and object: made in this order. */
const OBJECTS: readonly (readonly [collection: string, object: object])[] = [
  ["/api/v1/namespaces/default/configmaps", { metadata: { name: "kept" }, data: { text: "línea\n" }, binaryData: { bytes: "AP8=" } }],
  ["/api/v1/namespaces/default/secrets", token],
  [
    "/apis/apps/v1/namespaces/default/deployments",
    { metadata: { name: "kept" }, spec: { replicas: 2, selector: { matchLabels: labels }, template } },
  ],
  ["/api/v1/namespaces/default/services", { metadata: { name: "kept" }, spec: { selector: labels, ports: [{ port: 80 }] } }],
  ["/apis/apiextensions.k8s.io/v1/customresourcedefinitions", definition],
  [
    "/apis/example.com/v1/namespaces/default/boats",
    { apiVersion: "example.com/v1", kind: "Boat", metadata: { name: "kept" }, hull: "oak" },
  ],
];

/** Path of each object -> what it was when the cluster stopped. */
export type KeptObjects = Readonly<
  Record<string, { readonly metadata: { readonly uid: string }; readonly spec?: object; readonly data?: object }>
>;

export async function recordData(root: string, directory: string): Promise<Readonly<Record<string, Buffer>>> {
  mkdirSync(directory, { recursive: true });
  const run = async (line: string): Promise<void> => {
    const ran = await runTrimast(root, line.replaceAll("DIR", directory).split(" "));
    if (ran.code !== 0) throw new Error(`${line}: ${ran.stdout}${ran.stderr}`);
  };
  writeFileSync(join(directory, "one.yaml"), configuration("kept", 1, `shutdownDelay: ${KEPT_SHUTDOWN_DELAY_MS}ms`));
  await run("up --detach --data-dir DIR/stopped --config DIR/one.yaml --nodes 1");
  await putKeys(run, "DIR/stopped");
  const objects = await makeObjects(join(directory, "stopped"));
  await signInAndOut(join(directory, "stopped"));
  await run("snapshot save DIR/backup.db --data-dir DIR/stopped");
  await run("down --data-dir DIR/stopped");

  writeFileSync(join(directory, "three.yaml"), configuration("struck", 3));
  await run("up --detach --data-dir DIR/killed --config DIR/three.yaml --roles store");
  await putKeys(run, "DIR/killed");
  for (const name of ["m1", "m2", "m3"]) await runTrimast(root, ["kill", name, "--data-dir", join(directory, "killed")]);

  await run("up --detach --data-dir DIR/resized --config DIR/three.yaml --roles store");
  await putKeys(run, "DIR/resized");
  await run("resize 1 --data-dir DIR/resized");
  await run("down --data-dir DIR/resized");

  await writeEmbedded(root, join(directory, "embedded"));
  await writeServed(run, directory);
  await writeNode(root, join(directory, "node"));

  const archive = (name: string): Buffer => packDirectory(join(directory, name), (path) => !path.endsWith("LOCK") || /backend/.test(path));
  return {
    "objects.json": Buffer.from(`${JSON.stringify(objects, null, 2)}\n`),
    "stopped.gz": archive("stopped"),
    "killed.gz": archive("killed"),
    "resized.gz": archive("resized"),
    "embedded.gz": archive("embedded"),
    "served.gz": archive("served"),
    "node.gz": archive("node"),
    "machine.gz": await recordMachine(root),
    ...(await recordConverted(root)),
    "plans.json": Buffer.from(`${JSON.stringify(await recordPlans(root, join(directory, "plans")), null, 2)}\n`),
    "recording.gz": readFileSync(join(directory, "recording.gz")),
    "backup.db": readFileSync(join(directory, "backup.db")),
    "backup.db.cluster": readFileSync(join(directory, "backup.db.cluster")),
  };
}

async function putKeys(run: (line: string) => Promise<void>, dataDir: string): Promise<void> {
  for (const [key, value] of Object.entries(KEPT_KEYS)) {
    await run(`kv put ${key} before --data-dir ${dataDir}`);
    await run(`kv put --data-dir ${dataDir} ${key} ${value}`);
  }
  await run(`kv put gone soon --data-dir ${dataDir}`);
  await run(`kv del gone --data-dir ${dataDir}`);
}

async function signInAndOut(dataDir: string): Promise<void> {
  const dashboard = new TestDashboard(dataDir);
  const headers = await dashboard.signIn({ link: dashboardLink(dataDir)?.split("#")[1] ?? "" });
  await dashboard.ask("/session", { method: "DELETE", headers });
}

async function makeObjects(dataDir: string): Promise<KeptObjects> {
  const paths: string[] = [];
  for (const [collection, object] of OBJECTS) {
    const { metadata } = await until(`${collection} takes an object`, async () => {
      const answer = await askApi(dataDir, collection, object);
      return answer.status === 201 && (JSON.parse(answer.text) as { readonly metadata: { readonly name: string } });
    });
    paths.push(`${collection}/${metadata.name}`);
  }
  await until("the loops have done their part", async () => {
    const deployment = await askApi(dataDir, "/apis/apps/v1/namespaces/default/deployments/kept");
    const secret = await askApi(dataDir, "/api/v1/namespaces/default/secrets/kept-token");
    const { status } = JSON.parse(deployment.text) as { readonly status?: { readonly readyReplicas?: number } };
    return status?.readyReplicas === 2 && secret.text.includes('"token":');
  });
  return readObjects(dataDir, paths);
}

/** What must be the same after a restart; the rest of an object goes on living. */
export async function readObjects(dataDir: string, paths: readonly string[]): Promise<KeptObjects> {
  const kept: Record<string, KeptObjects[string]> = {};
  for (const path of paths) {
    const { status, text } = await askApi(dataDir, path);
    // An API that cannot answer yet has lost nothing.
    if (status !== 200 && status !== 404) throw new Error(`${path}: ${status} ${text}`);
    if (status === 404) continue;
    const { metadata, spec, data } = JSON.parse(text) as KeptObjects[string];
    kept[path] = { metadata: { uid: metadata.uid }, ...(spec === undefined ? {} : { spec }), ...(data === undefined ? {} : { data }) };
  }
  return kept;
}

export type EmbeddedKv = typeof import("../../src/library/entries/kv.ts");
export const embeddedKv = async (root: string): Promise<EmbeddedKv> =>
  (await import(pathToFileURL(join(root, "dist/lib/kv.js")).href)) as EmbeddedKv;

async function writeEmbedded(root: string, dataDir: string): Promise<void> {
  const store = await (await embeddedKv(root)).open({ dataDir });
  for (const [key, value] of Object.entries(KEPT_KEYS))
    await store.api.put({}, putRequest({ key: Buffer.from(key), value: Buffer.from(value) }));
  await store.close();
}
