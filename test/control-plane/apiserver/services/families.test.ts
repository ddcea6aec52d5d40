import { describe, expect, test } from "vitest";
import { initFamilies } from "../../../../src/control-plane/apiserver/services/families.ts";
import type { Claims } from "../../../../src/control-plane/apiserver/services/index.ts";
import { clusterRanges, serviceHooks } from "../../../../src/control-plane/apiserver/services/index.ts";
import type { JsonObject, KubeObject } from "../../../../src/kube/meta/index.ts";
import { user } from "../reader.ts";

test.each<readonly [string, JsonObject, string | undefined, readonly string[] | undefined]>([
  ["a plain service", { type: "ClusterIP" }, "SingleStack", ["IPv4"]],
  ["one that prefers two", { type: "ClusterIP", ipFamilyPolicy: "PreferDualStack" }, "PreferDualStack", ["IPv4"]],
  ["one with an address", { type: "ClusterIP", clusterIP: "10.96.0.9", clusterIPs: ["10.96.0.9"] }, "SingleStack", ["IPv4"]],
  ["headless with a selector", { clusterIP: "None", clusterIPs: ["None"], selector: { a: "b" } }, "SingleStack", ["IPv4"]],
  ["headless without a selector", { clusterIP: "None", clusterIPs: ["None"] }, "RequireDualStack", ["IPv4", "IPv6"]],
  ["an external name", { type: "ExternalName" }, undefined, undefined],
])("families of %s", (_, spec, policy, families) => {
  expect(initFamilies(spec, undefined, ["IPv4"])).toEqual([]);
  expect([spec["ipFamilyPolicy"], spec["ipFamilies"]]).toEqual([policy, families]);
});

test.each<readonly [string, JsonObject, string]>([
  ["two stacks required", { ipFamilyPolicy: "RequireDualStack" }, "this cluster is not configured for dual-stack services"],
  ["the other family", { ipFamilies: ["IPv6"] }, "not configured on this cluster"],
  ["an address of the other family", { clusterIP: "fd00::1", clusterIPs: ["fd00::1"] }, "IPv6 is not configured on this cluster"],
])("%s is refused", (_, more, text) => {
  const errors = initFamilies({ type: "ClusterIP", ...more }, undefined, ["IPv4"]);
  expect(JSON.stringify(errors)).toContain(text);
});

describe("in a cluster with two families", () => {
  const BOTH = ["IPv4", "IPv6"] as const;
  test.each<readonly [string, JsonObject, readonly string[]]>([
    ["a plain service has the first", {}, ["IPv4"]],
    ["one may ask for the other", { ipFamilies: ["IPv6"] }, ["IPv6"]],
    ["one that prefers two has both", { ipFamilyPolicy: "PreferDualStack" }, ["IPv4", "IPv6"]],
    ["in its own order", { ipFamilyPolicy: "RequireDualStack", ipFamilies: ["IPv6"] }, ["IPv6", "IPv4"]],
    ["an address names its family", { clusterIP: "fd00:10:96::9", clusterIPs: ["fd00:10:96::9"] }, ["IPv6"]],
    [
      "headless ones too",
      { clusterIP: "None", clusterIPs: ["None"], selector: { a: "b" }, ipFamilyPolicy: "PreferDualStack" },
      ["IPv4", "IPv6"],
    ],
  ])("%s", (_, more, families) => {
    const spec = { type: "ClusterIP", ...more };
    expect(initFamilies(spec, undefined, BOTH)).toEqual([]);
    expect(spec).toMatchObject({ ipFamilies: families });
  });
  test("a service that preferred two before there were two is left as it is", () => {
    const old = {
      type: "ClusterIP",
      ipFamilyPolicy: "PreferDualStack",
      clusterIP: "10.96.0.9",
      clusterIPs: ["10.96.0.9"],
      ipFamilies: ["IPv4"],
    };
    const [same, asked] = [structuredClone(old), { ...structuredClone(old), ipFamilyPolicy: "RequireDualStack" }];
    for (const spec of [same, asked]) expect(initFamilies(spec, old, BOTH)).toEqual([]);
    expect([same.ipFamilies, asked.ipFamilies]).toEqual([["IPv4"], ["IPv4", "IPv6"]]);
  });
});

/** A dry run may look whether a port is free; every other call here is one too many. */
const CLAIMS = {
  nodePorts: { from: 30_000, to: 32_767 },
  masterPorts: [32_379],
  takePort: (port: number) => Promise.resolve(port !== 30_001),
} as unknown as Claims;
const dryRun = async (spec: JsonObject, warn = (_text: string) => {}): Promise<JsonObject> => {
  const object: KubeObject = { kind: "Service", apiVersion: "v1", metadata: { name: "s", namespace: "shop" }, spec };
  const writer = { user: user("ann"), fieldManager: "", dryRun: true, nowMs: 0, warn };
  const reservation = await serviceHooks(CLAIMS, async () => clusterRanges([])).beginCreate?.(object, writer);
  await reservation?.commit();
  await reservation?.revert();
  return spec;
};

test("a dry run shows an address and ports, takes nothing and gives nothing back", async () => {
  const spec = await dryRun({ type: "NodePort", ports: [{ port: 80 }, { port: 81, nodePort: 30_000 }] });
  expect(spec["clusterIPs"]).toEqual(["10.96.0.0"]);
  expect(spec["ports"]).toMatchObject([{ nodePort: 32_769 }, { nodePort: 30_000 }]);
});

test("a dry run is refused a port that is taken", async () => {
  await expect(dryRun({ type: "NodePort", ports: [{ port: 80, nodePort: 30_001 }] })).rejects.toThrow("provided port is already allocated");
});

test("ports of one number share a node port", async () => {
  const ports = [
    { port: 53, protocol: "TCP", nodePort: 30_053 },
    { port: 53, protocol: "UDP" },
  ];
  const spec = await dryRun({ type: "NodePort", ports });
  expect(spec["ports"]).toMatchObject([{ nodePort: 30_053 }, { nodePort: 30_053 }]);
});

describe("a port without a node port keeps the one that its name had", () => {
  const update = async (old: readonly JsonObject[], next: readonly JsonObject[]): Promise<readonly (number | undefined)[]> => {
    const service = (ports: readonly JsonObject[]): KubeObject => {
      const spec = { type: "NodePort", clusterIP: "10.96.0.9", clusterIPs: ["10.96.0.9"], ports: structuredClone(ports) as JsonObject[] };
      return { kind: "Service", apiVersion: "v1", metadata: { name: "s", namespace: "shop" }, spec };
    };
    const object = service(next);
    const writer = { user: user("ann"), fieldManager: "", dryRun: true, nowMs: 0, warn: () => {} };
    const reservation = await serviceHooks(CLAIMS, async () => clusterRanges([])).beginUpdate?.(object, service(old), writer);
    await reservation?.commit();
    return ((object["spec"] as JsonObject)["ports"] as JsonObject[]).map((port) => port["nodePort"] as number | undefined);
  };
  const [web, admin] = [
    { name: "web", port: 80, protocol: "TCP", nodePort: 30_080 },
    { name: "admin", port: 90, protocol: "TCP", nodePort: 30_090 },
  ];
  const unnamed = { port: 80, protocol: "TCP", nodePort: 30_080 };
  const without = ({ nodePort: _, ...port }: JsonObject, more: JsonObject = {}): JsonObject => ({ ...port, ...more });
  test.each([
    { name: "another number", old: [web, admin], next: [without(web, { port: 81 }), without(admin)], ports: [30_080, 30_090] },
    { name: "another protocol", old: [web], next: [without(web, { protocol: "UDP" })], ports: [30_080] },
    { name: "the only port, without a name", old: [unnamed], next: [without(unnamed, { port: 81 })], ports: [30_080] },
    {
      name: "swapped numbers",
      old: [web, admin],
      next: [without(web, { port: 90 }), without(admin, { port: 80 })],
      ports: [30_080, 30_090],
    },
    { name: "taken by another port", old: [web], next: [without(web), { ...admin, nodePort: 30_080 }], ports: [32_769, 30_080] },
  ])("$name", async ({ old, next, ports }) => expect(await update(old, next)).toEqual(ports));
});

test("a Service that names a master's port is accepted with a warning", async () => {
  const warnings: string[] = [];
  const ports = [32_378, 32_379].map((nodePort, i) => ({ port: 80 + i, nodePort }));
  await dryRun({ type: "NodePort", ports }, (text) => void warnings.push(text));
  expect(warnings).toEqual([expect.stringContaining("spec.ports[1].nodePort: a master uses port 32379")]);
});
