import * as fc from "fast-check";
import { expect, test } from "vitest";
import { nextAddress, parseRange, parseSecondRange, secondAddress } from "../../../src/node/containers/addresses.ts";
import { routedAddresses } from "../../../src/node/containers/routed-addresses.ts";
import { property } from "../../kit/property.ts";

test.each([
  ["10.244.3.0/24", "10.244.3.1"],
  ["10.244.3.77/24", "10.244.3.1"],
  ["255.255.255.0/30", "255.255.255.1"],
])("%s has the gateway %s", (cidr, gateway) => {
  expect(parseRange(cidr)?.gateway).toBe(gateway);
});
test.each(["", "10.0.0.0", "10.0.0.0/31", "10.0.0.0/4", "10.0.0/24", "10.0.0.256/24", "fd00::/64", "10.0.0.0/x"])(
  "%j is no range",
  (cidr) => {
    expect(parseRange(cidr)).toBeUndefined();
  },
);

property([fc.integer({ min: 26, max: 30 }), fc.array(fc.nat(60), { maxLength: 200 })])(
  "addresses are unique, inside of the range, and rest before they are used again",
  (prefix, releases) => {
    const range = parseRange(`10.0.0.64/${prefix}`);
    if (range === undefined) throw new Error("no range");
    const count = 2 ** (32 - prefix) - 3;
    const used = new Set<string>();
    let previous: string | undefined;
    for (const release of releases) {
      const address = nextAddress(range, used, previous);
      if (address === undefined) expect(used.size).toBe(count);
      else {
        expect(used.has(address)).toBe(false);
        if (used.size < count - 1) expect(address).not.toBe(previous);
        used.add(address);
        previous = address;
      }
      const released = [...used][release];
      if (released !== undefined) used.delete(released);
    }
  },
);

test.each(["fd00::/112", "fd00:10:244:3::/64", "2001:db8::/48"])("%s is a range of second addresses", (cidr) => {
  expect(parseSecondRange(cidr)?.gateway).toBe(`${cidr.split("/")[0]}1`);
});
test.each(["10.0.0.0/24", "fd00::1/64", "fd00:1:2:3:4:5:6:7/64", "fd00::/128", "::/64"])("%s is none", (cidr) => {
  expect(parseSecondRange(cidr)).toBeUndefined();
});
test("a pod's second address is in the same place as its first", () => {
  const second = parseSecondRange("fd00:10:244:3::/64");
  const [small, large] = [parseRange("10.244.3.0/24"), parseRange("10.0.0.0/8")];
  if (second === undefined || small === undefined || large === undefined) throw new Error("no range");
  expect(secondAddress(second, small, "10.244.3.26")).toBe("fd00:10:244:3::1a");
  expect(secondAddress(second, large, "10.2.0.3")).toBe("fd00:10:244:3::2:3");
});

test("addresses of other clusters' pods are known by their routes", () => {
  const table =
    "Iface Destination Gateway Flags RefCnt Use Metric Mask MTU Window IRTT\neth0 0001A8C0 00000000 0001 0 0 0 00FFFFFF 0 0 0\nveth1 0500F40A 00000000 0005 0 0 0 FFFFFFFF 0 0 0\n";
  expect(routedAddresses(table)).toEqual(["10.244.0.5"]);
});
