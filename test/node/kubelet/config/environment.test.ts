import { describe, expect, test } from "vitest";
import type { Container, Pod, Service } from "../../../../src/kube/api/index.ts";
import { ConfigError, environmentOf, expand, type Sources, serviceVariables } from "../../../../src/node/kubelet/config/index.ts";

const pod = {
  metadata: { name: "p", namespace: "n", uid: "u", labels: { l: "x" } },
  spec: { containers: [], nodeName: "node" },
} as unknown as Pod;
const node = { hostIps: ["10.0.0.1"], podIps: ["10.0.0.2"], allocatable: { cpu: "2", memory: "1Gi" } };
const sources: Sources = {
  configMap: (name) => (name === "conf" ? { b: "two", a: "one" } : undefined),
  secret: (name) => (name === "keys" ? { k: "v" } : undefined),
  file: (_volume, path) => ({ path, text: path === "vars" ? "# x\nONE='1 2'\n" : "ONE=1" }),
};
const variables = (container: object, services: ReadonlyMap<string, string> = new Map()): Readonly<Record<string, string>> =>
  Object.fromEntries(environmentOf(pod, { name: "c", resources: {}, ...container } as unknown as Container, { node, sources, services }));

describe("variables", () => {
  test("references see what was defined before, and of two definitions the later wins", () => {
    const env = [
      { name: "A", value: "1" },
      { name: "B", value: "$(A) $(C) $$(A)" },
      { name: "C", value: "3" },
      { name: "A", value: "2" },
    ];
    expect(variables({ env })).toEqual({ A: "2", B: "1 $(C) $(A)", C: "3" });
  });
  test("a container's own win over those of config maps, and those over services", () => {
    const envFrom = [{ configMapRef: { name: "conf" } }, { prefix: "S_", secretRef: { name: "keys" } }];
    const services = new Map([
      ["a", "service"],
      ["HOST", "h"],
    ]);
    expect(variables({ envFrom, env: [{ name: "b", value: "own" }] }, services)).toEqual({ a: "one", b: "own", S_k: "v", HOST: "h" });
  });
  test("fields and resources; a missing limit is the node's", () => {
    const env = [
      { name: "L", valueFrom: { fieldRef: { fieldPath: "metadata.labels['l']" } } },
      { name: "IP", valueFrom: { fieldRef: { fieldPath: "status.podIP" } } },
      { name: "CPU", valueFrom: { resourceFieldRef: { resource: "limits.cpu", divisor: "0" } } },
      { name: "MEM", valueFrom: { resourceFieldRef: { resource: "limits.memory", divisor: "1Mi" } } },
      { name: "REQ", valueFrom: { resourceFieldRef: { resource: "requests.cpu", divisor: "1m" } } },
    ];
    expect(variables({ env, resources: { requests: { cpu: "1100m" } } })).toEqual({
      L: "x",
      IP: "10.0.0.2",
      CPU: "2",
      MEM: "1024",
      REQ: "1100",
    });
  });
  const refusals = [
    { valueFrom: { configMapKeyRef: { name: "none", key: "k" } }, message: 'configmap "none" not found' },
    { valueFrom: { configMapKeyRef: { name: "conf", key: "k" } }, message: "couldn't find key k in ConfigMap n/conf" },
    { valueFrom: { secretKeyRef: { name: "keys", key: "x" } }, message: "couldn't find key x in Secret n/keys" },
    { valueFrom: { fileKeyRef: { volumeName: "v", path: "bare", key: "ONE" } }, message: "couldn't parse env file" },
    {
      valueFrom: { fileKeyRef: { volumeName: "v", path: "vars", key: "X" } },
      message: 'environment variable key "X" not found in file "vars"',
    },
  ];
  for (const { valueFrom, message } of refusals)
    test(message, () => expect(() => variables({ env: [{ name: "A", valueFrom }] })).toThrow(new ConfigError(message)));

  test("what is no reference stays as it is", () => {
    expect(expand("$ $( $() $(X $(Y)", (name) => (name === "Y" ? "y" : undefined))).toBe("$ $( $() $(X $(Y)");
  });
});

test("services of the namespace are told unless enableServiceLinks is false; the API always is", () => {
  const service = (name: string, namespace: string): Service =>
    ({ metadata: { name, namespace }, spec: { clusterIP: "10.96.0.9", ports: [{ protocol: "TCP", port: 80 }] } }) as unknown as Service;
  const services = [service("web", "n"), service("kubernetes", "default")];
  const hosts = (spec: object): readonly string[] =>
    [...serviceVariables({ ...pod, spec: { ...pod.spec, ...spec } }, services).keys()]
      .filter((name) => name.endsWith("_SERVICE_HOST"))
      .sort();
  expect(hosts({})).toEqual(["KUBERNETES_SERVICE_HOST", "WEB_SERVICE_HOST"]);
  expect(hosts({ enableServiceLinks: false })).toEqual(["KUBERNETES_SERVICE_HOST"]);
});

test("a key that a file lacks is an error, unless it is optional", () => {
  const of = (more: object) => ({
    env: [{ name: "A", valueFrom: { fileKeyRef: { volumeName: "v", path: "vars", key: "none", ...more } } }],
  });
  expect(() => variables(of({}))).toThrow(ConfigError);
  expect(variables(of({ optional: true }))).toEqual({});
});

test("services are told by address and port; headless ones are not", () => {
  const service = (name: string, clusterIP: string): Service =>
    ({
      metadata: { name, namespace: "n" },
      spec: { clusterIP, ports: [{ name: "web", protocol: "TCP", port: 80 }] },
    }) as unknown as Service;
  expect(Object.fromEntries(serviceVariables(pod, [service("my-app", "10.96.0.9"), service("none", "None")]))).toEqual({
    MY_APP_SERVICE_HOST: "10.96.0.9",
    MY_APP_SERVICE_PORT: "80",
    MY_APP_SERVICE_PORT_WEB: "80",
    MY_APP_PORT: "tcp://10.96.0.9:80",
    MY_APP_PORT_80_TCP: "tcp://10.96.0.9:80",
    MY_APP_PORT_80_TCP_PROTO: "tcp",
    MY_APP_PORT_80_TCP_PORT: "80",
    MY_APP_PORT_80_TCP_ADDR: "10.96.0.9",
  });
});
