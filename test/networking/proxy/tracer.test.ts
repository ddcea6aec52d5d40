// Random services, and connections to them from everywhere: the kernel does what the rules say.
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import type { EndpointSlice, Service } from "../../../src/kube/api/index.ts";
import { heldNetwork, type NodeNetwork } from "../../../src/networking/network/index.ts";
import { NftablesPlane } from "../../../src/networking/proxy/index.ts";
import { rulesFor } from "../../../src/networking/proxy/rules/index.ts";
import { folderFor } from "../../kit/folder.ts";
import { lacks } from "../../kit/needs.ts";
import { missingForContainers } from "../../node/containers/machine.ts";
import { type Fate, type Packet, trace } from "./tracer.ts";

const missing = missingForContainers();
const PODS = ["10.244.0.2", "10.244.0.3", "10.244.0.4"] as const;
const PORT = 8_080;
const [NODE, WORLD, WORLD_RANGE] = ["10.79.1.1", "10.79.1.2", "10.79.1.0/24"];
const FRAME = { table: "trimast-tracer", linkGroup: 5, podRange: "10.244.0.0/24" };
const here = { name: "here", zone: "", hollow: new Set<string>(), machine: new Set(["here"]) };
/** A connection without an answer for so long counts as unanswered. */
const SILENCE_MS = 150;

const endpoint = fc.record({
  address: fc.constantFrom(...PODS),
  node: fc.constantFrom("here", "there"),
  ready: fc.boolean(),
});
const service = fc.record({
  type: fc.constantFrom("ClusterIP", "NodePort", "LoadBalancer"),
  isLocal: fc.boolean(),
  ranges: fc.constantFrom([], [WORLD_RANGE], ["198.51.100.0/24"]),
  endpoints: fc.uniqueArray(endpoint, { selector: ({ address }) => address, maxLength: 3 }),
});
type Drawn = typeof service extends fc.Arbitrary<infer T> ? T : never;

const numbered = (base: string, i: number): string => `${base}.${i + 1}`;
const toService = ({ type, isLocal, ranges }: Drawn, i: number): Service =>
  ({
    metadata: { namespace: "ns", name: `s${i}` },
    spec: {
      type,
      clusterIP: numbered("10.96.0", i),
      selector: { app: "x" },
      externalIPs: [numbered("203.0.113", i)],
      loadBalancerSourceRanges: ranges,
      ...(isLocal && type !== "ClusterIP" ? { externalTrafficPolicy: "Local" } : {}),
      ports: [{ port: 80, protocol: "TCP", targetPort: PORT, ...(type === "ClusterIP" ? {} : { nodePort: 30_000 + i }) }],
    },
    status: { loadBalancer: type === "LoadBalancer" ? { ingress: [{ ip: numbered("192.0.2", i) }] } : {} },
  }) as unknown as Service;
const toSlice = ({ endpoints }: Drawn, i: number): EndpointSlice =>
  ({
    metadata: { namespace: "ns", name: `s${i}-1`, labels: { "kubernetes.io/service-name": `s${i}` } },
    addressType: "IPv4",
    ports: [{ name: "", protocol: "TCP", port: PORT }],
    endpoints: endpoints.map(({ address, node, ready }) => ({ addresses: [address], nodeName: node, conditions: { ready } })),
  }) as unknown as EndpointSlice;
/** Each address of each service, a port that it has not, and each node port. */
const packetsFor = (services: readonly Drawn[]): readonly Packet[] =>
  (["node", "pod", "world"] as const).flatMap((from) =>
    services.flatMap(({ type }, i) => [
      ...["10.96.0", "203.0.113", ...(type === "LoadBalancer" ? ["192.0.2"] : [])].map((base) => ({
        from,
        to: numbered(base, i),
        port: 80,
      })),
      { from, to: numbered("10.96.0", i), port: 81 },
      { from, to: NODE, port: 30_000 + i },
    ]),
  );

describe.skipIf(lacks(missing))("a packet's way", () => {
  const directory = folderFor("trimast-tracer-");
  const networks = new Map<Packet["from"], NodeNetwork>();
  let plane: NftablesPlane;
  const place = (name: string): string => join(directory, name);

  beforeAll(async () => {
    for (const name of ["node", "pod", "world"] as const) {
      writeFileSync(place(name), "");
      execFileSync("unshare", [`--net=${place(name)}`, "ip", "link", "set", "lo", "up"]);
      networks.set(name, heldNetwork(place(name)));
    }
    const node = networks.get("node") as NodeNetwork;
    for (const [name, own, other] of [
      ["pod", FRAME.podRange.replace("0/24", "1"), "10.244.0.9"],
      ["world", NODE, WORLD],
    ] as const) {
      const ip = (...args: readonly string[]): string =>
        execFileSync("nsenter", [`--net=${place("node")}`, "ip", ...args], { encoding: "utf8" });
      ip("link", "add", name, "type", "veth", "peer", "name", "eth0");
      ip("link", "set", name, "group", name === "pod" ? `${FRAME.linkGroup}` : "0", "up");
      ip("address", "add", `${own}/32`, "dev", name);
      ip("route", "add", `${other}/32`, "dev", name);
      ip("link", "set", "eth0", "netns", place(name));
      const inside = networks.get(name) as NodeNetwork;
      for (const command of [
        `address add ${other}/32 dev eth0`,
        "link set eth0 up",
        `route add ${own} dev eth0`,
        `route add default via ${own}`,
      ])
        await inside.run(["ip", ...command.split(" ")]);
    }
    await node.run(["sh", "-c", "echo 1 > /proc/sys/net/ipv4/ip_forward"]);
    await node.run(["ip", "route", "add", "default", "dev", "lo", "src", NODE]);
    for (const address of PODS) {
      await node.run(["ip", "address", "add", `${address}/32`, "dev", "lo"]);
      await node.listen({ address, port: PORT }, (socket) => void socket.on("error", () => {}).end(address));
    }
    plane = new NftablesPlane({ ...FRAME, network: node, isOwnPod: () => true });
  });
  afterAll(async () => {
    await plane?.remove();
    for (const network of networks.values()) network.close();
    for (const name of networks.keys()) execFileSync("umount", [place(name)]);
    rmSync(directory, { recursive: true });
  });

  /** What became of a connection. Where no answer is expected, the wait is short. */
  const fateOf = async ({ from, to, port }: Packet, expected: Fate): Promise<Fate> => {
    const answer = (networks.get(from) as NodeNetwork).connect({ address: to, port }).then(
      async (socket) => [await text(socket)],
      () => "refused" as const,
    );
    if (expected !== "silence") return answer;
    return Promise.race([answer, new Promise<Fate>((resolve) => setTimeout(resolve, SILENCE_MS, "silence"))]);
  };

  test("is the same through the rules and through the kernel", async () => {
    await fc.assert(
      fc.property(fc.array(service, { minLength: 1, maxLength: 3 }), async (drawn) => {
        const rules = rulesFor({ services: drawn.map(toService), slices: drawn.map(toSlice), here, own: new Map() });
        await plane.apply({ rules, ranges: { services: ["10.96.0.0/16"], pods: [FRAME.podRange] } });
        await Promise.all(
          packetsFor(drawn).map(async (packet) => {
            const expected = trace(rules, packet, NODE, WORLD_RANGE);
            const fate = await fateOf(packet, expected);
            const isSame = typeof fate === "string" ? fate === expected : expected.includes(fate[0] ?? "");
            expect(isSame, `${JSON.stringify(packet)}: ${JSON.stringify(fate)}, and not ${JSON.stringify(expected)}`).toBe(true);
          }),
        );
      }),
      { numRuns: 12, endOnFailure: true },
    );
  });
});
