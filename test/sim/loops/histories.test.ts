// Regression tests for controllers that got stuck or acted twice. Each forces a timing that random seeds would hit only by chance.
import { expect, test } from "vitest";
import type { ApiRequest, ApiResponse } from "../../../src/control-plane/apiserver/index.ts";
import { type Pod, RESOURCES } from "../../../src/kube/api/index.ts";
import type { ApiObject, Lease, Resource, RestClient } from "../../../src/kube/client/index.ts";
import { seededRandom, utf8 } from "../../../src/lib/base/index.ts";
import { insist, THINGS_DEFINITION } from "../../chaos/loops/workload.ts";
import type { Stage } from "../stage.ts";
import { SimulatedCluster } from "./cluster.ts";
import { inWorld } from "./run.ts";
import { type Gate, gated, holding, isOfCollector } from "./streams.ts";

/** A cluster in which the test controls the watch events and responses that the controllers receive. */
class History {
  readonly cluster: SimulatedCluster;
  readonly client: RestClient;
  readonly sleep: (ms: number) => Promise<void>;
  /** This is called for each event, so it also applies to watches that are already open. */
  gateOf: (request: ApiRequest, master: string) => Gate | undefined = () => undefined;
  answerOf: (request: ApiRequest) => ApiResponse | undefined = () => undefined;

  constructor(stage: Stage) {
    this.sleep = (ms) => stage.sleep(ms);
    this.cluster = new SimulatedCluster(stage, seededRandom(1), (handle, { name }) => {
      const passed = gated(handle, (request) => (deliver, type) => (this.gateOf(request, name) ?? ((run) => run()))(deliver, type));
      return async (request) => this.answerOf(request) ?? passed(request);
    });
    this.client = this.cluster.client();
  }
  of(resource: Resource, namespace = "default") {
    return this.client.resource<ApiObject>(resource, namespace);
  }
  async list(resource: Resource, namespace = "default"): Promise<readonly ApiObject[]> {
    return (await insist("a list", () => this.of(resource, namespace).list(), this.client.clock)).items;
  }
  async names(resource: Resource): Promise<readonly string[]> {
    return (await this.list(resource)).map(({ metadata }) => metadata.name);
  }
  /** Creates the Secret "owner", and the ConfigMap "dependent" that it owns. */
  async createFamily(): Promise<void> {
    const { name, uid } = (await this.of(RESOURCES.secrets).create({ metadata: { name: "owner" } })).metadata;
    const ownerReferences = [{ apiVersion: "v1", kind: "Secret", name, uid }];
    await this.of(RESOURCES.configMaps).create({ metadata: { name: "dependent", ownerReferences } });
    await this.sleep(500);
  }
}

function history(name: string, members: number, play: (history: History) => Promise<void>): void {
  test(name, async () => {
    const { violation } = await inWorld({ seed: 1, members }, async (stage) => {
      const played = new History(stage);
      await played.cluster.masters.startAll();
      await played.sleep(1_000);
      await play(played);
    });
    if (violation !== undefined) throw violation;
  });
}

const isOfControllers = ({ identity, url }: ApiRequest, resource: string): boolean =>
  identity?.name === "system:kube-controller-manager" && url.includes(`/${resource}?`);
/** Drops all object events, as when an object is created and deleted between a broken watch and the relist. */
const dropping: Gate = (deliver, type) => type === undefined && deliver();
const refusal = (code: number, text: string): ApiResponse => ({ kind: "bytes", code, headers: new Map(), body: [utf8(text)] });
const containers = [{ name: "c", image: "app:1" }];
const setOf = (name: string, more: object = {}) => ({
  metadata: { name },
  spec: { selector: { matchLabels: { app: name } }, template: { metadata: { labels: { app: name } }, spec: { containers } }, ...more },
});

history("a Job does not run a pod again while the cache lacks the status that has counted it", 1, async (h) => {
  await h.of(RESOURCES.jobs).create({ metadata: { name: "once" }, spec: { template: { spec: { containers, restartPolicy: "Never" } } } });
  await h.sleep(500);
  const late = holding(() => h.sleep(2_000));
  h.gateOf = (request) => (isOfControllers(request, "jobs") ? late : undefined);
  await h.sleep(6_000);
  expect(await h.list(RESOURCES.pods)).toHaveLength(1);
  expect(await h.list(RESOURCES.jobs)).toMatchObject([{ status: { succeeded: 1 } }]);
});

const STATUS_FAULTS: Readonly<Record<string, (h: History) => void>> = {
  "the cache lacks": (h) => {
    h.gateOf = (request) => (isOfControllers(request, "cronjobs") ? dropping : undefined);
  },
  "the server refuses": (h) => {
    h.answerOf = ({ url }) => (url.includes("/cronjobs/tick/status") ? refusal(500, "no quorum") : undefined);
  },
};
for (const [fault, strike] of Object.entries(STATUS_FAULTS))
  history(`a CronJob that keeps no Jobs runs once for a time, although ${fault} its new status`, 1, async (h) => {
    const jobTemplate = { spec: { template: { spec: { containers, restartPolicy: "Never" } } } };
    await h
      .of(RESOURCES.cronJobs)
      .create({ metadata: { name: "tick" }, spec: { schedule: "* * * * *", successfulJobsHistoryLimit: 0, jobTemplate } });
    await h.sleep(500);
    strike(h);
    await h.sleep(60_000 - (h.client.clock.wallMs() % 60_000));
    const uids = new Set<string>();
    for (let looks = 0; looks < 20; looks++) {
      await h.sleep(400);
      for (const { metadata } of await h.list(RESOURCES.jobs)) uids.add(metadata.uid);
    }
    expect(uids.size).toBe(1);
  });

history("a new leader whose cache lacks the former leader's pods does not create them again", 3, async (h) => {
  const lease = await h.client.resource<Lease>(RESOURCES.leases, "kube-system").get("kube-controller-manager");
  const leader = lease.spec?.holderIdentity ?? "";
  const late = holding(() => h.sleep(4_000));
  h.gateOf = (request, master) => (master !== leader && isOfControllers(request, "pods") ? late : undefined);
  await h.of(RESOURCES.replicaSets).create(setOf("web", { replicas: 2 }));
  await h.of(RESOURCES.daemonSets).create(setOf("agent"));
  // No node takes the Job's pod, so it stays active.
  const template = { spec: { containers, restartPolicy: "Never", nodeSelector: { none: "has-this" } } };
  await h.of(RESOURCES.jobs).create({ metadata: { name: "once" }, spec: { template } });
  await h.sleep(500);
  const before = await h.names(RESOURCES.pods);
  expect(before).toHaveLength(8);
  await h.cluster.masters.kill(leader);
  await h.sleep(2_500);
  expect(await h.of(RESOURCES.leases, "kube-system").get(lease.metadata.name)).toMatchObject({ spec: { leaseTransitions: 1 } });
  expect(await h.names(RESOURCES.pods)).toEqual(before);
});

history("a new scheduler whose cache lacks the former one's binding does not give that place away again", 3, async (h) => {
  const leader = (await h.client.resource<Lease>(RESOURCES.leases, "kube-system").get("kube-scheduler")).spec?.holderIdentity ?? "";
  const withPort = [{ ...containers[0], ports: [{ containerPort: 80, hostPort: 80 }] }];
  const create = (name: string, nodeSelector: object) =>
    h.of(RESOURCES.pods).create({ metadata: { name }, spec: { containers: withPort, nodeSelector } });
  await create("second", { open: "yes" });
  await h.sleep(500);
  const late = holding(() => h.sleep(4_000));
  h.gateOf = ({ url }, master) => (master !== leader && url.includes("/pods?") ? late : undefined);
  await create("first", { "kubernetes.io/hostname": "node-1" });
  await h.sleep(200);
  await h.of(RESOURCES.nodes).patch("node-1", "merge", { metadata: { labels: { open: "yes" } } });
  await h.cluster.masters.kill(leader);
  await h.sleep(5_000);
  const nodes = async () => (await h.list(RESOURCES.pods)).map((pod) => (pod as Pod).spec.nodeName);
  expect(await nodes()).toEqual(["node-1", undefined]);
  await h.of(RESOURCES.pods).delete("first", { gracePeriodSeconds: 0 });
  await h.sleep(10_000);
  expect(await nodes()).toEqual(["node-1"]);
});

history("pods that came and went unseen are replaced when their expectations expire", 1, async (h) => {
  h.gateOf = (request) => (isOfControllers(request, "pods") ? dropping : undefined);
  await h.of(RESOURCES.replicaSets).create(setOf("web", { replicas: 1 }));
  await h.of(RESOURCES.daemonSets).create(setOf("agent"));
  await h.sleep(500);
  for (const name of await h.names(RESOURCES.pods)) await h.of(RESOURCES.pods).delete(name, { gracePeriodSeconds: 0 });
  await h.sleep(500);
  h.gateOf = () => undefined;
  expect(await h.names(RESOURCES.pods)).toEqual([]);
  await h.sleep(301_000);
  expect(await h.names(RESOURCES.pods)).toHaveLength(6);
});

history("a dependent follows an owner that came and went unseen", 1, async (h) => {
  h.gateOf = (request) => (isOfCollector(request) && request.url.includes("/secrets") ? dropping : undefined);
  await h.createFamily();
  await h.of(RESOURCES.secrets).delete("owner");
  await h.sleep(31_000);
  expect(await h.names(RESOURCES.configMaps)).not.toContain("dependent");
});

history("a dependent is deleted although its kind was not served at the first try", 1, async (h) => {
  await h.createFamily();
  const refusals = [refusal(404, "404 page not found")];
  h.answerOf = (request) => (isOfCollector(request) && request.method === "DELETE" ? refusals.pop() : undefined);
  await h.of(RESOURCES.secrets).delete("owner");
  await h.sleep(1_000);
  expect(refusals).toEqual([]);
  expect(await h.names(RESOURCES.configMaps)).not.toContain("dependent");
});

history("a collector whose first discovery fails tries again soon, and deletes nothing that was to be orphaned", 1, async (h) => {
  await h.createFamily();
  h.answerOf = (request) => (isOfCollector(request) && request.url === "/apis" ? refusal(500, "no quorum") : undefined);
  await h.cluster.masters.restartRolling();
  await h.sleep(1_000);
  await h.of(RESOURCES.secrets).delete("owner", { propagationPolicy: "Orphan" });
  const late = holding(() => h.sleep(1_000));
  h.gateOf = (request) => (isOfCollector(request) && request.url.includes("/configmaps") ? late : undefined);
  h.answerOf = () => undefined;
  await h.sleep(4_000);
  expect(await h.names(RESOURCES.secrets)).toEqual([]);
  await h.sleep(2_000);
  expect((await h.of(RESOURCES.configMaps).get("dependent")).metadata.ownerReferences ?? []).toEqual([]);
});

history("a 404 that names no object does not cost an owner its dependents", 1, async (h) => {
  h.gateOf = (request) => (isOfCollector(request) && request.url.includes("/secrets") ? dropping : undefined);
  await h.createFamily();
  const refusals = [refusal(404, "")];
  h.answerOf = (request) => (isOfCollector(request) && request.url.includes("/secrets/owner") ? refusals.pop() : undefined);
  await h.sleep(31_000);
  expect(refusals).toEqual([]);
  expect(await h.names(RESOURCES.configMaps)).toContain("dependent");
});

history("a collector waits for the watches that a later discovery has begun, and deletes nothing that was to be orphaned", 1, async (h) => {
  await h.createFamily();
  let failures = 0;
  h.answerOf = (request) => (isOfCollector(request) && request.url === "/apis" && ++failures ? refusal(500, "no quorum") : undefined);
  await h.cluster.masters.restartRolling();
  await h.sleep(1_000);
  await h.of(RESOURCES.secrets).delete("owner", { propagationPolicy: "Orphan" });
  const late = holding(() => h.sleep(3_000));
  h.gateOf = (request) => (isOfCollector(request) && request.url.includes("/configmaps") ? late : undefined);
  for (const before = failures; failures === before;) await h.sleep(10);
  h.answerOf = () => undefined;
  await h.of(RESOURCES.customResourceDefinitions, "").create(THINGS_DEFINITION);
  await h.sleep(12_000);
  expect(await h.names(RESOURCES.secrets)).toEqual([]);
  expect(await h.names(RESOURCES.configMaps)).toContain("dependent");
});

history("devices are reserved for a pod that has its node when its claim is allocated later", 1, async (h) => {
  const spec = { nodeName: "node-1", containers, resourceClaims: [{ name: "gpu", resourceClaimName: "gpu" }] };
  await h.of(RESOURCES.pods).create({ metadata: { name: "user" }, spec });
  const claims = h.of(RESOURCES.resourceClaims);
  await claims.create({
    metadata: { name: "gpu" },
    spec: { devices: { requests: [{ name: "gpu", exactly: { deviceClassName: "gpu" } }] } },
  });
  await h.sleep(500);
  const results = [{ request: "gpu", driver: "gpu.dev", pool: "node-1", device: "g1" }];
  await claims.patch("gpu", "merge", { status: { allocation: { devices: { results } } } }, { subresource: "status" });
  await h.sleep(500);
  expect(await claims.get("gpu")).toMatchObject({ status: { reservedFor: [{ name: "user" }] } });
});

history("hollow nodes renew their Leases soon after a long outage of the masters", 1, async (h) => {
  const renewals = async () => (await h.list(RESOURCES.leases, "kube-node-lease")).map(({ metadata }) => metadata.resourceVersion);
  const before = await renewals();
  expect(before).toHaveLength(5);
  await h.cluster.masters.kill("m1");
  await h.sleep(200_000);
  await h.cluster.masters.startAll();
  await h.sleep(11_000);
  expect((await renewals()).filter((version) => before.includes(version))).toEqual([]);
});
