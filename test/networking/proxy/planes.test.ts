// One suite over both data planes, in a network whose addresses are all the node's own.
import { execFileSync } from "node:child_process";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createNodeLog } from "../../../src/lib/host/node/index.ts";
import { heldNetwork, type NodeNetwork } from "../../../src/networking/network/index.ts";
import { type DataPlane, NftablesPlane, type ServiceRule, UserspacePlane } from "../../../src/networking/proxy/index.ts";
import { lacks } from "../../kit/needs.ts";
import { missingForContainers } from "../../node/containers/machine.ts";

const missing = missingForContainers();
const log = createNodeLog({ level: "error" });
const PODS = ["10.244.0.2", "10.244.0.3"] as const;
const SERVICE = "10.96.0.5";
const PLANES = [
  { name: "nftables", make: (network: NodeNetwork): DataPlane => new NftablesPlane({ ...FRAME, network, isOwnPod: () => true }) },
  { name: "userspace", make: (network: NodeNetwork): DataPlane => new UserspacePlane({ network, log }) },
];
const FRAME = { table: "trimast-test", linkGroup: 5, podRange: "10.244.0.0/24" };
const RANGES = { services: ["10.96.0.0/16"], pods: [FRAME.podRange] };

const rule = (backends: readonly string[], more: Partial<ServiceRule> = {}): ServiceRule => {
  const target = backends.length === 0 ? ({ kind: "refuse" } as const) : { kind: "to" as const, backends: backends.map(at) };
  return {
    name: "ns/web/tcp/80",
    protocol: "tcp",
    port: 80,
    clusterIp: SERVICE,
    ...{ externalIps: [], balancerIps: [], sourceRanges: [], nodePort: undefined, serving: [], keepsClient: false, affinitySeconds: 0 },
    ...{ inside: target, outside: target, outsideFromHere: target },
    ...more,
  };
};
const at = (address: string) => ({ address, port: 8080 });

describe.skipIf(lacks(missing)).each(PLANES)(`services by $name${missing === undefined ? "" : ` (skipped: ${missing})`}`, ({ make }) => {
  const directory = mkdtempSync(join(tmpdir(), "trimast-planes-"));
  const file = join(directory, "net");
  let network: NodeNetwork;
  let plane: DataPlane;
  const open: { close(): void }[] = [];
  const ask = async (address: string = SERVICE, port = 80): Promise<string> =>
    network.connect({ address, port }).then(text, (error: NodeJS.ErrnoException) => error.code ?? "");
  const askOften = async (): Promise<readonly string[]> => [...new Set(await Promise.all(Array.from({ length: 24 }, () => ask())))].sort();

  beforeAll(async () => {
    writeFileSync(file, "");
    execFileSync("unshare", [`--net=${file}`, "ip", "link", "set", "lo", "up"]);
    network = heldNetwork(file);
    for (const address of ["10.79.0.1", ...PODS]) await network.run(["ip", "address", "add", `${address}/32`, "dev", "lo"]);
    await network.run(["ip", "route", "add", "default", "dev", "lo", "src", "10.79.0.1"]);
    for (const address of PODS) open.push(await network.listen(at(address), (socket) => void socket.end(address)));
    plane = make(network);
  });
  afterAll(async () => {
    await plane.remove();
    for (const one of open) one.close();
    network.close();
    execFileSync("umount", [file]);
    rmSync(directory, { recursive: true });
  });
  const apply = (...rules: readonly ServiceRule[]): Promise<void> => plane.apply({ rules, ranges: RANGES });

  test("all endpoints get connections, a client with affinity stays with one", async () => {
    await apply(rule(PODS));
    expect(await askOften()).toEqual(PODS);
    await apply(rule(PODS, { name: "ns/sticky/tcp/80", affinitySeconds: 60, clusterIp: "10.96.0.6" }), rule([PODS[1]]));
    expect(await askOften()).toEqual([PODS[1]]);
    expect(new Set(await Promise.all(Array.from({ length: 12 }, () => ask("10.96.0.6")))).size).toBe(1);
  });
  test("a service without endpoints refuses at once, and so does a port that it has not", async () => {
    await apply(rule([]));
    expect([await ask(), await ask(SERVICE, 81)]).toEqual(["ECONNREFUSED", "ECONNREFUSED"]);
  });
  test("node ports and external addresses lead to it", async () => {
    await apply(rule([PODS[0]], { nodePort: 30_080, externalIps: ["192.0.2.9"] }));
    expect([await ask("10.79.0.1", 30_080), await ask("192.0.2.9")]).toEqual([PODS[0], PODS[0]]);
    await apply(rule([], { nodePort: 30_080 }));
    expect(await ask("10.79.0.1", 30_080)).toBe("ECONNREFUSED");
  });
  test("datagrams find their way there and back", async () => {
    const server = await network.bindUdp(at(PODS[0]));
    server.on("message", (bytes, { port, address }) => server.send(`${bytes}!`, port, address));
    await apply(rule([PODS[0]], { name: "ns/names/udp/53", protocol: "udp", port: 53 }));
    const client = await network.bindUdp({ address: "10.79.0.1", port: 0 });
    const answer = new Promise((resolve) => client.once("message", (bytes, from) => resolve(`${bytes} ${from.address}`)));
    client.send("hello", 53, SERVICE);
    expect(await answer).toBe(`hello! ${SERVICE}`);
    client.close();
    server.close();
  });
});
