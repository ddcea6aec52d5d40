// Tier change: it is too slow for the quick tier.
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import {
  candidateIps,
  candidatePorts,
  clusterRanges,
  dryRunPort,
  outside,
} from "../../../../src/control-plane/apiserver/services/ranges.ts";
import type { JsonObject } from "../../../../src/kube/meta/index.ts";

const object = (name: string, cidrs: readonly string[], more: { readonly metadata?: object; readonly status?: JsonObject } = {}) => ({
  ...{ kind: "ServiceCIDR", apiVersion: "networking.k8s.io/v1", metadata: { name, ...more.metadata }, spec: { cidrs: [...cidrs] } },
  ...(more.status === undefined ? {} : { status: more.status }),
});
const rangesOf = (...cidrs: readonly string[]) => [object("kubernetes", cidrs)];
const OTHER = "the provided network does not match the current range";
test.each([
  ["10.96.0.1", undefined],
  ["10.96.255.254", undefined],
  ["10.96.0.0", OTHER],
  ["10.96.255.255", OTHER],
  ["10.95.255.255", OTHER],
  ["10.97.0.0", OTHER],
  ["fd00::1", OTHER],
  ["", OTHER],
])("the address %s as a service's: %s", (ip, why) => {
  expect(outside(ip, false)).toBe(why);
  const named = `the provided IP (${ip}) is not in the valid range. The range of valid IPs is 10.96.0.0/16`;
  expect(outside(ip, true)).toBe(why === undefined ? undefined : named);
});

test("addresses to try are usable, the random ones above the static band, and every one comes", () => {
  const ips = [...candidateIps(100)];
  expect(ips.filter((ip) => outside(ip, false) !== undefined)).toEqual([]);
  expect(ips.slice(0, 100).filter((ip) => /^10\.96\.0\./.test(ip))).toEqual([]);
  expect(new Set(ips).size).toBe(65_534);
});

test("a range of IPv6 has as many addresses, also one that begins elsewhere", () => {
  const [, range] = clusterRanges(rangesOf("10.96.0.0/16", "fd00:10:96::/112"));
  expect([...candidateIps(100, range)].filter((ip) => outside(ip, false, range && [range]) !== undefined)).toEqual([]);
  expect(
    ["fd00:10:96::", "fd00:10:96::1", "fd00:10:96:0:0:0:0:a", "fd00:10:96::ffff", "fd00:10:96::1:0"].map((ip) =>
      outside(ip, false, range && [range]),
    ),
  ).toEqual([OTHER, undefined, undefined, undefined, OTHER]);
  const [, small] = clusterRanges(rangesOf("10.96.0.0/16", "2001:db8::100/120"));
  expect([...candidateIps(0, small)].slice(0, 2)).toEqual(["2001:db8::111", "2001:db8::112"]);
  expect(new Set(candidateIps(10, small)).size).toBe(255);
});

test("a further range counts unless a controller found that it is not ready", () => {
  const ready = { conditions: [{ type: "Ready", status: "True" }] };
  const all = clusterRanges([
    object("unready", ["10.98.0.0/24"], { status: { conditions: [{ type: "Ready", status: "False" }] } }),
    object("new", ["10.100.0.0/24"]),
    object("ready", ["10.97.0.0/28", "fd01::/64"], { status: ready }),
    object("going", ["10.99.0.0/24"], { status: ready, metadata: { deletionTimestamp: "2026-01-01T00:00:00Z" } }),
    ...rangesOf("10.96.0.0/16"),
  ]);
  expect(all.map(({ cidr }) => cidr)).toEqual(["10.96.0.0/16", "10.100.0.0/24", "10.97.0.0/28", "fd01::/64"]);
  expect(["10.97.0.0", "10.97.0.1", "10.97.0.14", "10.97.0.15", "fd01::ffff:1"].map((ip) => outside(ip, false, all))).toEqual([
    ...[OTHER, undefined, undefined, OTHER, undefined],
  ]);
  expect([...candidateIps(3, all[2])].slice(3)).toEqual(Array.from({ length: 14 }, (_, i) => `10.97.0.${i + 1}`));
});

test("node ports to try are in the range, those that people like to name come last, and every one comes", () => {
  const ports = [...candidatePorts(100)];
  expect(ports.slice(0, -86).filter((port) => port < 30_086)).toEqual([]);
  expect([Math.min(...ports), Math.max(...ports), new Set(ports).size]).toEqual([30_000, 32_767, 2_768]);
});

describe("the node port that a dry run shows", () => {
  test("is outside the range when the service names none", () => expect(dryRunPort([])).toBe(32_769));
  test("is none that the service names", async () => {
    await fc.assert(fc.property(fc.array(fc.integer({ min: 30_000, max: 32_767 })), (named) => !named.includes(dryRunPort(named))));
  });
});
