import { existsSync, mkdtempDisposableSync, readdirSync, readFileSync, statSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { PassThrough } from "node:stream";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { parse } from "yaml";
import type { RaftReport } from "../../../src/store/raft/story/index.ts";
import { METHOD_NAMES, PROTOCOL_VERSION, serveDriver } from "../../../src/testing/driver/index.ts";
import { CALLS_MAX, MESSAGE_BYTES_MAX } from "../../../src/testing/driver/limits.ts";
import { DriverClient } from "../../kit/driver.ts";
import { call } from "../../kit/envtest.ts";

function openDriver() {
  const [input, output] = [new PassThrough(), new PassThrough()];
  const serving = serveDriver({ input, write: async (text) => void output.write(text) });
  const end = (): Promise<void> => {
    input.end();
    return serving;
  };
  return Object.assign(new DriverClient(input, output), { [Symbol.asyncDispose]: end });
}

const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";
const configMap = (name: string) => ({ apiVersion: "v1", kind: "ConfigMap", metadata: { name } });

async function connect(driver: DriverClient, cluster: unknown, user?: string) {
  const { server, kubeconfig } = await driver.call<{ server: string; kubeconfig: string }>("https", { cluster, user });
  const { clusters, users } = parse(kubeconfig);
  const caller = {
    ca: atob(clusters[0].cluster["certificate-authority-data"]),
    cert: atob(users[0].user["client-certificate-data"]),
    key: atob(users[0].user["client-key-data"]),
  };
  return (line: string, body?: object) => call(Number(new URL(server).port), caller, line, body);
}

describe("a wrong message", () => {
  const driver = openDriver();
  beforeAll(() => driver.call("startCluster"));
  afterAll(() => driver[Symbol.asyncDispose]());

  test.for([
    ["hello", { protocol: PROTOCOL_VERSION + 1 }, "protocol", "speaks version 1"],
    ["startCluster", { master: 3 }, "master", "Did you mean masters?"],
    ["startCluster", { masters: "3" }, "masters", "a whole number"],
    ["startCluster", { masters: 2 }, undefined, "masters must be 1, 3 or 5"],
    ["startCluster", { nodes: 1e9 }, "nodes", "from 0 to"],
    ["startCluster", { loops: ["dns"] }, "loops[0]", '"scheduler"'],
    ["startCluster", { nodeGroups: [{}] }, "nodeGroups[0].count", "is required"],
    ["startCluster", { nodeGroups: [{ count: 1, labels: { a: 1 } }] }, "nodeGroups[0].labels.a", "a string"],
    ["startCluster", { time: "virtual", startsAt: "2026-01-01T00:00:00" }, "startsAt", "its zone"],
    ["startCluster", { seed: 2 }, undefined, "the option seed applies only"],
    ["startCluster", { stages: "missing.yaml" }, "stages", "missing.yaml"],
    ["startCluster", [3], "params", "an object"],
    ["clone", { cluster: 1, time: "virtual" }, "time", "no such field"],
    ["stopCluster", {}, "cluster", "is required"],
    ["stopCluster", { cluster: 1, target: "m1" }, "target", "no such field"],
    ["stopCluster", { cluster: 9 }, "cluster", "there is no cluster 9"],
    ["kill", { cluster: 1, target: "" }, "target", "not empty"],
    ["cut", { cluster: 1, target: "m1", for: "soon" }, "for", "milliseconds"],
    ["https", { cluster: 1, groups: "admins" }, "groups", "a list"],
    ["fault", { cluster: 1, kind: "typo", user: "u" }, "kind", 'no fault "typo"'],
    ["fault", { cluster: 1, kind: "kill", user: "u" }, undefined, "`kill`"],
    ["endFault", { cluster: 1, fault: 1 }, "fault", "no fault 1"],
    ["advance", { cluster: 1, by: "1h" }, "cluster", "runs in real time"],
  ] as const)("to %s with %j names the field, and harms no cluster", async ([method, params, field, message]) => {
    const { error } = await driver.send(method, params);
    expect([error?.code, error?.data?.field, error?.message]).toEqual([-32_602, field, expect.stringContaining(message)]);
    expect(await driver.call("leader", { cluster: 1 })).toBe("m1");
  });

  test.for([
    ['{"password": hunter2', null, -32_700, undefined],
    ["[]", null, -32_600, undefined],
    ['{"jsonrpc":"2.0","method":"stopCluster","params":{"cluster":1}}', null, -32_600, "id"],
    ['{"id":-1,"method":"hello"}', -1, -32_600, "jsonrpc"],
    ['{"jsonrpc":"2.0","id":-1,"method":"startCluster","param":{}}', -1, -32_600, "param"],
    ['{"jsonrpc":"2.0","id":-1,"method":"constructor"}', -1, -32_601, "method"],
  ] as const)("%s is no request", async ([line, id, code, field]) => {
    const { error } = await driver.sendLine(line, id);
    expect([error?.code, error?.data?.field]).toEqual([code, field]);
    expect(error?.message).not.toContain("hunter2");
    expect(await driver.call("leader", { cluster: 1 })).toBe("m1");
  });

  test("that is too long is skipped up to its end", async () => {
    expect((await driver.sendLine("x".repeat(MESSAGE_BYTES_MAX + 1), null)).error?.message).toContain("at most");
    expect(await driver.call("leader", { cluster: 1 })).toBe("m1");
  });
});

test("clones have the prepared data, and do not see each other's", async () => {
  await using driver = openDriver();
  const prepared = await driver.call("startCluster", { masters: 3 });
  await driver.call("apply", { cluster: prepared, manifests: JSON.stringify(configMap("prepared")) });
  const useClone = async (name: string) => {
    const api = await connect(driver, await driver.call("clone", { cluster: prepared }));
    await api(`POST ${CONFIG_MAPS}`, configMap(name));
    return (await api(`GET ${CONFIG_MAPS}`)).body.items.map((item: ReturnType<typeof configMap>) => item.metadata.name);
  };
  expect(await Promise.all([useClone("a"), useClone("b")])).toEqual([
    ["a", "prepared"],
    ["b", "prepared"],
  ]);
});

test("a clone does not wait for its first election", async () => {
  await using driver = openDriver();
  const cluster = await driver.call("startCluster", { masters: 3, time: "virtual" });
  const clone = await driver.call("clone", { cluster });
  const [before, after] = [await driver.call<string>("now", { cluster }), await driver.call<string>("now", { cluster: clone })];
  expect(Date.parse(after) - Date.parse(before)).toBeLessThan(25);
});

test("masters and nodes fail in virtual time, and the history is recorded", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "trimast-driver-"));
  await using driver = openDriver();
  const nodeGroups = [{ count: 1, cpu: 2, zone: "east" }];
  const options = { masters: 3, time: "virtual", startsAt: "2030-01-01T01:00:00+01:00", loops: true, nodeGroups };
  const cluster = await driver.call("startCluster", options);
  const killed = await driver.call("kill", { cluster, target: "leader" });
  const { members } = await driver.call<RaftReport>("raft", { cluster });
  expect(members.filter(({ role }) => role === "unknown")).toMatchObject([{ name: killed }]);
  await driver.call("start", { cluster, target: killed });
  await driver.call("kill", { cluster, target: "zone=east" });
  await driver.call("advance", { cluster, by: "2m" });
  expect(await driver.call("now", { cluster })).toMatch(/^2030-01-01T00:02/);
  const { status } = (await (await connect(driver, cluster))("GET /api/v1/nodes/node-1")).body;
  expect(status.capacity.cpu).toBe("2");
  expect(status.conditions).toContainEqual(expect.objectContaining({ type: "Ready", status: "Unknown" }));
  await driver.call("record", { cluster, file: join(folder.path, "r.gz") });
  expect(statSync(join(folder.path, "r.gz")).size).toBeGreaterThan(1_000);
});

test("the option from reaches the cluster", async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), "trimast-driver-"));
  writeFileSync(join(folder.path, "prepared.db"), "no backup");
  await using driver = openDriver();
  await expect(driver.call("startCluster", { from: join(folder.path, "prepared.db") })).rejects.toThrow("prepared.db");
});

test("a fault that kills withholds the response until the caller ends it", async () => {
  await using driver = openDriver();
  const cluster = await driver.call("startCluster");
  const fault = await driver.call("fault", { cluster, kind: "kill", user: "operator", kill: true });
  let isSettled = false;
  const api = await connect(driver, cluster, "operator");
  const writing = Promise.allSettled([api(`POST ${CONFIG_MAPS}`, configMap("a"))]).then(() => (isSettled = true));
  expect(await driver.call("waitForKill", { cluster, fault })).toBe(true);
  expect((await (await connect(driver, cluster))(`GET ${CONFIG_MAPS}/a`)).code).toBe(200);
  expect([isSettled, await driver.call("faultHits", { cluster, fault })]).toEqual([false, 1]);
  await driver.call("endFault", { cluster, fault });
  await writing;
});

test("requests beyond the limit are refused, and pending ones fail when their cluster stops", async () => {
  const driver = openDriver();
  const cluster = await driver.call("startCluster");
  const fault = await driver.call("fault", { cluster, kind: "kill", user: "operator", kill: true });
  const waits = Array.from({ length: CALLS_MAX }, () => driver.send("waitForKill", { cluster, fault }));
  await expect(driver.call("leader", { cluster })).rejects.toThrow("requests may be pending");
  await driver[Symbol.asyncDispose]();
  expect(new Set((await Promise.all(waits)).map(({ error }) => error?.message))).toEqual(new Set(["the cluster is stopped"]));
});

test("the end of the input stops all clusters, also one that is starting", async () => {
  const driver = openDriver();
  const cluster = await driver.call("startCluster");
  const api = await connect(driver, cluster);
  const { set } = await driver.call<{ set: Record<string, string> }>("env", { cluster });
  const folder = dirname(set["KUBECONFIG"] ?? "");
  expect([readdirSync(folder).length, set["PATH"]]).toEqual([1, undefined]);
  const starting = driver.send("startCluster", { masters: 3 });
  await driver[Symbol.asyncDispose]();
  expect((await starting).error?.message).toBe("the driver's input has ended");
  expect(existsSync(folder)).toBe(false);
  await expect(api("GET /version")).rejects.toThrow("ECONNREFUSED");
});

test("the protocol's page lists every method", () => {
  const page = readFileSync(join(import.meta.dirname, "../../../docs/libraries/driver.md"), "utf8");
  expect([...page.matchAll(/^\| `(\w+)` \|/gm)].map(([, name]) => name)).toEqual(METHOD_NAMES);
});
