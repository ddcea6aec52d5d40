// Tier change: it is too slow for the quick tier.
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterAll, beforeAll, beforeEach, describe, expect, test } from "vitest";
import { imagePolicy as imagePolicyPlugin } from "../../../../src/control-plane/apiserver/admission/optional/image-policy.ts";
import type { AdmissionRequest } from "../../../../src/control-plane/apiserver/admission/types.ts";
import { admissionParts } from "../../../../src/control-plane/apiserver/admission-parts.ts";
import { RequestContext } from "../../../../src/control-plane/apiserver/chain/index.ts";
import { admissionSettings, parseAdmission } from "../../../../src/control-plane/apiserver/index.ts";
import type { RestClient } from "../../../../src/kube/client/index.ts";
import type { JsonObject, KubeObject, StatusError } from "../../../../src/kube/meta/index.ts";
import { assertDefined } from "../../../../src/lib/base/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { serveWebhook } from "../../../kit/webhook.ts";

/** Plugins that a cluster's file enables, with their settings, in a whole apiserver. What kube-apiserver answers was compared. */
const CONFIG = `
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
- name: PodSecurity
  configuration:
    apiVersion: pod-security.admission.config.k8s.io/v1
    kind: PodSecurityConfiguration
    defaults: {enforce: baseline}
    exemptions: {namespaces: [free], usernames: [builder], runtimeClasses: [kata]}
- name: PodNodeSelector
  path: selectors.yaml
- name: PodTolerationRestriction
  configuration:
    apiVersion: podtolerationrestriction.admission.k8s.io/v1alpha1
    kind: Configuration
    default: [{key: batch, operator: Exists}]
    whitelist: [{operator: Exists, effect: NoExecute}, {key: batch, operator: Exists}, {key: example.com/gpu, operator: Exists}]
- name: EventRateLimit
  configuration:
    apiVersion: eventratelimit.admission.k8s.io/v1alpha1
    kind: Configuration
    limits: [{type: Namespace, qps: 1, burst: 2}]
- name: ResourceQuota
  configuration:
    apiVersion: apiserver.config.k8s.io/v1
    kind: ResourceQuotaConfiguration
    limitedResources:
    - {resource: services, matchContains: [services.loadbalancers]}
    - {resource: pods, matchScopes: [{scopeName: PriorityClass, operator: In, values: [system-node-critical]}]}
- name: ImagePolicyWebhook
  configuration: {imagePolicy: {kubeConfigFile: images.kubeconfig, allowTTL: 60, denyTTL: -1}}
`;
const SELECTORS = "podNodeSelectorPluginConfig: {clusterDefaultNodeSelector: pool=main, limited: 'pool=main,disk=ssd'}";
const enabled = [
  ...["AlwaysPullImages", "PodNodeSelector", "PodTolerationRestriction", "EventRateLimit", "ExtendedResourceToleration"],
  ...["LimitPodHardAntiAffinityTopology", "NamespaceAutoProvision", "OwnerReferencesPermissionEnforcement", "DenyServiceExternalIPs"],
  ...["NamespaceExists", "ImagePolicyWebhook"],
];

let images: Server;
const reviewed: string[] = [];
/** What the server of image policies answers; undefined: an error. */
let policy: ((image: string) => JsonObject) | undefined;
let api: SecureApi;
let admin: RestClient;
beforeAll(async () => {
  images = createServer((request, response) => {
    let text = "";
    request.on("data", (chunk: Buffer) => {
      text += String(chunk);
    });
    request.on("end", () => {
      const review = JSON.parse(text) as { spec: { containers: { image: string }[] } };
      const image = review.spec.containers.map((one) => one.image).join();
      reviewed.push(image);
      response.writeHead(policy === undefined ? 404 : 200, { "content-type": "application/json" });
      response.end(JSON.stringify({ ...review, status: policy?.(image) }));
    });
  });
  await new Promise<void>((done) => images.listen(0, "127.0.0.1", done));
  const settings = admissionSettings(
    { enabled, disabled: ["DefaultStorageClass"] },
    parseAdmission(CONFIG, "admission.yaml", () => SELECTORS),
  );
  const server = `http://127.0.0.1:${(images.address() as AddressInfo).port}/review`;
  api = await openSecureApi({ admission: { settings, images: { server } } });
  admin = api.as("admin", ["system:masters"]);
  for (const namespace of ["default", "free", "limited", "own"]) {
    const annotations = namespace === "own" ? { "scheduler.alpha.kubernetes.io/node-selector": "env=dev" } : {};
    if (namespace !== "default") await post("/api/v1/namespaces", { metadata: { name: namespace, annotations } });
    await post(`/api/v1/namespaces/${namespace}/serviceaccounts`, { metadata: { name: "default" } });
  }
});
afterAll(async () => {
  await api?.stop();
  await new Promise((done) => images.close(done));
});
beforeEach(() => {
  reviewed.length = 0;
  policy = () => ({ allowed: true });
});

const post = (path: string, body: JsonObject, client = admin) => client.json<KubeObject>({ method: "POST", path, body });
const pod = (spec: JsonObject = {}, namespace = "default", client = admin, container: JsonObject = {}) => {
  const containers = [{ name: "c", image: "i:1", imagePullPolicy: "Never", ...container }];
  const body = { metadata: { name: "p" }, spec: { automountServiceAccountToken: false, containers, ...spec } };
  return post(`/api/v1/namespaces/${namespace}/pods?dryRun=All`, body, client);
};
const SELECTOR = "pod node label selector";

describe("a pod", () => {
  test("always pulls its images, runs where its namespace selects, and has the usual tolerations", async () => {
    const volumes = [{ name: "v", image: { reference: "x:1" } }];
    expect(await pod({ volumes })).toMatchObject({
      spec: {
        containers: [{ imagePullPolicy: "Always" }],
        volumes: [{ image: { pullPolicy: "Always" } }],
        nodeSelector: { pool: "main" },
        tolerations: expect.arrayContaining([{ key: "batch", operator: "Exists" }]),
      },
    });
    expect(await pod({ nodeSelector: { disk: "ssd" } }, "limited")).toMatchObject({
      spec: { nodeSelector: { pool: "main", disk: "ssd" } },
    });
    expect(await pod({}, "own")).toMatchObject({ spec: { nodeSelector: { env: "dev" } } });
  });
  test("tolerates the taint of a device that it asks for", async () => {
    const made = await pod({}, "default", admin, { resources: { limits: { "example.com/gpu": "1" } } });
    const tolerations = expect.arrayContaining([{ key: "example.com/gpu", operator: "Exists", effect: "NoSchedule" }]);
    expect(made).toMatchObject({ spec: { tolerations } });
  });
  const term = { topologyKey: "zone", labelSelector: {} };
  /** Kubernetes gives these no reason, and so the code of an error of its own. */
  const UNEXPLAINED = /cluster whitelist|to match these scopes/;
  test.each([
    ["on the host's network", { hostNetwork: true }, "default", 'violates PodSecurity "baseline:latest": host namespaces'],
    ["elsewhere than its namespace", { nodeSelector: { pool: "other" } }, "default", `${SELECTOR} conflicts with its namespace`],
    [
      "by a label that its namespace may not use",
      { nodeSelector: { x: "y" } },
      "limited",
      `${SELECTOR} labels conflict with its namespace`,
    ],
    ["with another toleration", { tolerations: [{ key: "z", operator: "Exists" }] }, "default", "conflict with its cluster whitelist"],
    [
      "that keeps others from a zone",
      { affinity: { podAntiAffinity: { requiredDuringSchedulingIgnoredDuringExecution: [term] } } },
      "default",
      "has TopologyKey zone but only key kubernetes.io/hostname is allowed",
    ],
    [
      "of a priority that needs a quota",
      { priorityClassName: "system-node-critical" },
      "default",
      "insufficient quota to match these scopes",
    ],
  ])("%s is refused", async (_what, spec, namespace, why) => {
    const refusal = await pod(spec, namespace).catch((error: StatusError) => error);
    expect(refusal).toMatchObject({ message: expect.stringContaining(why), status: { code: UNEXPLAINED.test(why) ? 500 : 403 } });
  });
  test.each([
    ["in an exempt namespace", "free", "admin"],
    ["of an exempt user", "default", "builder"],
  ])("%s is not judged by Pod Security", async (_what, namespace, user) => {
    expect(await pod({ hostNetwork: true }, namespace, api.as(user, ["system:masters"]))).toMatchObject({ spec: { hostNetwork: true } });
  });
});

describe("the server of image policies", () => {
  test("is asked once while its answer holds, and its refusals tell why", async () => {
    policy = (image) => (image === "bad" ? { allowed: false, reason: "not signed" } : { allowed: true });
    for (let i = 0; i < 2; i++) await pod({}, "default", admin, { image: "good" });
    for (let i = 0; i < 2; i++)
      await expect(pod({}, "default", admin, { image: "bad" })).rejects.toThrow("denied one or more images: not signed");
    expect(reviewed).toEqual(["good", "bad", "bad"]);
  });
  test("refuses by giving no answer", async () => {
    policy = undefined;
    await expect(pod({}, "default", admin, { image: "unknown" })).rejects.toThrow("answers 404");
  });
});

test("a failing server of image policies is not asked again after the request's end", async () => {
  const client = new AbortController();
  const failing = await serveWebhook((_asked, response) => {
    client.abort();
    return void response.writeHead(500).end();
  });
  const imagePolicy = { allowedMs: 0, refusedMs: 0, retryMs: 1, allowsWithoutAnswer: true };
  const admission = {
    settings: { ...admissionSettings({ enabled: [], disabled: [] }), imagePolicy },
    images: { server: failing.url, ca: atob(failing.caBundle) },
  };
  const clock = createNodeClock();
  const { askImages } = admissionParts({ clock, admission, authorizers: [], send: (request) => api.api.server.handle(request) });
  const plugin = imagePolicyPlugin(assertDefined(askImages, "the image server"), imagePolicy, () => clock.monotonicMs());
  const request = {
    object: { metadata: {}, spec: { containers: [{ image: "i" }] } },
    subresource: "",
    namespace: "default",
    work: new RequestContext(client),
  };
  try {
    await expect(plugin.validate?.(request as unknown as AdmissionRequest)).rejects.toThrow("the client went away");
    expect(failing.asked).toHaveLength(1);
  } finally {
    await failing.stop();
  }
});

test("a namespace is made when something is created in it", async () => {
  await post("/api/v1/namespaces/new/configmaps", { metadata: { name: "a" } });
  expect(await admin.json<KubeObject>({ method: "GET", path: "/api/v1/namespaces/new" })).toMatchObject({ kind: "Namespace" });
});

test("services get no external addresses, and balancers only where a quota covers them", async () => {
  const service = (spec: JsonObject) => post("/api/v1/namespaces/default/services?dryRun=All", { metadata: { name: "s" }, spec });
  const ports = [{ port: 80 }];
  await expect(service({ ports, externalIPs: ["192.0.2.1"] })).rejects.toThrow("Use of external IPs is denied by admission control");
  await expect(service({ ports, type: "LoadBalancer" })).rejects.toThrow("insufficient quota to consume: services.loadbalancers");
  await service({ ports });
});

test("events of a namespace come at the rate that is set", async () => {
  const event = (name: string) => post("/api/v1/namespaces/free/events", { metadata: { name }, involvedObject: { namespace: "free" } });
  await event("a");
  await event("b");
  const rest = await Promise.allSettled(Array.from({ length: 20 }, (_, i) => event(`c${i}`)));
  expect(rest.map((one) => (one.status === "rejected" ? String(one.reason.message) : ""))).toContain(
    "Too many requests: limit reached on type Namespace for key free",
  );
});

test("an owner whose deletion is blocked needs a right to it", async () => {
  const rules = [{ apiGroups: [""], resources: ["configmaps"], verbs: ["create", "update", "get"] }];
  const rbac = "/apis/rbac.authorization.k8s.io/v1/namespaces/default";
  await post(`${rbac}/roles`, { metadata: { name: "writer" }, rules });
  const roleRef = { apiGroup: "rbac.authorization.k8s.io", kind: "Role", name: "writer" };
  await post(`${rbac}/rolebindings`, { metadata: { name: "writer" }, roleRef, subjects: [{ kind: "User", name: "ann" }] });
  const ann = api.as("ann", ["system:authenticated"]);
  const owner = { apiVersion: "v1", kind: "ConfigMap", name: "o", uid: "1" };
  const maps = "/api/v1/namespaces/default/configmaps";
  const owned = (name: string, more: JsonObject) => ({ metadata: { name, ownerReferences: [{ ...owner, ...more }] } });
  await post(maps, owned("a", {}), ann);
  await expect(post(maps, owned("b", { blockOwnerDeletion: true }), ann)).rejects.toThrow("you can't set finalizers on");
  await expect(post(maps, owned("b", { blockOwnerDeletion: true, kind: "Nothing" }), ann)).rejects.toThrow("cannot find RESTMapping");
  const update = ann.json({ method: "PUT", path: `${maps}/a`, body: { metadata: { name: "a" } } });
  await expect(update).rejects.toThrow("cannot set an ownerRef on a resource you can't delete");
  await post(maps, owned("b", { blockOwnerDeletion: true }));
});
