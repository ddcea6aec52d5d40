// Tier change: it is too slow for the quick tier.
import { createServer, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { afterEach, describe, expect, test } from "vitest";
import { parseSchedulerConfig } from "../../../src/control-plane/scheduler/config.ts";
import { type CyclePlugin, explain, podInfo, schedule } from "../../../src/control-plane/scheduler/cycle/index.ts";
import { scheduleWith } from "../../../src/control-plane/scheduler/extended-cycle.ts";
import { Extender } from "../../../src/control-plane/scheduler/extender.ts";
import { serveWebhook } from "../../kit/webhook.ts";
import { clusterOf, node, OPTIONS, pod } from "./cycle/kit.ts";

const HEAD = "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n";
const parsed = (text: string, own: readonly CyclePlugin[] = []) => parseSchedulerConfig(HEAD + text, "s.yaml", own);
const weights = (text: string, name = "default-scheduler"): Readonly<Record<string, number>> =>
  Object.fromEntries((parsed(text).of(name)?.plugins ?? []).map((w) => [w.plugin.name, w.weight]));

describe("a scheduler's configuration", () => {
  test("says nothing: the default profile", () => {
    expect(weights("")).toMatchObject({ TaintToleration: 3, NodeResourcesFit: 1, PodTopologySpread: 2 });
    expect(parsed("").of("other")).toBeUndefined();
  });
  test("has profiles by name, back-offs and a share of nodes", () => {
    const p = parsed(
      "percentageOfNodesToScore: 30\npodInitialBackoffSeconds: 2\npodMaxBackoffSeconds: 20\nprofiles: [{schedulerName: a}, {schedulerName: b, percentageOfNodesToScore: 70}]",
    );
    expect([p.of("a")?.percentageOfNodes, p.of("b")?.percentageOfNodes, p.of("default-scheduler")]).toEqual([30, 70, undefined]);
    expect(p.backoff).toEqual({ backoffInitialMs: 2_000, backoffMaxMs: 20_000 });
  });
  test("changes weights, switches scores and filters off, takes plugins away", () => {
    const w = weights(
      "profiles: [{plugins: {score: {enabled: [{name: ImageLocality, weight: 9}], disabled: [{name: NodeResourcesFit}]}, multiPoint: {disabled: [{name: InterPodAffinity}]}}}]",
    );
    expect(w).toMatchObject({ ImageLocality: 9, NodeResourcesFit: 0 });
    expect(w["InterPodAffinity"]).toBeUndefined();
    const unfiltered = parsed(
      "profiles: [{plugins: {filter: {disabled: [{name: NodeResourcesFit}]}, postFilter: {disabled: [{name: '*'}]}}}]",
    ).of("default-scheduler");
    expect(unfiltered?.preempts).toBe(false);
    const cluster = clusterOf({ nodes: [node("n1")] });
    const big = podInfo(pod("p", { requests: { cpu: "99" } }));
    expect(schedule(big, cluster, { ...OPTIONS, plugins: unfiltered?.plugins ?? [] })).toMatchObject({ kind: "fits" });
  });
  test("makes the fullest node the best, or by a shape", () => {
    const best = (args: string): string => {
      const profile = parsed(
        `profiles: [{pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: ${args}}}], plugins: {multiPoint: {disabled: [{name: NodeResourcesBalancedAllocation}]}}}]`,
      ).of("default-scheduler");
      const cluster = clusterOf({ nodes: [node("n1"), node("n2")], pods: { n1: [pod("a", { requests: { cpu: "2", memory: "4Gi" } })] } });
      const outcome = schedule(podInfo(pod("p", { requests: { cpu: "1" } })), cluster, { ...OPTIONS, plugins: profile?.plugins ?? [] });
      return outcome.kind === "fits" ? outcome.node : outcome.kind;
    };
    expect(best("{type: LeastAllocated}")).toBe("n2");
    expect(best("{type: MostAllocated}")).toBe("n1");
    expect(
      best(
        "{type: RequestedToCapacityRatio, requestedToCapacityRatio: {shape: [{utilization: 0, score: 0}, {utilization: 100, score: 10}]}}",
      ),
    ).toBe("n1");
  });
  test("limits preemption, and the wait for volumes", () => {
    const profile = parsed(
      "profiles: [{pluginConfig: [{name: DefaultPreemption, args: {minCandidateNodesPercentage: 0, minCandidateNodesAbsolute: 1}}, {name: VolumeBinding, args: {bindTimeoutSeconds: 5}}]}]",
    ).of("default-scheduler");
    expect(profile).toMatchObject({ preemption: { percent: 0, least: 1 }, bindVolumesMs: 5_000 });
    expect(parsed("").of("default-scheduler")).toMatchObject({ bindVolumesMs: 600_000 });
  });
  test.each([
    ["{postFilter: {disabled: [{name: '*'}], enabled: [{name: DefaultPreemption}]}}", true],
    ["{multiPoint: {disabled: [{name: DefaultPreemption}]}}", false],
    ["{multiPoint: {disabled: [{name: DefaultPreemption}]}, postFilter: {enabled: [{name: DefaultPreemption}]}}", true],
  ])("%s: preempts: %s", (plugins, preempts) => {
    expect(parsed(`profiles: [{plugins: ${plugins}}]`).of("default-scheduler")?.preempts).toBe(preempts);
  });
  test("ignores what others prefer, for pods that prefer nothing", () => {
    const friend = pod("a", {
      labels: { app: "a" },
      spec: {
        affinity: {
          podAffinity: {
            preferredDuringSchedulingIgnoredDuringExecution: [
              { weight: 100, podAffinityTerm: { topologyKey: "kubernetes.io/hostname", labelSelector: { matchLabels: { app: "b" } } } },
            ],
          },
        },
      },
    });
    const scores = (args: string): readonly number[] => {
      const profile = parsed(`profiles: [{pluginConfig: [{name: InterPodAffinity, args: ${args}}]}]`).of("default-scheduler");
      const cluster = clusterOf({ nodes: [node("n1"), node("n2")], pods: { n1: [friend] } });
      const told = explain(podInfo(pod("p", { labels: { app: "b" } })), cluster, profile?.plugins ?? []);
      return told.nodes.map((n) => n.scores.find((s) => s.plugin === "InterPodAffinity")?.score ?? 0);
    };
    expect(Math.max(...scores("{}"))).toBeGreaterThan(0);
    expect(Math.max(...scores("{ignorePreferredTermsOfExistingPods: true}"))).toBe(0);
  });
  test("leaves a resource that an extender accounts for to the extender", () => {
    const outcome = (ignored: boolean): string => {
      const config = parsed(
        `extenders: [{urlPrefix: 'http://x', filterVerb: f, managedResources: [{name: example.com/gpu, ignoredByScheduler: ${ignored}}]}]`,
      );
      const wants = podInfo(pod("p", { requests: { "example.com/gpu": "1" } }));
      const plugins = config.of("default-scheduler")?.plugins ?? [];
      return schedule(wants, clusterOf({ nodes: [node("n1")] }), { ...OPTIONS, plugins }).kind;
    };
    expect([outcome(false), outcome(true)]).toEqual(["unschedulable", "fits"]);
  });
  test.each([
    ["parallelism: 4", "s.yaml.parallelism has no effect here"],
    ["leaderElection: {leaderElect: true}", "s.yaml.leaderElection has no effect here"],
    ["profiles: [{plugins: {queueSort: {enabled: [{name: Coscheduling}]}}}]", "s.yaml.profiles[0].plugins.queueSort has no effect here"],
    ["profiles: [{plugins: {podGroupPostFilter: {}}}]", "s.yaml.profiles[0].plugins.podGroupPostFilter has no effect here"],
    ["profiles: [{pluginConfig: [{name: DynamicResources, args: {filterTimeout: 1m30s}}]}]", "the search on a node ends after 5s"],
    ["profiles: [{pluginConfig: [{name: DynamicResources, args: {filterTimeout: 0s}}]}]", "the search on a node ends after 5s"],
  ])("%s: it is said that it has no effect, or less", (text, note) => {
    expect(parsed(text).notes).toEqual([expect.stringContaining(note)]);
  });
  test.each([
    ["", undefined],
    ["filterTimeout: 200ms", 200],
    ["filterTimeout: 5s", 5_000],
    ["filterTimeout: 10s", 5_000],
    ["filterTimeout: 0s", 5_000],
  ])("DynamicResources {%s}: devices are searched on a node for %s ms", (args, searchDevicesMs) => {
    const profiles = parsed(`profiles: [{pluginConfig: [{name: DynamicResources, args: {${args}}}]}]`);
    expect(profiles.of("default-scheduler")?.searchDevicesMs).toBe(searchDevicesMs);
  });
  test("takes a plugin of the program that embeds it", () => {
    const odd: CyclePlugin = {
      name: "OnlyEven",
      startFilter: () => ({
        filter: (n) => (/[02468]$/.test(n.name) ? undefined : { plugin: "OnlyEven", canPreempt: false, reasons: ["node(s) were odd"] }),
      }),
    };
    const profile = parsed("profiles: [{plugins: {multiPoint: {enabled: [{name: OnlyEven}]}}}]", [odd]).of("default-scheduler");
    const outcome = schedule(podInfo(pod("p")), clusterOf({ nodes: [node("n1"), node("n2"), node("n3")] }), {
      ...OPTIONS,
      plugins: profile?.plugins ?? [],
    });
    expect(outcome).toMatchObject({ kind: "fits", node: "n2" });
  });
  test.each([
    ["profile: []", "s.yaml.profile: unknown field; known are apiVersion, kind"],
    ["percentageOfNodesToScore: 101", "s.yaml.percentageOfNodesToScore: write a number from 0 to 100"],
    ["profiles: [{}, {}]", "default-scheduler has a profile already"],
    ["profiles: [{plugins: {score: {enabled: [{name: Nix}]}}}]", "there is no plugin Nix"],
    ["profiles: [{pluginConfig: [{name: NodePorts, args: {}}]}]", "NodePorts takes no arguments"],
    [
      "profiles: [{pluginConfig: [{name: NodeResourcesFit, args: {scoringStrategy: {type: Best}}}]}]",
      "write one of LeastAllocated, MostAllocated, RequestedToCapacityRatio",
    ],
    [
      "profiles: [{pluginConfig: [{name: DefaultPreemption, args: {minCandidateNodesPercentage: 0, minCandidateNodesAbsolute: 0}}]}]",
      "cannot both be 0",
    ],
    ["profiles: [{pluginConfig: [{name: VolumeBinding, args: {bindTimeoutSeconds: -1}}]}]", "write a number from 0"],
    ["profiles: [{pluginConfig: [{name: DynamicResources, args: {filterTimeout: soon}}]}]", "soon is not a duration"],
    ["profiles: [{pluginConfig: [{name: DynamicResources, args: {bindingTimeout: 10ms}}]}]", "bindingTimeout: must be at least 1 second"],
    ["profiles: [{pluginConfig: [{name: VolumeBinding}, {name: VolumeBinding}]}]", "VolumeBinding has arguments already"],
    ["extenders: [{urlPrefix: ftp://x}]", "s.yaml.extenders[0].urlPrefix: write an http or https URL"],
    ["extenders: [{urlPrefix: 'http://x', prioritizeVerb: p}]", "weight: must be positive with prioritizeVerb"],
    ["podInitialBackoffSeconds: 5\npodMaxBackoffSeconds: 1", "must not be less than podInitialBackoffSeconds"],
  ])("%j is refused: %s", (text, message) => expect(() => parsed(text)).toThrow(message));
});

describe("extenders", () => {
  let server: Server | undefined;
  afterEach(() => new Promise<void>((done) => (server ? server.close(() => done()) : done())));
  async function extender(answers: Readonly<Record<string, unknown>>, settings = ""): Promise<readonly Extender[]> {
    server = createServer((request, response) => {
      const answer = answers[(request.url ?? "").slice(1)];
      response.writeHead(answer === undefined ? 500 : 200).end(JSON.stringify(answer ?? null));
    });
    await new Promise<void>((done) => server?.listen(0, "127.0.0.1", done));
    const { port } = server.address() as AddressInfo;
    const text = `extenders: [{urlPrefix: 'http://127.0.0.1:${port}', filterVerb: filter, prioritizeVerb: prioritize, weight: 5, nodeCacheCapable: true, httpTimeout: 60s${settings}}]`;
    return parsed(text).extenders.map((s) => new Extender(s));
  }
  const world = () => clusterOf({ nodes: [node("n1"), node("n2"), node("n3")] });

  test("take nodes out and prefer others", async () => {
    const asked = await extender({
      filter: { nodenames: ["n2", "n3"], failedNodes: { n1: "out of licences" } },
      prioritize: [{ host: "n3", score: 10 }],
    });
    expect(await scheduleWith(asked, podInfo(pod("p")), world(), OPTIONS)).toMatchObject({ kind: "fits", node: "n3" });
  });
  test("are understood as programs in Go answer, and asked in the same words", async () => {
    const webhook = await serveWebhook(({ path }) =>
      path === "/filter"
        ? { Nodes: null, NodeNames: ["n2", "n3"], FailedNodes: { n1: "no" }, FailedAndUnresolvableNodes: null, Error: "" }
        : [
            { Host: "n2", Score: 0 },
            { Host: "n3", Score: 10 },
          ],
    );
    try {
      const text = `extenders: [{urlPrefix: '${webhook.url}', filterVerb: filter, prioritizeVerb: prioritize, weight: 5, nodeCacheCapable: true, httpTimeout: 60s, enableHTTPS: true}]`;
      const asked = parsed(text).extenders.map((settings) => new Extender(settings));
      expect(await scheduleWith(asked, podInfo(pod("p")), world(), OPTIONS)).toMatchObject({ kind: "fits", node: "n3" });
      expect(webhook.asked[0]?.body).toMatchObject({ Pod: { metadata: { name: "p" } }, Nodes: null, NodeNames: ["n1", "n2", "n3"] });
    } finally {
      await webhook.stop();
    }
  });
  test("take all nodes out, and it is said why", async () => {
    const asked = await extender({ filter: { nodenames: [], failedNodes: { n1: "no", n2: "no", n3: "no" } } });
    const outcome = await scheduleWith(asked, podInfo(pod("p")), world(), OPTIONS);
    expect(outcome).toMatchObject({ kind: "unschedulable" });
  });
  test("that fail are errors, unless they may be ignored", async () => {
    await expect(scheduleWith(await extender({}), podInfo(pod("p")), world(), OPTIONS)).rejects.toThrow("answered 500");
    server?.close();
    expect(await scheduleWith(await extender({}, ", ignorable: true"), podInfo(pod("p")), world(), OPTIONS)).toMatchObject({
      kind: "fits",
    });
  });
  test("are asked over TLS, with the authorities and the certificate that the configuration names", async () => {
    const webhook = await serveWebhook(() => ({ nodenames: ["n2"] }));
    try {
      const kindWith = async (settings: string): Promise<string> => {
        const text = `extenders: [{urlPrefix: '${webhook.url}', filterVerb: filter, nodeCacheCapable: true, httpTimeout: 60s${settings}}]`;
        const asked = parsed(text).extenders.map((s) => new Extender(s));
        return scheduleWith(asked, podInfo(pod("p")), world(), OPTIONS).then(
          (outcome) => outcome.kind,
          () => "failed",
        );
      };
      expect(await kindWith("")).toBe("failed");
      expect(await kindWith(`, tlsConfig: {caData: ${webhook.caBundle}}`)).toBe("fits");
      expect(await kindWith(", enableHTTPS: true")).toBe("fits");
      expect(await kindWith(", tlsConfig: {insecure: true}")).toBe("fits");
    } finally {
      await webhook.stop();
    }
  });
  test("that manage a resource are asked only about pods that want it", async () => {
    const [asked] = await extender({}, ", managedResources: [{name: example.com/gpu}]");
    expect(asked?.isInterested(podInfo(pod("p")))).toBe(false);
    expect(asked?.isInterested(podInfo(pod("q", { requests: { "example.com/gpu": "1" } })))).toBe(true);
  });
});

test("an explanation has every refusal of every node, and the scores of the rest", () => {
  const cluster = clusterOf({ nodes: [node("n1", { spec: { unschedulable: true }, allocatable: { cpu: "1" } }), node("n2")] });
  const told = explain(podInfo(pod("p", { requests: { cpu: "2" } })), cluster, OPTIONS.plugins);
  expect(told.nodes.map((n) => [n.node, n.refusals.map((r) => r.plugin)])).toEqual([
    ["n2", []],
    ["n1", ["NodeUnschedulable", "NodeResourcesFit"]],
  ]);
  expect(told.nodes[0]?.scores.length).toBeGreaterThan(0);
});

test("an explanation has the numbers of what a node lacks, beside Kubernetes' reasons", () => {
  const cluster = clusterOf({ nodes: [node("n1", { allocatable: { cpu: "1", memory: "1Gi", pods: "1" } })] });
  cluster.addPod(podInfo(pod("there", { requests: { cpu: "800m", memory: "256Mi" } })), "n1");
  const asking = podInfo(pod("p", { requests: { cpu: "500m", memory: "2Gi", "example.com/gpu": "1" } }));
  const [refusal] = explain(asking, cluster, OPTIONS.plugins).nodes[0]?.refusals ?? [];
  expect(refusal?.reasons).toEqual(["Too many pods", "Insufficient cpu", "Insufficient memory", "Insufficient example.com/gpu"]);
  expect(refusal?.shortages?.map(({ text, missing, exceedsNode }) => [text, missing, exceedsNode])).toEqual([
    ["asks for 1, has 0 free of 1", "1", false],
    ["asks for 500m, has 200m free of 1", "300m", false],
    ["asks for 2Gi, has 768Mi free of 1Gi", "1280Mi", true],
    ["asks for 1, has none", "1", true],
  ]);
});

test("an explanation says it when a plugin fails", () => {
  const broken: CyclePlugin = {
    name: "Broken",
    startFilter: () => ({
      filter: () => {
        throw new Error("no such key: memory");
      },
    }),
  };
  const told = explain(podInfo(pod("p")), clusterOf({ nodes: [node("n1")] }), [{ plugin: broken, weight: 0 }]);
  expect(told.nodes).toMatchObject([{ node: "n1", refusals: [{ plugin: "Broken", reasons: ["no such key: memory"] }] }]);
});
