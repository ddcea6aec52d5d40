// Tier change: it is too slow for the quick tier.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { COMPLETE } from "../../../../src/control-plane/apiserver/storage/index.ts";
import { RESOURCES, resource } from "../../../../src/kube/api/index.ts";
import { fromKubeconfig, httpsTransport, RestClient } from "../../../../src/kube/client/index.ts";
import { type KubeObject, PREVIOUS_RELEASE, parseApiVersion } from "../../../../src/kube/meta/index.ts";
import { applyDefaults, decodeJson, encodeProtobuf, kindInRelease, kindSchema } from "../../../../src/kube/schema/index.ts";
import { utf8 } from "../../../../src/lib/base/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { putRequest } from "../../../../src/store/etcd/api/index.ts";
import { type ApiObject, type Resource, startCluster, type TestCluster } from "../../../../src/testing/cluster/index.ts";
import { until } from "../../../kit/until.ts";

/** Objects as Kubernetes and earlier releases stored them, put below the apiserver. */

type Thing = ApiObject & { readonly [field: string]: unknown };
interface Case {
  readonly apiVersion: string;
  readonly kind: string;
  readonly of: Resource;
  /** Below /registry/. */
  readonly at: string;
  readonly stored: object;
  readonly read: object;
}
const template = { metadata: { labels: { app: "a" } }, spec: { restartPolicy: "Always", containers: [{ name: "c", image: "i" }] } };
const old = { serviceName: "web", servicePort: 80 };
const now = { service: { name: "web", port: { number: 80 } } };
/** Kubernetes 1.37 stores these kinds in a beta version whose fields are those of v1. */
const betaCase = (of: Resource, version: string, fields: object): Case => ({
  apiVersion: `${of.group}/${version}`,
  kind: of.kind,
  of,
  at: of.namespaced ? `${of.resource}/default` : of.resource,
  stored: fields,
  read: { apiVersion: `${of.group}/v1`, ...fields },
});
const conditionOf = (type: string) => ({ type, status: "True", reason: "Done", message: "", lastTransitionTime: "2020-01-01T00:00:00Z" });
const requester = {
  signerName: "example.com/s",
  podName: "p",
  podUID: "1",
  serviceAccountName: "a",
  serviceAccountUID: "2",
  nodeName: "n",
  nodeUID: "3",
};
const CASES: readonly Case[] = [
  betaCase(RESOURCES.clusterTrustBundles, "v1beta1", { spec: { trustBundle: "anchors" } }),
  betaCase(RESOURCES.podCertificateRequests, "v1beta1", {
    spec: { ...requester, maxExpirationSeconds: 3_600, stubPKCS10Request: "AAAA", unverifiedUserAnnotations: { "example.com/a": "b" } },
    status: { conditions: [conditionOf("Issued")], certificateChain: "chain", notAfter: "2020-01-02T00:00:00Z" },
  }),
  {
    ...betaCase(RESOURCES.podCertificateRequests, "v1beta1", { spec: { ...requester, pkixPublicKey: "AAAA", proofOfPossession: "AAAA" } }),
    read: { spec: { ...requester, maxExpirationSeconds: 86_400 } },
  },
  betaCase(RESOURCES.storageVersionMigrations, "v1beta1", {
    spec: { resource: { group: "apps", resource: "deployments" } },
    status: { conditions: [conditionOf("Succeeded")], resourceVersion: "7" },
  }),
  betaCase(RESOURCES.deviceTaintRules, "v1beta2", {
    spec: { deviceSelector: { driver: "gpu.example.com" }, taint: { key: "k", effect: "NoExecute", timeAdded: "2020-01-01T00:00:00Z" } },
    status: { conditions: [conditionOf("EvictionInProgress")] },
  }),
  {
    apiVersion: "autoscaling/v1",
    kind: "HorizontalPodAutoscaler",
    of: RESOURCES.horizontalPodAutoscalers,
    at: "horizontalpodautoscalers/default",
    stored: { spec: { scaleTargetRef: { kind: "Deployment", name: "d" }, maxReplicas: 3, targetCPUUtilizationPercentage: 70 } },
    read: {
      spec: {
        minReplicas: 1,
        metrics: [{ type: "Resource", resource: { name: "cpu", target: { type: "Utilization", averageUtilization: 70 } } }],
      },
    },
  },
  ...["networking.k8s.io/v1beta1", "extensions/v1beta1"].map((apiVersion) => ({
    apiVersion,
    kind: "Ingress",
    of: RESOURCES.ingresses,
    at: "ingress/default",
    stored: {
      spec: { backend: { ...old, servicePort: "http" }, rules: [{ host: "a.example", http: { paths: [{ path: "/", backend: old }] } }] },
    },
    read: {
      spec: {
        defaultBackend: { service: { name: "web", port: { name: "http" } } },
        rules: [{ host: "a.example", http: { paths: [{ path: "/", pathType: "ImplementationSpecific", backend: now }] } }],
      },
    },
  })),
  {
    apiVersion: "policy/v1beta1",
    kind: "PodDisruptionBudget",
    of: RESOURCES.podDisruptionBudgets,
    at: "poddisruptionbudgets/default",
    stored: { spec: { minAvailable: 1, selector: {} } },
    read: {
      spec: { selector: { matchExpressions: [{ key: "pdb.kubernetes.io/deprecated-v1beta1-empty-selector-match", operator: "Exists" }] } },
    },
  },
  {
    apiVersion: "batch/v1beta1",
    kind: "CronJob",
    of: RESOURCES.cronJobs,
    at: "cronjobs/default",
    stored: {
      spec: {
        schedule: "@daily",
        jobTemplate: { spec: { template: { ...template, spec: { ...template.spec, restartPolicy: "Never" } } } },
      },
    },
    read: { spec: { concurrencyPolicy: "Allow", successfulJobsHistoryLimit: 3 } },
  },
  {
    apiVersion: "extensions/v1beta1",
    kind: "Deployment",
    of: RESOURCES.deployments,
    at: "deployments/default",
    stored: { spec: { replicas: 2, rollbackTo: { revision: 3 }, template } },
    read: { spec: { replicas: 2, selector: { matchLabels: { app: "a" } }, progressDeadlineSeconds: 600 } },
  },
  {
    apiVersion: "discovery.k8s.io/v1beta1",
    kind: "EndpointSlice",
    of: RESOURCES.endpointSlices,
    at: "endpointslices/default",
    stored: {
      addressType: "IPv4",
      endpoints: [{ addresses: ["10.0.0.1"], topology: { "topology.kubernetes.io/zone": "z", "example.com/rack": "r" } }],
      ports: [],
    },
    read: { endpoints: [{ addresses: ["10.0.0.1"], zone: "z", deprecatedTopology: { "example.com/rack": "r" } }] },
  },
  {
    apiVersion: "events.k8s.io/v1beta1",
    kind: "Event",
    of: RESOURCES.events,
    at: "events/default",
    stored: { eventTime: null, reason: "Why", note: "text", regarding: { kind: "Pod", name: "p", namespace: "default" } },
    read: { reason: "Why", message: "text", involvedObject: { kind: "Pod", name: "p" } },
  },
  {
    apiVersion: "v1",
    kind: "PersistentVolumeClaim",
    of: RESOURCES.persistentVolumeClaims,
    at: "persistentvolumeclaims/default",
    stored: { spec: { accessModes: ["ReadWriteOnce"], resources: { requests: { storage: "1Gi" } }, storageClassName: "" } },
    read: { spec: { volumeMode: "Filesystem" }, status: { phase: "Pending" } },
  },
  {
    apiVersion: "v1",
    kind: "Pod",
    of: RESOURCES.pods,
    at: "pods/default",
    stored: { spec: { containers: [{ name: "c", image: "i:1" }] } },
    read: { spec: { enableServiceLinks: true, dnsPolicy: "ClusterFirst", containers: [{ name: "c", imagePullPolicy: "IfNotPresent" }] } },
  },
];

let cluster: TestCluster;
let client: RestClient;
beforeAll(async () => {
  cluster = await startCluster();
  // Over HTTPS, where stored bytes are handed out without being decoded.
  const { kubeconfig } = await cluster.https();
  client = new RestClient({
    transport: httpsTransport(fromKubeconfig(kubeconfig, { directory: "." })),
    clock: createNodeClock(),
    userAgent: "test",
  });
});
afterAll(() => cluster.stop());

let names = 0;
async function store({ at }: Pick<Case, "at">, value: Uint8Array, name: string): Promise<void> {
  await cluster.etcd.put({}, putRequest({ key: utf8(`/registry/${at}/${name}`), value }));
}
const metadataOf = (name: string) => ({
  name,
  namespace: "default",
  uid: `00000000-0000-4000-8000-${String(names).padStart(12, "0")}`,
  creationTimestamp: "2020-01-01T00:00:00Z",
  finalizers: ["example.com/held"],
});
const FORMS = {
  JSON: (object: KubeObject): Uint8Array => utf8(`${JSON.stringify(object)}\n`),
  protobuf: (object: KubeObject): Uint8Array => {
    const gv = parseApiVersion(object.apiVersion);
    const schema = gv && kindSchema({ ...gv, kind: object.kind });
    if (schema === undefined) throw new Error(`no schema of ${object.apiVersion} ${object.kind}`);
    return encodeProtobuf(object, schema);
  },
};

describe.each(Object.entries(FORMS))("stored as %s", (_, encode) => {
  test.each(CASES)("$apiVersion $kind is read, listed, changed and deleted", async (one) => {
    const name = `o-${++names}`;
    const { apiVersion, kind } = one;
    const metadata = metadataOf(name);
    const { namespace, ...clusterMetadata } = metadata;
    await store(
      one,
      encode({ apiVersion, kind, metadata: one.of.namespaced ? metadata : clusterMetadata, ...one.stored } as KubeObject),
      name,
    );
    const objects = client.resource<Thing>(one.of, one.of.namespaced ? namespace : undefined);
    expect(await until("it is served", () => objects.get(name))).toMatchObject(one.read);
    const listed = (await objects.listAll()).items.find((o) => o.metadata.name === name);
    expect(listed).toMatchObject(one.read);
    expect(await objects.patch(name, "merge", { metadata: { labels: { changed: "yes" } } })).toMatchObject(one.read);
    await objects.delete(name);
    await objects.patch(name, "merge", { metadata: { finalizers: null } }).catch(() => {});
    await until("it is gone", async () => (await objects.listAll()).items.every((o) => o.metadata.name !== name));
  });
});

test("one object of a version that nothing reads any more takes no list along", async () => {
  const of = { at: "horizontalpodautoscalers/default" };
  await store(of, utf8(`{"kind":"HorizontalPodAutoscaler","apiVersion":"autoscaling/v2beta1","metadata":{"name":"lost"}}`), "lost");
  const scalers = client.resource<Thing>(RESOURCES.horizontalPodAutoscalers, "default");
  await scalers.create({
    metadata: { name: "new" },
    spec: { scaleTargetRef: { apiVersion: "apps/v1", kind: "Deployment", name: "d" }, maxReplicas: 2 },
  } as never);
  expect((await scalers.listAll()).items.map((o) => o.metadata.name)).toContain("new");
});

test.each(Object.entries(FORMS))(
  "a definition stored as v1beta1 in %s keeps its schema, and its objects their fields",
  async (form, encode) => {
    const plural = form.toLowerCase() === "json" ? "pens" : "cups";
    const kind = plural === "pens" ? "Pen" : "Cup";
    const name = `${plural}.example.com`;
    names++;
    const definition = {
      apiVersion: "apiextensions.k8s.io/v1beta1",
      kind: "CustomResourceDefinition",
      metadata: { ...metadataOf(name), namespace: undefined, finalizers: undefined },
      spec: {
        group: "example.com",
        version: "v1",
        scope: "Namespaced",
        names: { plural, singular: kind.toLowerCase(), kind, listKind: `${kind}List` },
        preserveUnknownFields: false,
        additionalPrinterColumns: [{ name: "Size", type: "integer", JSONPath: ".spec.size" }],
        validation: {
          openAPIV3Schema: { type: "object", properties: { spec: { type: "object", properties: { size: { type: "integer" } } } } },
        },
      },
      status: { conditions: [], acceptedNames: { plural: "", kind: "" }, storedVersions: ["v1"] },
    };
    await store({ at: "apiextensions.k8s.io/customresourcedefinitions" }, encode(JSON.parse(JSON.stringify(definition))), name);
    const objects = client.resource<Thing>(resource("example.com", "v1", plural, kind, true), "default");
    await until("the kind is served", () => objects.listAll());
    expect(await objects.create({ metadata: { name: "one" }, spec: { size: 3 } } as never)).toMatchObject({ spec: { size: 3 } });
    const read = await client.resource<Thing>(RESOURCES.customResourceDefinitions).get(name);
    expect(read).toMatchObject({
      apiVersion: "apiextensions.k8s.io/v1",
      spec: { versions: [{ name: "v1", additionalPrinterColumns: [{ jsonPath: ".spec.size" }] }] },
    });
  },
);

test.each([
  {
    apiVersion: "apps/v1",
    kind: "StatefulSet",
    of: RESOURCES.statefulSets,
    sent: { spec: { selector: { matchLabels: { app: "a" } }, template } },
    added: { spec: { updateStrategy: { rollingUpdate: { maxUnavailable: 1 } } } },
  },
  {
    apiVersion: "storage.k8s.io/v1",
    kind: "CSIDriver",
    of: RESOURCES.csiDrivers,
    sent: { spec: {} },
    added: { spec: { preventPodSchedulingIfMissing: false } },
  },
  { apiVersion: "storage.k8s.io/v1", kind: "CSINode", of: RESOURCES.csiNodes, sent: { spec: { drivers: [] } }, added: { status: {} } },
])(
  "a $kind with the previous release's mark gets what it lacks, and keeps its generation",
  async ({ apiVersion, kind, of, sent, added }) => {
    const name = `o-${++names}`;
    const namespace = of.namespaced ? "default" : undefined;
    const schema = kindInRelease(kindSchema(of) ?? expect.unreachable(), PREVIOUS_RELEASE);
    const text = JSON.stringify({ kind, apiVersion, metadata: { ...metadataOf(name), namespace, generation: 1 }, ...sent });
    const { status, ...stored } = applyDefaults(schema, decodeJson(text, schema, { fieldValidation: "strict" }).object);
    const previous = kind === "CSINode" ? stored : { ...stored, status };
    expect(previous).not.toMatchObject(added);
    await store({ at: `${kind.toLowerCase()}s${namespace ? "/default" : ""}` }, utf8(JSON.stringify(previous) + COMPLETE), name);
    const objects = client.resource<Thing>(of, namespace);
    const read = await until("it is served", () => objects.get(name));
    expect(read).toMatchObject(added);
    expect((await objects.listAll()).items.find((o) => o.metadata.name === name)).toMatchObject(added);
    expect((await objects.update(read)).metadata.generation).toBe(1);
  },
);
