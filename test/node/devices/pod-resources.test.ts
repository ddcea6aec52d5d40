// Needs Linux: a node that runs containers serves its plugins on Unix sockets.
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, expect, test } from "vitest";
import type { Pod } from "../../../src/kube/api/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import { SocketCalls } from "../../../src/lib/wire/calls/index.ts";
import { PodResourcesListerService as LISTER } from "../../../src/lib/wire/gen/devices-pod-resources.ts";
import { PodResourcesServer } from "../../../src/node/devices/index.ts";
import type { GivenDevice } from "../../../src/node/devices/node-devices.ts";
import { stored } from "../../kit/stored.ts";

const GPU = "test.example/gpu";
const device = (id: string, nodes: readonly number[] = []): GivenDevice => ({ resource: GPU, id, nodes });
const pod = stored<Pod>({
  metadata: { name: "trains", namespace: "lab", uid: "1" },
  spec: { initContainers: [{ name: "first" }, { name: "beside", restartPolicy: "Always" }], containers: [{ name: "main" }] },
});
const devices = {
  given: () =>
    new Map([
      ["first", [device("z")]],
      ["main", [device("a", [0, 1]), device("b")]],
    ]),
  offered: () => [device("a", [1]), device("b"), device("c")],
};
const open: { stop?(): void; close?(): void }[] = [];
let root: string;
beforeEach(() => {
  root = mkdtempSync(join(tmpdir(), "pod-resources-"));
});
afterEach(() => {
  for (const one of open.splice(0)) {
    one.stop?.();
    one.close?.();
  }
  rmSync(root, { recursive: true });
});
async function serve(...folders: readonly string[]): Promise<PodResourcesServer> {
  const server = new PodResourcesServer({ log: SILENT, devices, pods: () => [pod] });
  open.push(server);
  await server.start(folders);
  return server;
}
const socketIn = (folder: string): string => join(folder, "pod-resources/kubelet.sock");
function clientOf(folder: string): SocketCalls {
  const errorOf = ({ code, details }: { readonly code: number; readonly details: string }): Error => new Error(`${code} ${details}`);
  const calls = new SocketCalls(socketIn(folder), { answerBytesMax: 1e6, timeoutMs: 10_000, errorOf });
  open.push(calls);
  return calls;
}
const one = (id: string, node?: number) => ({
  resourceName: GPU,
  deviceIds: [id],
  topology: node === undefined ? undefined : { nodes: [{ number: node }] },
});
const TRAINS = {
  name: "trains",
  namespace: "lab",
  containers: [
    { name: "beside", devices: [] },
    { name: "main", devices: [one("a", 0), one("a", 1), one("b")] },
  ],
};

test("exporters learn which containers have which devices", async () => {
  await serve(root);
  const client = clientOf(root);
  expect(await client.unary(LISTER.list, {})).toEqual({ podResources: [TRAINS] });
  // Under the name that older ones use.
  expect(await client.unary({ ...LISTER.list, path: "/v1alpha1.PodResourcesLister/List" }, {})).toEqual({ podResources: [TRAINS] });
  expect(await client.unary(LISTER.get, { podName: "trains", podNamespace: "lab" })).toEqual({ podResources: TRAINS });
  await expect(client.unary(LISTER.get, { podName: "none", podNamespace: "lab" })).rejects.toThrow("2 pod none in namespace lab not found");
  expect(await client.unary(LISTER.getAllocatableResources, {})).toEqual({ devices: [one("a", 1), one("b"), one("c")] });
});

test("a socket that another node serves stays its own; one that a killed process left is taken", async () => {
  const [usual, first, second] = ["usual", "first", "second"].map((name) => join(root, name)) as [string, string, string];
  mkdirSync(join(usual, "pod-resources"), { recursive: true });
  writeFileSync(socketIn(usual), "");
  const former = await serve(first, usual);
  const latter = await serve(second, usual);
  latter.stop();
  expect([existsSync(socketIn(second)), existsSync(socketIn(usual))]).toEqual([false, true]);
  expect((await clientOf(usual).unary(LISTER.list, {})).podResources).toHaveLength(1);
  former.stop();
  expect(existsSync(socketIn(usual))).toBe(false);
});
