import { expect, test } from "vitest";
import {
  deviceCommand,
  forwardingEntry,
  hardwareAddress,
  isSameDevice,
  peerCommands,
} from "../../../src/node/process/traffic/tunnel-plan.ts";

const own = { gateway: "10.244.0.1", second: undefined, address: "192.0.2.1", mtu: 1_500 };
const peer = { range: "10.244.3.0/24", gateway: "10.244.3.1", address: "198.51.100.200" };

test("a tunnel's device leaves room for its headers, and learns nothing from packets", () => {
  expect(deviceCommand(own)).toBe(
    "link add tri-tunnel address 02:54:c0:00:02:01 mtu 1450 type vxlan id 7631465 local 192.0.2.1 dstport 8472 nolearning",
  );
});
test("a device of an earlier process is used again unless the machine has moved", () => {
  const shown = { address: "02:54:c0:00:02:01", mtu: 1_450 };
  expect(isSameDevice(shown, own)).toBe(true);
  expect([undefined, { ...shown, mtu: 1_500 }].map((one) => isSameDevice(one, own))).toEqual([false, false]);
  expect(isSameDevice(shown, { ...own, address: "192.0.2.9" })).toBe(false);
});
test("all machines give a machine the same hardware address, which no real one has", () => {
  expect(hardwareAddress(peer.address)).toBe("02:54:c6:33:64:c8");
});
test("the way to a machine's pods needs no question to the network", () => {
  expect(forwardingEntry("replace", peer).join(" ")).toBe("fdb replace 02:54:c6:33:64:c8 dev tri-tunnel dst 198.51.100.200");
  expect(peerCommands(peer, own)).toEqual([
    "neighbour replace 10.244.3.1 lladdr 02:54:c6:33:64:c8 dev tri-tunnel nud permanent",
    "route replace 10.244.3.0/24 via 10.244.3.1 dev tri-tunnel onlink src 10.244.0.1",
  ]);
});
