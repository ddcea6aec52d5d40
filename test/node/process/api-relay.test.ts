import { expect, test } from "vitest";
import type { EndpointSlice } from "../../../src/kube/api/index.ts";
import { findRemoteApiServer } from "../../../src/node/process/traffic/api-relay.ts";

const [SELF, A, B] = ["192.0.2.1", "192.0.2.2", "192.0.2.3"];

test.each([
  { name: "the master that it uses", known: [B, A], live: [A, B], expected: B },
  { name: "not the master of its own machine", known: [SELF, A], live: [SELF, A], expected: A },
  { name: "not a master that has left the endpoints", known: [A, B], live: [B], expected: B },
  { name: "none after a recovery on this machine", known: [SELF, A], live: [SELF], expected: undefined },
  { name: "not the placeholder that masters on loopback publish", known: ["127.0.0.1"], live: [A], expected: undefined },
])("a node that stops sends its pods to $name", ({ known, live, expected }) => {
  const slice = { endpoints: live.map((ip) => ({ addresses: [ip] })), ports: [{ port: 6443 }] } as unknown as EndpointSlice;
  const servers = { all: known.map((ip) => `https://${ip}:6443`) };
  expect(findRemoteApiServer(servers, slice, SELF)).toEqual(expected && { address: expected, port: 6443 });
});
