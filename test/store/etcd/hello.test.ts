import { expect, test } from "vitest";
import { clusterId, memberId } from "../../../src/lib/base/index.ts";
import { Frame } from "../../../src/lib/wire/gen/trimast-peer.ts";
import {
  checkHelloResponse,
  checkIncomingHello,
  encodeHelloFrame,
  type HelloOptions,
  PEER_PROTOCOL,
} from "../../../src/store/etcd/peer/hello.ts";

const START = { count: 1, nonce: 1, earlierNonces: [], hasOneTag: true };
const OPTIONS: HelloOptions = {
  self: memberId(1n),
  clusterId: clusterId(7n),
  maxClusterVersion: 2,
  clusterVersion: () => 1,
  limits: { quotaBytes: 0, leaseTtlMinSeconds: 1 },
  boots: { own: START, isConsistent: () => true, record: () => {}, recordedDirectoryTag: () => undefined },
  incarnation: { describeTo: () => ({}), admit: () => true },
  acceptsNonMembers: () => false,
  wasRemoved: () => false,
};
const ADVICE = expect.stringContaining("stop all masters and upgrade them together");

test.each([
  ["0.3.0", {}, ADVICE],
  ["0.4.0", { start: START }, ADVICE],
  ["0.10.0", { start: START, lineage: { listsReceiver: true } }, ""],
])("the handshake of release %s gets the same response in both directions", (_, fields, expected) => {
  const frame = Frame.bytes({ hello: { protocol: PEER_PROTOCOL, clusterId: 7n, memberId: 2n, toId: 1n, speaks: 1, ...fields } });
  const hello = Frame.from(frame).hello ?? expect.unreachable();
  expect(checkIncomingHello(OPTIONS, hello, { isMember: true, connectedBoot: undefined })).toEqual(expected);
  expect(checkHelloResponse(OPTIONS, hello, memberId(2n)).why).toEqual(expected);
});

test("a handshake names the sender's release", () => {
  expect(Frame.from(encodeHelloFrame({ ...OPTIONS, release: "0.11.0" }, memberId(2n), {})).hello?.release).toBe("0.11.0");
});
