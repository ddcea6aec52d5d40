// Tier change: it is too slow for the quick tier.
import { expect, onTestFinished, test, vi } from "vitest";
import { clusterTrustBundlePublisher } from "../../../src/control-plane/controllers/clustertrustbundle/reconcile.ts";
import { podCertificateRequestCleaner } from "../../../src/control-plane/controllers/podcertificatecleaner/reconcile.ts";
import { CONTROLLERS } from "../../../src/control-plane/controllers/table.ts";
import { explainPod, startScheduler } from "../../../src/control-plane/scheduler/index.ts";
import { type ClusterTrustBundle, RESOURCES } from "../../../src/kube/api/index.ts";
import { isNotFound } from "../../../src/kube/client/index.ts";
import { type KubernetesRelease, LATEST_RELEASE, SERVED_RELEASES } from "../../../src/kube/meta/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { createNodeClock, createNodeRandom } from "../../../src/lib/host/node/index.ts";
import { selfSigned } from "../../../src/lib/pki/index.ts";
import { MINIMAL_OBJECTS } from "../../kit/minimal-objects.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { openSecureApi } from "../../kit/secure-api.ts";
import { until } from "../../kit/until.ts";
import { OneLoop } from "./one-loop.ts";
import { runAsOwnAccounts } from "./own-accounts.ts";
import type { Thing } from "./world.ts";

const newCa = (): string => selfSigned({ commonName: "ca", usages: ["server"] }).certPem;
async function open(release: KubernetesRelease = LATEST_RELEASE) {
  const api = await openSecureApi({ release });
  onTestFinished(() => api.stop());
  return { api, admin: api.as("root", ["system:masters"]) };
}
const isGone = (read: Promise<unknown>): Promise<boolean> => read.then(() => false, isNotFound);
const certificateRequest = (metadata: object) => ({
  ...MINIMAL_OBJECTS["certificates.k8s.io/PodCertificateRequest"],
  metadata: { name: "r", ...metadata },
});

test.each(SERVED_RELEASES)("under $name, controllers and scheduler work, and request only kinds that are served", async (release) => {
  const { api, admin } = await open(release);
  const handle = vi.spyOn(api.api.server, "handle");
  runAsOwnAccounts(api, CONTROLLERS, { release, controllers: { rootCa: newCa() } });
  const host = { clock: createNodeClock(), random: createNodeRandom(), log: SILENT };
  const scheduler = startScheduler({
    ...host,
    release,
    identity: "test",
    client: api.as("system:kube-scheduler", ["system:authenticated"]),
  });
  onTestFinished(() => scheduler.stop());
  await admin.resource(RESOURCES.namespaces).create({ metadata: { name: "shop" } });
  const pods = admin.resource<Thing>(RESOURCES.pods, "shop");
  await until("a pod is admitted", () => pods.create({ metadata: { name: "p" }, spec: { containers: [{ name: "c", image: "i" }] } }));
  await until("the scheduler has tried it", async () => (await pods.get("p")).status?.conditions?.[0]?.reason === "Unschedulable");
  expect(await explainPod({ ...host, client: admin, namespace: "shop", name: "p" })).toMatchObject({ nodes: [] });
  await admin.resource(RESOURCES.namespaces).delete("shop");
  await until("the namespace is gone", () => isGone(admin.resource(RESOURCES.namespaces).get("shop")));
  const kinds = ["clustertrustbundles", "podcertificaterequests", "devicetaintrules", "storageversionmigrations"];
  const requested = kinds.filter((kind) => handle.mock.calls.some(([request]) => request.url.includes(kind)));
  expect(requested).toEqual(release === LATEST_RELEASE ? kinds : []);
});

test("PodCertificateRequests count for quotas, and go with their owner and their namespace", async () => {
  const { api, admin } = await open();
  runAsOwnAccounts(api, CONTROLLERS);
  await admin.resource(RESOURCES.namespaces).create({ metadata: { name: "shop" } });
  const requests = admin.resource(RESOURCES.podCertificateRequests, "shop");
  const owner = await admin.resource(RESOURCES.configMaps, "shop").create({ metadata: { name: "owner" } });
  await requests.create(
    certificateRequest({ ownerReferences: [{ apiVersion: "v1", kind: "ConfigMap", name: "owner", uid: owner.metadata.uid }] }),
  );
  await requests.create(certificateRequest({ name: "unowned" }));
  const count = "count/podcertificaterequests.certificates.k8s.io";
  const quotas = admin.resource(RESOURCES.resourceQuotas, "shop");
  await quotas.create({ metadata: { name: "q" }, spec: { hard: { [count]: "5" } } });
  await until("both are counted", async () => JSON.stringify((await quotas.get("q")).status?.used) === JSON.stringify({ [count]: "2" }));
  await admin.resource(RESOURCES.configMaps, "shop").delete("owner");
  await until("the owned one is collected", () => isGone(requests.get("r")));
  await admin.resource(RESOURCES.namespaces).delete("shop");
  await until("the namespace is gone", () => isGone(admin.resource(RESOURCES.namespaces).get("shop")));
  expect((await admin.resource(RESOURCES.podCertificateRequests).list()).items).toEqual([]);
});

test("a PodCertificateRequest is deleted after 15 minutes", async () => {
  const { api, admin } = await open();
  const requests = admin.resource(RESOURCES.podCertificateRequests, "default");
  await requests.create(certificateRequest({}));
  const early = await OneLoop.start(admin, podCertificateRequestCleaner);
  early.clock.advance(14 * 60_000);
  await early.turn();
  await early.stop();
  expect(await isGone(requests.get("r"))).toBe(false);
  const clock = new MovableClock();
  clock.advance(15 * 60_000);
  runAsOwnAccounts(api, [podCertificateRequestCleaner], { clock });
  await until("the request is gone", () => isGone(requests.get("r")));
});

test("the API's CA is published as one ClusterTrustBundle, which is repaired and follows a rotation", async () => {
  const { api, admin } = await open();
  const bundles = admin.resource<ClusterTrustBundle>(RESOURCES.clusterTrustBundles);
  const [first, second] = [newCa(), newCa()];
  let notify = (): void => {};
  const onRootCa = (run: () => void) => {
    notify = run;
    return () => {};
  };
  const options = { rootCa: first, onRootCa };
  const published = (pem: string) =>
    until("the bundle is published", async () => {
      const { items } = await bundles.list({ fieldSelector: "spec.signerName=kubernetes.io/kube-apiserver-serving" });
      return items.length === 1 && items[0]?.spec.trustBundle === pem && items[0].metadata.name;
    });
  await bundles.create({ metadata: { name: "mine" }, spec: { trustBundle: second } });
  runAsOwnAccounts(api, [clusterTrustBundlePublisher], { controllers: options });
  const name = await published(first);
  expect(name).toMatch(/^kubernetes\.io:kube-apiserver-serving:[0-9a-f]{24}$/);
  await bundles.patch(name, "merge", { spec: { trustBundle: second } });
  expect(await published(first)).toBe(name);
  options.rootCa = first + second;
  notify();
  expect(await published(first + second)).not.toBe(name);
  expect((await bundles.get("mine")).spec.trustBundle).toBe(second);
});
