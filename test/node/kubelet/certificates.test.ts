// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
// Tier change: it starts an API server and a kubelet, and generates RSA keys.
import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync, statSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Event, type Pod, type PodCertificateRequest, RESOURCES } from "../../../src/kube/api/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { makeCa } from "../../../src/lib/pki/index.ts";
import { CertificateSources, createNodeCertificates } from "../../../src/node/kubelet/certificates/index.ts";
import { MemoryCri } from "../../kit/memory-cri.ts";
import { MovableClock } from "../../kit/movable-clock.ts";
import { isReady, NodeApi } from "../../kit/node-api.ts";
import { answerRequest, HOUR_MS, issuedStatus, outcomeStatus } from "../../kit/pod-signer.ts";
import { until } from "../../kit/until.ts";

const SIGNER = "example.com/pods";
const clock = new MovableClock();
const [ca, otherCa] = [makeCa({ commonName: "one" }), makeCa({ commonName: "two" })];
let node: NodeApi;
beforeAll(async () => {
  node = await NodeApi.open(new MemoryCri(() => clock.wallMs()), clock);
});
afterAll(() => node.stop());

const createPod = (name: string, sources: readonly object[], more: object = {}): Promise<Pod> =>
  node.create(name, {
    volumes: [{ name: "v", projected: { sources } }],
    containers: [{ name: "c", image: "i", volumeMounts: [{ name: "v", mountPath: "/v" }] }],
    ...more,
  });
const pathIn = ({ metadata }: Pod, file: string): string =>
  join(node.root, "pods", metadata.uid, "volumes/kubernetes.io~projected/v", file);
const readIn = (pod: Pod, file: string): string => readFileSync(pathIn(pod, file), "utf8");
const untilReady = (name: string): Promise<Pod> => node.untilPod(name, "is ready", isReady);
const untilEvent = (name: string, reason: string, text: string): Promise<Event> =>
  until(`${name} has the event ${reason}: ${text}`, async () => {
    const { items } = await node.client.resource<Event>(RESOURCES.events, "default").list();
    return items.find((event) => event.involvedObject.name === name && event.reason === reason && event.message?.includes(text));
  });
/** Later tests move the clock, and must not make this pod renew its certificate. */
async function removePod(name: string): Promise<void> {
  await node.pods().delete(name);
  await node.untilForgotten(name);
}

describe("a clusterTrustBundle source", () => {
  const bundles = () => node.client.resource(RESOURCES.clusterTrustBundles);
  const createBundle = (suffix: string, trustBundle: string, labels = {}) =>
    bundles().create({ metadata: { name: `example.com:pods:${suffix}`, labels }, spec: { signerName: SIGNER, trustBundle } });

  test("has each selected certificate once, without other text, and follows changes at once", async () => {
    await createBundle("a", `a comment\n${ca.certPem}`, { live: "yes" });
    await createBundle("b", ca.certPem.replaceAll("\n", "\r\n"), { live: "yes" });
    await createBundle("c", otherCa.certPem);
    const pod = await createPod("trusting", [
      { clusterTrustBundle: { signerName: SIGNER, labelSelector: { matchLabels: { live: "yes" } }, path: "live" } },
      { clusterTrustBundle: { signerName: SIGNER, labelSelector: {}, path: "all" } },
      { clusterTrustBundle: { signerName: SIGNER, optional: true, path: "no-selector" } },
      { clusterTrustBundle: { signerName: "example.com/other", labelSelector: {}, optional: true, path: "other-signer" } },
      { clusterTrustBundle: { name: "example.com:pods:c", path: "named" } },
    ]);
    await untilReady("trusting");
    const both = [ca.certPem, otherCa.certPem].sort().join("");
    expect(["live", "all", "no-selector", "other-signer", "named"].map((file) => readIn(pod, file))).toEqual([
      ca.certPem,
      both,
      "",
      "",
      otherCa.certPem,
    ]);
    await bundles().patch("example.com:pods:c", "merge", { metadata: { labels: { live: "yes" } } });
    await until("the file has both certificates", () => readIn(pod, "live") === both);
    await removePod("trusting");
  });

  test("keeps its pod from starting until the bundle exists", async () => {
    await createPod("waiting", [{ clusterTrustBundle: { name: "example.com:pods:late", path: "ca" } }]);
    await untilEvent("waiting", "FailedMount", '"example.com:pods:late" not found');
    expect((await node.pods().get("waiting")).status.conditions).toContainEqual(
      expect.objectContaining({ type: "PodReadyToStartContainers", reason: "PodSandboxNotReady", message: "no pod sandbox exists" }),
    );
    await createBundle("late", ca.certPem);
    await untilReady("waiting");
    await removePod("waiting");
  });
});

describe("a podCertificate source", () => {
  const requests = () => node.client.resource<PodCertificateRequest>(RESOURCES.podCertificateRequests, "default");
  const listPending = async (name: string) =>
    (await requests().list({ fieldSelector: `spec.podName=${name}` })).items.filter(({ status }) => status?.conditions === undefined);
  const untilPending = (name: string) => until(`${name} has a pending request`, async () => (await listPending(name))[0]);
  const issue = (request: PodCertificateRequest) => answerRequest(node.client, request, issuedStatus(ca, request, clock.wallMs()));
  const source = (more: object = {}) => ({
    podCertificate: { signerName: SIGNER, keyType: "ED25519", credentialBundlePath: "bundle", ...more },
  });
  const serialOf = (pod: Pod): string => new X509Certificate(readIn(pod, "bundle")).serialNumber;
  async function startPod(name: string): Promise<Pod> {
    await createPod(name, [source()]);
    await issue(await untilPending(name));
    return untilReady(name);
  }

  test.each([
    ["RSA3072", { modulusLength: 3072 }],
    ["RSA4096", { modulusLength: 4096 }],
    ["ECDSAP256", { namedCurve: "prime256v1" }],
    ["ECDSAP384", { namedCurve: "secp384r1" }],
    ["ECDSAP521", { namedCurve: "secp521r1" }],
    ["ED25519", {}],
  ])("gets a key of the keyType %s and a certificate for it", async (keyType, details) => {
    const name = keyType.toLowerCase();
    const pod = await createPod(name, [source({ keyType, keyPath: "key", certificateChainPath: "chain" })]);
    const issued = await issue(await untilPending(name));
    await untilReady(name);
    const key = createPrivateKey(readIn(pod, "key"));
    expect(key.asymmetricKeyDetails).toMatchObject(details);
    expect(new X509Certificate(readIn(pod, "chain")).checkPrivateKey(key)).toBe(true);
    expect(readIn(pod, "bundle")).toBe(readIn(pod, "key") + issued.status?.certificateChain);
    await removePod(name);
  });

  test("names its pod, account and node in the request, and is readable only by the pod's group", async () => {
    const wishes = { maxExpirationSeconds: 7_200, userAnnotations: { "example.com/role": "db" } };
    const pod = await createPod("named", [source(wishes)], { securityContext: { fsGroup: process.getgid?.() } });
    const request = await untilPending("named");
    expect(request.metadata.ownerReferences).toEqual([{ apiVersion: "v1", kind: "Pod", name: "named", uid: pod.metadata.uid }]);
    expect(request.spec).toMatchObject({
      podUID: pod.metadata.uid,
      serviceAccountUID: (await node.client.resource(RESOURCES.serviceAccounts, "default").get("default")).metadata.uid,
      nodeUID: (await node.client.resource(RESOURCES.nodes).get("n1")).metadata.uid,
      maxExpirationSeconds: 7_200,
      unverifiedUserAnnotations: wishes.userAnnotations,
    });
    await untilEvent("named", "FailedMount", "credential bundle is not issued yet");
    await issue(request);
    await untilReady("named");
    expect(statSync(pathIn(pod, "bundle")).mode & 0o777).toBe(0o640);
    await removePod("named");
  });

  test.each([
    ["Denied", "was denied"],
    ["Failed", "failed"],
  ])("is not requested again after the condition %s", async (type, words) => {
    const name = type.toLowerCase();
    await createPod(name, [source()]);
    await answerRequest(node.client, await untilPending(name), outcomeStatus(type, clock.wallMs()));
    await untilEvent(name, type, `${words}, reason="Policy", message="by the test"`);
    await untilEvent(name, "FailedMount", `PodCertificateRequest was permanently ${name}: reason="Policy"`);
    expect(await listPending(name)).toEqual([]);
    await removePod(name);
  });

  test("is requested again if its request is deleted", async () => {
    await createPod("lost", [source()]);
    await requests().delete((await untilPending("lost")).metadata.name);
    await issue(
      await until("there is a new request", async () => {
        clock.advance(1_000);
        return (await listPending("lost"))[0];
      }),
    );
    await untilReady("lost");
    await removePod("lost");
  });

  test("is renewed with a new key after beginRefreshAt, and keeps the old one until then", async () => {
    const pod = await startPod("renewed");
    const [firstSerial, firstKey] = [serialOf(pod), createPrivateKey(readIn(pod, "bundle"))];
    clock.advance(0.6 * HOUR_MS);
    const renewal = await untilPending("renewed");
    expect(serialOf(pod)).toBe(firstSerial);
    await issue(renewal);
    await until("the certificate is replaced", () => serialOf(pod) !== firstSerial);
    expect(createPrivateKey(readIn(pod, "bundle")).equals(firstKey)).toBe(false);
    expect((await requests().list({ fieldSelector: "spec.podName=renewed" })).items).toHaveLength(2);
    await removePod("renewed");
  });

  test("reports a renewal that is overdue, and then the expiry", async () => {
    const pod = await startPod("overdue");
    const serial = serialOf(pod);
    clock.advance(0.8 * HOUR_MS);
    await untilEvent("overdue", "CertificateOverdueForRefresh", "PodCertificate refresh overdue");
    await answerRequest(node.client, await untilPending("overdue"), outcomeStatus("Denied", clock.wallMs()));
    await untilEvent("overdue", "Denied", "was denied");
    await until("the expiry is reported", async () => {
      clock.advance(0.1 * HOUR_MS);
      const { items } = await node.client.resource<Event>(RESOURCES.events, "default").list();
      return items.some(({ reason }) => reason === "CertificateExpired");
    });
    expect(serialOf(pod)).toBe(serial);
    await removePod("overdue");
  });

  test("is requested again by a restarted kubelet, while its container goes on", async () => {
    const pod = await startPod("restarted");
    const serial = serialOf(pod);
    await node.kubelet.stop();
    await node.start();
    await issue(await untilPending("restarted"));
    await until("the certificate is replaced", () => serialOf(pod) !== serial);
    expect((await node.pods().get("restarted")).status.containerStatuses).toMatchObject([{ restartCount: 0, ready: true }]);
    await removePod("restarted");
  });
});

test("a node watches ClusterTrustBundles only while a pod uses one", async () => {
  const countWatches = async (): Promise<number> => {
    const page = await node.client.text({ method: "GET", path: "/metrics" });
    const lines = page
      .split("\n")
      .filter((line) => line.startsWith("apiserver_longrunning_requests") && line.includes('"clustertrustbundles"'));
    return lines.reduce((sum, line) => sum + Number(line.split(" ").at(-1)), 0);
  };
  const shared = createNodeCertificates("n1", { client: node.client, clock, random: seededRandom(1), log: SILENT, nodeUid: () => "u" });
  const [first, second] = [1, 2].map(() => new CertificateSources({ ...shared, warn: () => {}, changed: () => {} }));
  const load = (sources: CertificateSources | undefined, source: object) => {
    const volume = { name: "v", projected: { defaultMode: 0o644, sources: [source] } };
    return sources?.load({ spec: { volumes: [volume] } } as unknown as Pod, volume);
  };
  await load(first, { configMap: { name: "m" } });
  await until("the pods of other tests have left no watch", async () => (await countWatches()) === 0);
  for (const sources of [first, second]) await load(sources, { clusterTrustBundle: { name: "x", path: "p" } });
  first?.close();
  await until("both pods share one watch", async () => (await countWatches()) === 1);
  second?.close();
  await until("the watch has ended", async () => (await countWatches()) === 0);
});

test("the node's events carry its UID", async () => {
  const { metadata, status } = await node.client.resource(RESOURCES.nodes).get("n1");
  expect(status.nodeInfo?.runningInUserNamespace).toBeTypeOf("boolean");
  expect(status.capacity?.["ephemeral-storage"]).toMatch(/^\d+[kMGT]?$/);
  for (const reason of ["Starting", "NodeReady"]) expect((await untilEvent("n1", reason, "")).involvedObject.uid).toBe(metadata.uid);
});
