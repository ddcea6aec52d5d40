// Contents of the table, given to the kernel's packet filter in a network of its own.
import { execFileSync } from "node:child_process";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { seededRandom } from "../../../src/lib/base/index.ts";
import {
  NO_CONTENT,
  policyContent,
  policyFrame,
  type TableContent,
  tableChanges,
  tableContent,
  tableFrame,
} from "../../../src/networking/proxy/nftables/index.ts";
import type { Gate, Guard } from "../../../src/networking/proxy/policies/index.ts";
import type { Family, ServiceRule, Target } from "../../../src/networking/proxy/rules/index.ts";
import { folderFor } from "../../kit/folder.ts";
import { lacks } from "../../kit/needs.ts";
import { missingForContainers } from "../../node/containers/machine.ts";

const missing = missingForContainers();
const SEED = 7;
const STEPS = 12;
const SERVICES_MAX = 6;
const random = seededRandom(SEED);
const pick = <T>(from: readonly T[]): T => from[random.below(from.length)] as T;
const target = (): Target =>
  pick<() => Target>([
    () => ({ kind: "refuse" }),
    () => ({ kind: "drop" }),
    () => ({
      kind: "to",
      backends: Array.from({ length: 1 + random.below(3) }, (_, i) => ({ address: `10.244.0.${i + 2}`, port: 80 + random.below(2) })),
    }),
  ])();
const rule = (i: number): ServiceRule => {
  const inside = target();
  const keepsClient = random.below(2) === 0;
  return {
    name: `ns/web-${i}/tcp/80`,
    protocol: pick(["tcp", "udp"] as const),
    port: 80,
    clusterIp: `10.96.0.${i + 1}`,
    externalIps: pick([[], [`192.0.2.${i + 1}`]]),
    balancerIps: pick([[], [`198.51.100.${i + 1}`]]),
    sourceRanges: pick([[], ["203.0.113.0/24", "10.0.0.0/8"]]),
    nodePort: pick([undefined, 30_000 + i]),
    inside,
    outside: keepsClient ? target() : inside,
    outsideFromHere: inside,
    serving: [],
    keepsClient,
    affinitySeconds: pick([0, 60]),
  };
};
/** The same with addresses of the family: 10.244.0.0/24 is fd00:10:244:0::0/64. */
function of<T>(family: Family, value: T): T {
  if (family === "IPv4") return value;
  const bits: Readonly<Record<string, string>> = { "/8": "/32", "/16": "/48", "/24": "/64" };
  const address = /(\d+)\.(\d+)\.(\d+)\.(\d+)(\/\d+)?/g;
  return JSON.parse(JSON.stringify(value).replace(address, (_, a, b, c, d, size) => `fd00:${a}:${b}:${c}::${d}${bits[size] ?? ""}`));
}
const content = (family: Family): TableContent =>
  tableContent(
    Array.from({ length: SERVICES_MAX }, (_, i) => i)
      .filter(() => random.below(3) > 0)
      .map((i) => of(family, rule(i))),
    of(family, { services: ["10.96.0.0/16"], pods: pick([["10.244.0.0/24"], ["10.244.0.0/24", "10.244.1.0/24"]]) }),
    { linkGroup: 5, family, isOwnPod: () => true },
  );

const address = (): string => `10.244.0.${2 + random.below(4)}`;
const gate = (i: number): Gate => ({
  name: `in.0b5e/${i}`,
  way: "in",
  peers: pick<Gate["peers"]>([
    { kind: "all" },
    { kind: "some", pods: pick([[], [address()], [address(), "10.244.1.9"]]), blocks: [] },
    { kind: "some", pods: [], blocks: [{ range: "10.0.0.0/8", except: ["10.1.0.0/16", "10.1.2.0/24"] }] },
  ]),
  ports: pick<Gate["ports"]>([
    { kind: "all" },
    { kind: "some", ranges: [{ protocol: pick(["tcp", "udp", "sctp"]), first: 0, last: 65_535 }], places: [] },
    { kind: "some", ranges: [{ protocol: "tcp", first: 80, last: 80 }], places: [{ address: address(), protocol: "udp", port: 53 }] },
  ]),
});
const policies = (family: Family): TableContent => {
  const gates = Array.from({ length: random.below(4) }, (_, i) => gate(i));
  const names = gates.map(({ name }) => name);
  const guards = [2, 3, 4].map((i): Guard => ({ address: `10.244.0.${i}`, in: pick([undefined, [], names]), out: pick([undefined, []]) }));
  const isStarting = { in: random.below(2) === 0, out: false };
  return policyContent(of(family, { gates, guards: guards.slice(random.below(3)), isStarting }), family);
};

describe.skipIf(lacks(missing))("a table", () => {
  const directory = folderFor("trimast-nft-");
  const network = join(directory, "net");
  const inside = (command: readonly string[], input = ""): string =>
    execFileSync("nsenter", [`--net=${network}`, ...command], { input, encoding: "utf8", stdio: "pipe" });
  const services = (table: string, family: Family): string => {
    const exit = { port: 9, machine: of(family, "192.0.2.9"), dns: of(family, { address: "10.244.0.1", port: 53 }) };
    return tableFrame({ table, linkGroup: 5, podRange: of(family, "10.244.0.0/24"), family, exit });
  };
  /** Each table's parts, in any order. */
  const listed = (family: Family): ReadonlyMap<string, readonly string[]> => {
    const tables = inside(["nft", "list", "ruleset", family === "IPv4" ? "ip" : "ip6"]).matchAll(/^table \S+ (\S+) {\n(.*?)\n}\n/gms);
    return new Map([...tables].map(([, name = "", parts = ""]) => [name, parts.split("\n\n").sort()]));
  };

  beforeAll(() => {
    writeFileSync(network, "");
    execFileSync("unshare", [`--net=${network}`, "true"]);
  });
  afterAll(() => {
    execFileSync("umount", [network]);
    rmSync(directory, { recursive: true });
  });

  const TABLES = [
    { of: "services", frame: services, content },
    {
      of: "policies",
      frame: (table: string, family: Family) => policyFrame({ table, linkGroup: 5, podRange: of(family, "10.244.0.0/24"), family }),
      content: policies,
    },
  ];
  const CASES = TABLES.flatMap((table) => (["IPv4", "IPv6"] as const).map((family) => ({ ...table, family })));
  const title = `of $of for $family is the same when it was changed and when it was written anew (seed ${SEED})`;
  test.each(CASES)(title, ({ frame, content, family }) => {
    inside(["nft", "-f", "-"], frame("changed", family));
    let last = NO_CONTENT;
    for (let step = 0; step < STEPS; step++) {
      const next = content(family);
      const anew = frame("anew", family) + tableChanges("anew", NO_CONTENT, next, family);
      inside(["nft", "-f", "-"], tableChanges("changed", last, next, family) + anew);
      const tables = listed(family);
      expect(tables.get("anew")?.length).toBeGreaterThan(1);
      expect(tables.get("changed")).toEqual(tables.get("anew"));
      last = next;
    }
    expect(tableChanges("changed", last, last, family)).toBe("");
  });
});
