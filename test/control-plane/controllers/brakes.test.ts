// Tier change: it is too slow for the quick tier.
import { expect, onTestFinished, test } from "vitest";
import { temporaryPki } from "../../../src/cluster/pki/index.ts";
import type { ResourceClient } from "../../../src/kube/client/index.ts";
import { seededRandom } from "../../../src/lib/base/index.ts";
import { startInWorld } from "../../../src/testing/cluster/cluster.ts";
import { RESOURCES, type Resource } from "../../../src/testing/cluster/index.ts";
import { identifiersOf } from "../../../src/testing/cluster/virtual.ts";
import { VirtualTime } from "../../../src/testing/cluster/virtual-time.ts";
import { podTemplate, type Thing, workload } from "./world.ts";

const NAMESPACE = "refusing";
const MINUTE_MS = 60_000;
const PODS = 3;
/** Virtual time stands still while a loop runs hot, so a run is ended after this many refusals. */
const HOT = 3_000;
/** Refusals of one controller in two minutes, once its backoff has grown. Its few keys are then tried every 30 s. */
const STEADY_MAX = 60;
const KEYS = temporaryPki({ notBefore: new Date(Date.UTC(2000, 0, 1)), days: 36_500 });

const named = (name: string, more: object) => ({ metadata: { name }, ...more });
const claim = { accessModes: ["ReadWriteOnce"], storageClassName: "", resources: { requests: { storage: "1Mi" } } };
const job = (more: object = {}) => ({ template: podTemplate("job", { restartPolicy: "Never" }), ...more });
const needsClaims = {
  containers: [{ name: "c", image: "i" }],
  volumes: [{ name: "v", ephemeral: { volumeClaimTemplate: { spec: claim } } }],
  resourceClaims: [{ name: "c", resourceClaimTemplateName: "devices" }],
};
const devices = { devices: { requests: [{ name: "r", exactly: { deviceClassName: "c" } }] } };
const scaleTargetRef = { apiVersion: "apps/v1", kind: "Deployment", name: "deployment" };
const ports = [{ port: 80 }];

/** Together they give work to each controller that writes in a namespace. */
const OBJECTS: readonly (readonly [Resource, object])[] = [
  // These come first, so that no controller has used up their quota.
  [RESOURCES.resourceClaimTemplates, named("devices", { spec: { spec: devices } })],
  [RESOURCES.pods, named("claiming", { spec: needsClaims })],
  [RESOURCES.endpoints, named("mirrored", { subsets: [{ addresses: [{ ip: "192.0.2.7" }], ports }] })],
  [RESOURCES.replicaSets, workload("set", PODS)],
  [RESOURCES.deployments, workload("deployment", PODS)],
  [RESOURCES.replicationControllers, workload("controller", PODS, { selector: { app: "controller" } })],
  [RESOURCES.statefulSets, workload("parallel", PODS, { podManagementPolicy: "Parallel" })],
  [RESOURCES.statefulSets, workload("ordered", PODS, { volumeClaimTemplates: [named("v", { spec: claim })] })],
  [
    RESOURCES.daemonSets,
    workload("daemon", PODS, { replicas: undefined, template: podTemplate("daemon", { tolerations: [{ operator: "Exists" }] }) }),
  ],
  [RESOURCES.jobs, named("job", { spec: job({ parallelism: PODS, completions: PODS }) })],
  [RESOURCES.jobs, named("finished", { spec: job({ completions: 0, ttlSecondsAfterFinished: 20 }) })],
  [RESOURCES.cronJobs, named("cron", { spec: { schedule: "* * * * *", concurrencyPolicy: "Forbid", jobTemplate: { spec: job() } } })],
  [RESOURCES.services, named("selecting", { spec: { selector: { app: "set" }, ports } })],
  [RESOURCES.services, named("mirrored", { spec: { ports } })],
  [RESOURCES.podDisruptionBudgets, named("budget", { spec: { minAvailable: 1, selector: { matchLabels: { app: "set" } } } })],
  [RESOURCES.horizontalPodAutoscalers, named("scaler", { spec: { minReplicas: PODS + 1, maxReplicas: 9, scaleTargetRef } })],
  [RESOURCES.resourceQuotas, named("wide", { spec: { hard: { secrets: "100" } } })],
];

async function start() {
  const time = new VirtualTime(Date.UTC(2026, 0, 1));
  const random = seededRandom(1);
  const during = <T>(work: Promise<T>): Promise<T> => time.during(work);
  const world = {
    clock: time.clock,
    random,
    ids: identifiersOf(random.fork("ids")),
    keys: KEYS,
    hasVirtualTime: true,
    advanceTimeUntilSettled: during,
  };
  const { cluster, injector } = await during(startInWorld(world, { loops: ["controllers"] }, undefined));
  onTestFinished(() => cluster.stop().then(() => time.end()));

  let refused = new Map<string, number>();
  const ranHot = new Promise<never>((_, reject) =>
    injector.listen((event) => {
      if (event.kind !== "write" || event.outcome !== "refused" || !event.user.startsWith("system:")) return;
      const controller = event.user.replace(/^.*:|-controller$/g, "");
      refused.set(controller, (refused.get(controller) ?? 0) + 1);
      if (refused.get(controller) === HOT) reject(new Error(`${controller} repeats ${event.verb} ${event.resource} without a pause`));
    }),
  );
  const pass = (ms: number) => Promise.race([time.reach(time.nowMs + ms), ranHot]);
  const of = (resource: Resource): ResourceClient<Thing> => cluster.client.resource<Thing>(resource, resource.namespaced ? NAMESPACE : "");
  const create = (resource: Resource, object: object) => Promise.race([of(resource).create(object as Thing), ranHot]);
  await create(RESOURCES.namespaces, named(NAMESPACE, {}));
  for (let i = 0; i < PODS; i++) await create(RESOURCES.nodes, named(`node-${i}`, {}));
  await pass(1_000);

  return {
    of,
    pass,
    async populate() {
      for (const [resource, object] of OBJECTS) await create(resource, object);
      await pass(1_000);
    },
    async fillQuota(hard: Readonly<Record<string, string>>) {
      await create(RESOURCES.resourceQuotas, named("full", { spec: { hard } }));
      await pass(1_000);
    },
    /** As with many webhooks, no two refusals have the same text. */
    async deny(operations: readonly string[], resources: readonly string[]) {
      const all = { apiGroups: ["*"], apiVersions: ["*"], operations };
      const matchConstraints = {
        namespaceSelector: { matchLabels: { "kubernetes.io/metadata.name": NAMESPACE } },
        resourceRules: [{ ...all, resources, scope: "Namespaced" }],
        excludeResourceRules: [{ ...all, resources: ["events"] }],
      };
      const validations = [
        {
          expression: "'system:masters' in request.userInfo.groups",
          messageExpression: "'denied ' + (object == null ? '' : object.metadata.uid)",
        },
      ];
      await create(RESOURCES.validatingAdmissionPolicies, named("deny", { spec: { matchConstraints, validations } }));
      await create(
        RESOURCES.validatingAdmissionPolicyBindings,
        named("deny", { spec: { policyName: "deny", validationActions: ["Deny"] } }),
      );
      await pass(2_000);
    },
    /** Returns each controller's refused writes since the last call. */
    takeRefused() {
      const taken = Object.fromEntries(refused);
      refused = new Map();
      return taken;
    },
  };
}
type Stage = Awaited<ReturnType<typeof start>>;

const POD_OWNERS = ["replicaset", "replication", "statefulset", "daemon-set", "job"];
const OWNERS = ["deployments", "replicasets", "replicationcontrollers", "statefulsets", "daemonsets", "jobs", "cronjobs", "services"];
const removeDefaults = async ({ of }: Stage): Promise<void> => {
  await of(RESOURCES.configMaps).delete("kube-root-ca.crt");
  await of(RESOURCES.serviceAccounts).delete("default");
};

const CASES: readonly { readonly name: string; readonly refuses: readonly string[]; arrange(stage: Stage): Promise<unknown> }[] = [
  {
    name: "a terminating namespace whose owners stay",
    refuses: ["namespace"],
    async arrange(stage) {
      await stage.populate();
      await stage.deny(["DELETE"], OWNERS);
      await stage.of(RESOURCES.namespaces).delete(NAMESPACE);
    },
  },
  {
    name: "a full quota of pods",
    refuses: [...POD_OWNERS],
    arrange: (stage) => stage.fillQuota({ pods: "1" }).then(stage.populate),
  },
  {
    name: "a full quota of everything else",
    refuses: ["deployment", "statefulset", "endpoint", "endpointslice", "ephemeral-volume", "root-ca-cert-publisher", "service-account"],
    async arrange(stage) {
      const counts = {
        "replicasets.apps": 1,
        "jobs.batch": 2,
        endpoints: 1,
        "controllerrevisions.apps": 0,
        persistentvolumeclaims: 0,
        "endpointslices.discovery.k8s.io": 0,
        "resourceclaims.resource.k8s.io": 0,
        configmaps: 0,
        serviceaccounts: 0,
      };
      await stage.fillQuota(Object.fromEntries(Object.entries(counts).map(([kind, count]) => [`count/${kind}`, `${count}`])));
      await stage.populate();
      await removeDefaults(stage);
    },
  },
  { name: "denied pods", refuses: [...POD_OWNERS], arrange: (stage) => stage.deny(["CREATE"], ["pods"]).then(stage.populate) },
  {
    name: "denied creations",
    refuses: [
      ...POD_OWNERS,
      "deployment",
      "cronjob",
      "endpoint",
      "endpointslice",
      "endpointslicemirroring",
      "ephemeral-volume",
      "resource-claim",
      "root-ca-cert-publisher",
      "service-account",
    ],
    arrange: (stage) =>
      stage
        .deny(["CREATE"], ["*"])
        .then(stage.populate)
        .then(() => removeDefaults(stage)),
  },
  {
    name: "denied updates",
    refuses: [...POD_OWNERS, "deployment", "disruption", "resourcequota", "horizontal-pod-autoscaler"],
    arrange: (stage) => stage.deny(["UPDATE"], ["*/*"]).then(stage.populate),
  },
  {
    name: "denied deletions",
    refuses: [...POD_OWNERS, "generic-garbage-collector", "ttl-after-finished"],
    async arrange({ populate, deny, of }) {
      await populate();
      await deny(["DELETE"], ["*"]);
      const none = { spec: { replicas: 0 } };
      await of(RESOURCES.replicaSets).patch("set", "merge", none);
      await of(RESOURCES.replicationControllers).patch("controller", "merge", none);
      await of(RESOURCES.statefulSets).patch("parallel", "merge", none);
      await of(RESOURCES.jobs).patch("job", "merge", { spec: { suspend: true } });
      await of(RESOURCES.daemonSets).patch("daemon", "merge", { spec: { template: { spec: { nodeSelector: { a: "b" } } } } });
      await of(RESOURCES.deployments).delete("deployment");
      await of(RESOURCES.services).delete("selecting");
    },
  },
];

test.each(CASES)("no controller repeats a refused write without a brake: $name", async ({ arrange, refuses }) => {
  const stage = await start();
  await arrange(stage);
  await stage.pass(MINUTE_MS + 5_000);
  expect(Object.keys(stage.takeRefused())).toEqual(expect.arrayContaining([...refuses]));
  await stage.pass(2 * MINUTE_MS);
  expect(Object.entries(stage.takeRefused()).filter(([, count]) => count > STEADY_MAX)).toEqual([]);
});
