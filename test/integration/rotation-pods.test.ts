// Pods on a node beside the master and on one that joined with a token call the API while both kinds of keys change.
// Tier long: it repeats both rotations of rotation.test.ts, with containers.
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { RESOURCES } from "../../src/kube/api/index.ts";
import { lacks } from "../kit/needs.ts";
import { IDLE, missingForNodeCluster, NODE, NodeCluster, pod } from "../kit/node-cluster.ts";
import { until } from "../kit/until.ts";

const ACCOUNT = "/var/run/secrets/kubernetes.io/serviceaccount";
/** Each call reads the token and the CA again, and opens a new connection. */
const CALLS = "while true; do /tools/kubectl get --raw /api >/dev/null && echo served; sleep 1; done 2>&1";

describe.skipIf(lacks(missingForNodeCluster()))("nodes with containers", () => {
  let cluster: NodeCluster;
  beforeAll(async () => {
    cluster = await NodeCluster.start({ up: ["--listen", NODE] });
    await cluster.join("second", "10.79.0.3");
  }, 180_000);
  afterAll(() => cluster?.stop());

  test("follow both rotations, no pod is refused, and a node comes back with its old command", { timeout: 240_000 }, async () => {
    const nodes = await cluster.api.names(RESOURCES.nodes);
    const volumes = [{ name: "tools", hostPath: { path: join(cluster.directory, "bin") } }];
    const caller = { command: ["sh", "-c", CALLS], volumeMounts: [{ name: "tools", mountPath: "/tools" }] };
    const pods = nodes.map((_, i) => `caller-${i}`);
    await cluster.api.apply(...nodes.map((nodeName, i) => pod(`caller-${i}`, caller, { spec: { nodeName, volumes } })));
    const linesOf = async (name: string) => (await cluster.api.log(name)).trim().split("\n");
    const before = await Promise.all(
      pods.map((name) => until(`${name} is served`, async () => (await linesOf(name)).at(-1) === "served" && linesOf(name))),
    );
    const filesOf = (file: string) => Promise.all(pods.map((name) => cluster.inPod(name, `cat ${ACCOUNT}/${file}`)));
    const [tokens, authorities] = [await filesOf("token"), await filesOf("ca.crt")];

    await cluster.trimast("rotate", "tokens", "--grace", "3s");
    for (const token of await filesOf("token")) expect(tokens).not.toContain(token);
    await cluster.trimast("rotate", "authority", "--grace", "3s", "--until", "sign");
    await cluster.trimast("rotate", "authority");
    for (const ca of await filesOf("ca.crt")) expect(ca).not.toContain(authorities[0]);
    for (const [i, name] of pods.entries()) {
      const { length } = await linesOf(name);
      await until(`${name} calls again`, async () => (await linesOf(name)).length > length);
      expect(new Set((await linesOf(name)).slice(before[i]?.length))).toEqual(new Set(["served"]));
    }

    await cluster.lose("second");
    await cluster.recover("second");
    await cluster.api.apply(pod("later", IDLE, { spec: { nodeName: "second" } }));
    await until("it runs a new pod", async () => (await cluster.inPod("later", "echo here")) === "here\n");
  });
});
