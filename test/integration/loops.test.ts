import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { ApiObject } from "../../src/kube/client/index.ts";
import { TestApi } from "../kit/api.ts";
import { until } from "../kit/until.ts";

interface Deployment extends ApiObject {
  readonly spec: { readonly replicas: number };
  readonly status?: { readonly readyReplicas?: number; readonly updatedReplicas?: number; readonly replicas?: number };
}
interface Pod extends ApiObject {
  readonly spec: { readonly nodeName?: string; readonly containers: readonly { readonly image: string }[] };
}
const SETTLED_MS_MAX = 150_000;
const PATH = "/apis/apps/v1/namespaces/default/deployments";

describe("loops of three masters", () => {
  let api: TestApi;
  beforeAll(async () => {
    api = await TestApi.start(3, { loops: true, nodes: 3 });
  });
  afterAll(() => api?.stop());

  /** Whatever master answers; a connection that broke with its master is tried again. */
  const read = async <T>(path: string): Promise<T> =>
    until(`an answer to ${path}`, async () => {
      const answer = await api.request("GET", path);
      return answer.code === 200 ? (answer.json() as unknown as T) : undefined;
    });
  const web = (): Promise<Deployment> => read<Deployment>(`${PATH}/web`);
  const pods = async (): Promise<readonly Pod[]> =>
    (await read<{ readonly items: readonly Pod[] }>("/api/v1/namespaces/default/pods")).items;
  const settled = (image: string, replicas: number): Promise<unknown> =>
    until(
      `${replicas} pods of ${image} are ready`,
      async () => {
        const { status = {} } = await web();
        const all = await pods();
        return (
          status.readyReplicas === replicas &&
          status.updatedReplicas === replicas &&
          all.length === replicas &&
          all.every((p) => p.spec.containers[0]?.image === image && p.spec.nodeName !== undefined)
        );
      },
      SETTLED_MS_MAX,
    );
  const patch = (body: object): Promise<unknown> =>
    until("the change is taken", async () => {
      const headers = { "content-type": "application/merge-patch+json" };
      return (await api.request("PATCH", `${PATH}/web`, body, headers)).code === 200;
    });
  const template = (image: string) => ({ metadata: { labels: { app: "web" } }, spec: { containers: [{ name: "c", image }] } });

  test("a deployment is scheduled and runs on hollow nodes", async () => {
    const spec = { replicas: 12, selector: { matchLabels: { app: "web" } }, template: template("app:1") };
    const made = await api.request("POST", PATH, { apiVersion: "apps/v1", kind: "Deployment", metadata: { name: "web" }, spec });
    expect(made.code, made.text).toBe(201);
    await settled("app:1", 12);
    expect(new Set((await pods()).map((p) => p.spec.nodeName)).size).toBe(3);
  });

  test("a rollout goes on while the leader is killed, and ends with exactly what was asked for", async () => {
    await patch({ spec: { replicas: 20, template: template("app:2") } });
    await api.killLeader();
    await settled("app:2", 20);
    await api.trimast("start", "--all");
  });

  test("a surplus is taken away, and nobody is bound twice", async () => {
    await patch({ spec: { replicas: 4 } });
    await settled("app:2", 4);
    type Event = ApiObject & {
      readonly reason?: string;
      readonly regarding: { readonly uid: string };
      readonly series?: { readonly count: number };
    };
    const { items } = await read<{ readonly items: readonly Event[] }>("/apis/events.k8s.io/v1/namespaces/default/events");
    const scheduled = items.filter((e) => e.reason === "Scheduled");
    expect(new Set(scheduled.map((e) => e.regarding.uid)).size).toBe(scheduled.length);
    expect(scheduled.every((e) => e.series === undefined)).toBe(true);
  });

  test("hollow nodes take only pods that tolerate them, while another node runs containers", async () => {
    interface Node extends ApiObject {
      readonly spec: { readonly taints?: readonly { readonly key: string; readonly effect: string }[] };
    }
    const own = { key: "example.com/own", effect: "NoSchedule" };
    const tainted = async (): Promise<readonly string[]> =>
      (await read<{ readonly items: readonly Node[] }>("/api/v1/nodes")).items
        .filter(({ spec }) => spec.taints?.some(({ key }) => key === "trimast.dev/hollow"))
        .map(({ metadata }) => metadata.name);
    const merge = { "content-type": "application/merge-patch+json" };
    await api.request("PATCH", "/api/v1/nodes/node-1", { spec: { taints: [own] } }, merge);
    const machine = { metadata: { name: "machine" }, status: { nodeInfo: { containerRuntimeVersion: "containerd://2.0.0" } } };
    expect((await api.request("POST", "/api/v1/nodes", machine)).code).toBe(201);
    await until("all carry the taint", async () => (await tainted()).join() === "node-1,node-2,node-3");
    await api.trimast("node", "add", "--hollow", "1", "--heartbeat-factor", "5");
    expect(await tainted()).toContain("node-4");
    const lease = "/apis/coordination.k8s.io/v1/namespaces/kube-node-lease/leases/node-4";
    await until("its Lease lasts five times as long", async () =>
      (await api.request("GET", lease)).text.includes('"leaseDurationSeconds":200'),
    );
    await api.request("DELETE", "/api/v1/nodes/machine");
    await until("none does", async () => (await tainted()).length === 0);
    expect((await read<Node>("/api/v1/nodes/node-1")).spec.taints).toEqual([own]);
  });

  test("one scheduler and one controller-manager hold their Leases", async () => {
    type Lease = ApiObject & { readonly spec: { readonly holderIdentity: string } };
    for (const name of ["kube-scheduler", "kube-controller-manager"]) {
      const lease = await read<Lease>(`/apis/coordination.k8s.io/v1/namespaces/kube-system/leases/${name}`);
      expect(["m1", "m2", "m3"]).toContain(lease.spec.holderIdentity);
    }
  });
});
