import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { revisionOf } from "../../../../src/control-plane/apiserver/bootstrap/revision.ts";
import type { FlowSchema } from "../../../../src/kube/api/index.ts";
import type { RestClient } from "../../../../src/kube/client/index.ts";
import type { KubeObject } from "../../../../src/kube/meta/index.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { openSecureApi, type SecureApi } from "../../../kit/secure-api.ts";
import { until } from "../../../kit/until.ts";

/** The server looks a second after a change: the test looks more often, and lets it come sooner. */
const STEP_MS = 100;
const clock = new MovableClock();
const kept = <T>(what: string, probe: () => Promise<T | undefined | false>): Promise<T> =>
  until(what, () => {
    clock.advance(STEP_MS);
    return probe();
  });
let api: SecureApi;
let client: RestClient;
beforeAll(async () => {
  api = await openSecureApi({ clock, advertise: { ip: "192.0.2.1", port: 6443, scope: "shared" } });
  client = api.as("admin", ["system:masters"]);
});
afterAll(() => api.stop());

const read = (path: string) => client.json<KubeObject>({ method: "GET", path }).catch(() => undefined);
const remove = (path: string) => client.json({ method: "DELETE", path });
const FLOW = "/apis/flowcontrol.apiserver.k8s.io/v1";

/** What kube-apiserver's controllers keep while it runs, and how it is told that an object is right. */
const KEPT = [
  { name: "the service of the API", path: "/api/v1/namespaces/default/services/kubernetes", has: { spec: { clusterIP: "10.96.0.1" } } },
  {
    name: "its endpoints",
    path: "/api/v1/namespaces/default/endpoints/kubernetes",
    has: { subsets: [{ addresses: [{ ip: "192.0.2.1" }] }] },
  },
  {
    name: "its endpoint slice",
    path: "/apis/discovery.k8s.io/v1/namespaces/default/endpointslices/kubernetes",
    has: { endpoints: [{ addresses: ["192.0.2.1"] }] },
  },
  { name: "its address", path: "/apis/networking.k8s.io/v1/ipaddresses/10.96.0.1", has: { spec: { parentRef: { name: "kubernetes" } } } },
  { name: "the range of services", path: "/apis/networking.k8s.io/v1/servicecidrs/kubernetes", has: { spec: { cidrs: ["10.96.0.0/16"] } } },
  { name: "a mandatory priority level", path: `${FLOW}/prioritylevelconfigurations/exempt`, has: { spec: { type: "Exempt" } } },
  { name: "a suggested priority level", path: `${FLOW}/prioritylevelconfigurations/workload-low`, has: { spec: { type: "Limited" } } },
  { name: "a mandatory flow schema", path: `${FLOW}/flowschemas/catch-all`, has: { spec: { matchingPrecedence: 10_000 } } },
  { name: "a suggested flow schema", path: `${FLOW}/flowschemas/global-default`, has: { spec: { matchingPrecedence: 9_900 } } },
] as const;

describe("objects that come back when they are deleted", () => {
  test.each(KEPT)("$name", async ({ path, has }) => {
    const { uid } = (await until("it is there", () => read(path))).metadata;
    await remove(path);
    const next = await kept("it is back", async () => {
      const found = await read(path);
      return found?.metadata.uid === uid ? undefined : found;
    });
    expect(next).toMatchObject(has);
  });

  test("a system namespace", async () => {
    await remove("/api/v1/namespaces/kube-node-lease");
    // The controller of namespaces would do this.
    const path = "/api/v1/namespaces/kube-node-lease";
    const ending = await read(path);
    if (ending !== undefined) await client.json({ method: "PUT", path: `${path}/finalize`, body: { ...ending, spec: {} } });
    await kept("it is back", async () => (await read(path))?.metadata.deletionTimestamp === undefined && (await read(path)));
  });
});

test("no other service gets the API's address, not even while its service is deleted", async () => {
  const own = "/api/v1/namespaces/default/services/kubernetes";
  const steal = () =>
    client.json({
      method: "POST",
      path: "/api/v1/namespaces/default/services",
      body: { apiVersion: "v1", kind: "Service", metadata: { name: "thief" }, spec: { clusterIP: "10.96.0.1", ports: [{ port: 1 }] } },
    });
  await remove(own);
  await expect(steal()).rejects.toThrow("failed to allocate IP 10.96.0.1: provided IP is already allocated");
  await kept("it is back", () => read(own));
});

test("an address that was deleted stays its service's", async () => {
  const services = "/api/v1/namespaces/default/services";
  const service = (name: string) => ({
    ...{ apiVersion: "v1", kind: "Service", metadata: { name }, spec: { clusterIP: "10.96.7.7", ports: [{ port: 80 }] } },
  });
  await client.json({ method: "POST", path: services, body: service("first") });
  await remove("/apis/networking.k8s.io/v1/ipaddresses/10.96.7.7");
  const back = await kept("it is back", () => read("/apis/networking.k8s.io/v1/ipaddresses/10.96.7.7"));
  expect(back["spec"]).toMatchObject({ parentRef: { namespace: "default", name: "first" } });
  await expect(client.json({ method: "POST", path: services, body: service("second") })).rejects.toThrow("already allocated");
  await remove(`${services}/first`);
  await until("it went with its service", async () => (await read("/apis/networking.k8s.io/v1/ipaddresses/10.96.7.7")) === undefined);
});

test.each(["system-node-critical", "system-cluster-critical"])("the priority class %s cannot be deleted", async (name) => {
  await expect(remove(`/apis/scheduling.k8s.io/v1/priorityclasses/${name}`)).rejects.toThrow(
    `priorityclasses.scheduling.k8s.io "${name}" is forbidden: this is a system priority class and cannot be deleted`,
  );
});

describe("flow control that was changed", () => {
  const expected = { apiVersion: "v1", kind: "FlowSchema", metadata: { name: "x" }, spec: { matchingPrecedence: 5 } };
  const changed = { matchingPrecedence: 6 };
  const cases = [
    { name: "that is right stays", says: "true", generation: 3, spec: expected.spec, is: "right" },
    { name: "follows the release by its annotation", says: "true", generation: 3, spec: changed, is: "reset" },
    { name: "is left alone by its annotation", says: "false", generation: 1, spec: changed, is: "right" },
    { name: "without an annotation is reset if nobody changed it", says: undefined, generation: 1, spec: changed, is: "reset" },
    { name: "without an annotation is marked as an administrator's", says: undefined, generation: 2, spec: changed, is: "marked" },
    { name: "with another word than true or false counts as without", says: "maybe", generation: 2, spec: changed, is: "marked" },
    { name: "is always reset where it is mandatory", object: "catch-all", says: "false", generation: 4, spec: changed, is: "reset" },
  ] as const;
  test.each(cases)("$name", ({ says, generation, spec, is, ...more }) => {
    const name = "object" in more ? more.object : "x";
    const annotations = says === undefined ? {} : { "apf.kubernetes.io/autoupdate-spec": says };
    const revised = revisionOf({ ...expected, metadata: { name, generation, annotations }, spec }, { ...expected, metadata: { name } });
    if (is === "right") return expect(revised).toBeUndefined();
    expect(revised?.["spec"]).toEqual(is === "reset" ? expected.spec : changed);
    expect(revised?.metadata.annotations).toEqual({ "apf.kubernetes.io/autoupdate-spec": `${is === "reset"}` });
  });
  test("the shares of the exempt level are the administrator's, its kind is not", () => {
    const level = (spec: object): KubeObject => ({
      ...{ apiVersion: "v1", kind: "PriorityLevelConfiguration", spec: spec as never },
      metadata: { name: "exempt", annotations: { "apf.kubernetes.io/autoupdate-spec": "true" } },
    });
    const built = level({ type: "Exempt", exempt: { lendablePercent: 0 } });
    expect(revisionOf(level({ type: "Exempt", exempt: { lendablePercent: 50 } }), built)).toBeUndefined();
    expect(revisionOf(level({ type: "Exempt" }), built)?.["spec"]).toEqual(built["spec"]);
  });
  test("is put right while the API runs", async () => {
    const path = `${FLOW}/flowschemas/probes`;
    await client.json({
      method: "PATCH",
      path,
      contentType: "application/merge-patch+json",
      body: { spec: { matchingPrecedence: 77 } },
    });
    await kept("it is as before", async () => {
      const { spec } = (await read(path)) as unknown as FlowSchema;
      return spec.matchingPrecedence === 2;
    });
  });
});

test("what is right is not written: masters that look together cause no writes", async () => {
  const versions = async (): Promise<readonly string[]> => {
    const lists = ["flowschemas", "prioritylevelconfigurations"].map((resource) =>
      client.json<{ readonly items: readonly KubeObject[] }>({ method: "GET", path: `${FLOW}/${resource}` }),
    );
    const items = (await Promise.all(lists)).flatMap((list) => list.items);
    return items
      .filter(({ metadata }) => metadata.name !== "service-accounts")
      .map(({ metadata }) => `${metadata.name} ${metadata.resourceVersion}`);
  };
  const before = await versions();
  const path = `${FLOW}/flowschemas/service-accounts`;
  await remove(path);
  await kept("it is back", () => read(path));
  expect(await versions()).toEqual(before);
});
