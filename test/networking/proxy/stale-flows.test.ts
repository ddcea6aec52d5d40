import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { heldNetwork } from "../../../src/networking/network/index.ts";
import { NftablesPlane, type ServiceRule } from "../../../src/networking/proxy/index.ts";
import { rulesFor } from "../../../src/networking/proxy/rules/index.ts";
import { findStaleFlows, StaleFlowDeleter } from "../../../src/networking/proxy/stale-flows.ts";
import { missingProgram } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { until } from "../../kit/until.ts";
import { missingForContainers } from "../../node/containers/machine.ts";

const missing = missingForContainers() ?? missingProgram("conntrack");
const SERVICE = "10.96.0.5";
const NODE = "10.79.0.1";
const rule = (address: string, port = 53, nodePort?: number): ServiceRule => {
  const target = { kind: "to", backends: [{ address, port }] } as const;
  return {
    ...{ name: "ns/names/udp/53", protocol: "udp", port: 53, clusterIp: SERVICE, nodePort },
    ...{ externalIps: [], balancerIps: [], sourceRanges: [], keepsClient: false, affinitySeconds: 0 },
    ...{ inside: target, outside: target, outsideFromHere: target, serving: target.backends },
  };
};

/** These come from a Service and its slice, because rules that a test writes by hand can differ from the proxy's. */
function tcpRules(...addresses: readonly string[]): readonly ServiceRule[] {
  const family = addresses[0]?.includes(":") ? "IPv6" : "IPv4";
  const ports = [{ name: "names", protocol: "TCP", port: 53 }];
  const service = { metadata: { namespace: "ns", name: "names" }, spec: { clusterIP: family === "IPv6" ? "fd00:96::5" : SERVICE, ports } };
  const metadata = { namespace: "ns", name: "names-1", labels: { "kubernetes.io/service-name": "names" } };
  const slice = { metadata, addressType: family, ports, endpoints: addresses.map((address) => ({ addresses: [address] })) };
  const here = { name: "n1", zone: "", hollow: new Set(), machine: new Set(["n1"]) };
  return rulesFor({ services: [service], slices: [slice], here, own: new Map(), family } as unknown as Parameters<typeof rulesFor>[0]);
}

test("only listed TCP flows are deleted, one at a time, and changes that come meanwhile are not lost", async () => {
  const entry = (port: number, backend: string) =>
    `tcp 6 101 SYN_SENT src=fd00::1 dst=fd00:96::5 sport=43272 dport=${port} [UNREPLIED] src=${backend} dst=fd00::1 sport=53 dport=43272\n`;
  const listing = entry(53, "fd00::2") + entry(80, "fd00::3") + entry(53, "fd00::4");
  const commands: string[] = [];
  let running = 0;
  const run = async (command: readonly string[]) => {
    commands.push(command.includes("--dump") ? "dump" : `delete ${command[command.indexOf("--reply-src") + 1]}`);
    expect(++running).toBe(1);
    await new Promise(setImmediate);
    running--;
    return { stdout: listing };
  };
  const deleter = new StaleFlowDeleter({ try: run } as never, NODE);
  const first = deleter.rulesChanged(tcpRules("fd00:0:0::2", "fd00::3", "fd00::4"), tcpRules("fd00::4"));
  await new Promise(setImmediate);
  await Promise.all([first, deleter.rulesChanged(tcpRules("fd00::4"), tcpRules("fd00::5"))]);
  expect(commands).toEqual(["dump", "delete fd00:0:0::2", "dump", "delete fd00::4"]);

  await deleter.rulesChanged(tcpRules("fd00::4"), []);
  expect(commands.slice(4)).toEqual(["dump", "delete fd00::4"]);

  deleter.stop();
  await deleter.rulesChanged([rule("10.244.0.2"), ...tcpRules("fd00::4")], []);
  expect(commands).toHaveLength(6);
});

test("TCP flows do not wait for a long queue of UDP flows", async () => {
  const protocols: (string | undefined)[] = [];
  const run = async (command: readonly string[]) => {
    protocols.push(command[command.indexOf("--proto") + 1]);
    await new Promise(setImmediate);
    return { stdout: "" };
  };
  const deleter = new StaleFlowDeleter({ try: run } as never, NODE);
  const udpRules = Array.from({ length: 200 }, (_, i) => rule(`10.244.1.${i}`));
  await Promise.all([deleter.rulesChanged(udpRules, []), deleter.rulesChanged(tcpRules("10.244.0.2"), [])]);
  expect([protocols.indexOf("tcp"), protocols.length]).toEqual([64, 201]);
});

test("flows end with their endpoint, and with its service", () => {
  expect(findStaleFlows([rule("10.244.0.2")], [rule("10.244.0.2")], NODE, "udp")).toEqual([]);
  const gone = [{ address: SERVICE, port: 53, backend: { address: "10.244.0.2", port: 53 } }];
  expect([
    findStaleFlows([rule("10.244.0.2")], [rule("10.244.0.3")], NODE, "udp"),
    findStaleFlows([rule("10.244.0.2")], [], NODE, "udp"),
  ]).toEqual([gone, gone]);
});

test("flows go on to an endpoint that gets no new clients and still answers", () => {
  const [old, next] = [rule("10.244.0.2"), rule("10.244.0.3")];
  expect(findStaleFlows([old], [{ ...next, serving: [...old.serving, ...next.serving] }], NODE, "udp")).toEqual([]);
});

/** Creates a network namespace in which the node and both endpoints are local addresses. */
async function createNetwork() {
  const directory = mkdtempSync(join(tmpdir(), "trimast-flows-"));
  const file = join(directory, "net");
  writeFileSync(file, "");
  execFileSync("unshare", [`--net=${file}`, "ip", "link", "set", "lo", "up"]);
  const network = heldNetwork(file);
  onTestFinished(() => {
    network.close();
    execFileSync("umount", [file]);
    rmSync(directory, { recursive: true });
  });
  for (const address of [NODE, "10.244.0.2", "10.244.0.3"]) await network.run(["ip", "address", "add", `${address}/32`, "dev", "lo"]);
  await network.run(["ip", "route", "add", "default", "dev", "lo", "src", NODE]);
  const frame = { table: "trimast-test", linkGroup: 5, podRange: "10.244.0.0/24" };
  return { network, plane: new NftablesPlane({ ...frame, network, isOwnPod: () => true }) };
}

const NODE_PORT = 30_053;
test.skipIf(lacks(missing)).each([
  ["the next endpoint", { address: "10.244.0.3", port: 53 }, { address: SERVICE, port: 53 }],
  ["another target port", { address: "10.244.0.2", port: 54 }, { address: SERVICE, port: 53 }],
  ["another target port through a node port", { address: "10.244.0.2", port: 54 }, { address: "10.79.0.1", port: NODE_PORT }],
  ["a node port that is younger than its flow", { address: "10.244.0.3", port: 53 }, { address: NODE, port: NODE_PORT }, true],
])("a client of UDP that speaks on reaches %s", async (_name, next, front, isEarly = false) => {
  const { network, plane } = await createNetwork();
  const backends = [isEarly ? front : { address: "10.244.0.2", port: 53 }, next];
  const servers = await Promise.all(backends.map((backend) => network.bindUdp(backend)));
  for (const [i, server] of servers.entries()) server.on("message", (_, { port, address }) => server.send(`${i}`, port, address));
  const client = await network.bindUdp({ address: "10.79.0.1", port: 0 });
  const ask = (): Promise<string> =>
    new Promise((resolve) => {
      client.once("message", (bytes) => resolve(bytes.toString()));
      client.send("?", front.port, front.address);
    });
  const [before, now] = [[rule("10.244.0.2", 53, isEarly ? undefined : NODE_PORT)], [rule(next.address, next.port, NODE_PORT)]];
  const ranges = { services: [], pods: [] };
  await plane.apply({ rules: before, ranges });
  expect(await ask()).toBe("0");
  await plane.apply({ rules: now, ranges });
  // The kernel remembers the flow.
  expect(await ask()).toBe("0");
  await new StaleFlowDeleter(network, NODE).rulesChanged(before, now);
  expect(await ask()).toBe("1");
  for (const socket of [client, ...servers]) socket.close();
});

test.skipIf(lacks(missing))("an unanswered TCP connection moves to the next endpoint, and an established one stays", async () => {
  const { network, plane } = await createNetwork();
  const [lost, next] = ["10.244.0.2", "10.244.0.3"];
  for (const address of [lost, next]) {
    const server = await network.listen({ address, port: 53 }, (socket) => socket.once("data", () => socket.end(address)));
    onTestFinished(() => server.close());
  }
  const ranges = { services: [], pods: [] };
  await plane.apply({ rules: tcpRules(lost), ranges });
  const established = await network.connect({ address: SERVICE, port: 53 });
  // The packet is dropped after conntrack has recorded it, as on the way to a dead machine.
  const silence = `table ip lost { chain input { type filter hook input priority 0; ip daddr ${lost} tcp flags == syn drop; }; }`;
  await network.run(["nft", "-f", "-"], { input: `${silence}\n` });
  // `network.connect` would give up too early for a slow machine.
  const client = `const s = net.connect(53, "${SERVICE}"); s.write("?"); s.pipe(process.stdout)`;
  const unanswered = network.run([process.execPath, "-e", client]);
  await until("the SYN is recorded", async () => (await network.run(["conntrack", "--dump"])).stdout.includes("SYN_SENT"));

  await plane.apply({ rules: tcpRules(next), ranges });
  await new StaleFlowDeleter(network, NODE).rulesChanged(tcpRules(lost), tcpRules(next));
  expect((await unanswered).stdout).toBe(next);
  expect(String(await once(established.end("?").resume(), "data"))).toBe(lost);
});
