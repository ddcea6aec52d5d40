import { MessageChannel } from "node:worker_threads";
import { expect, test } from "vitest";
import { utf8 } from "../../src/lib/base/index.ts";
import {
  asUnsent,
  type EtcdApi,
  EtcdError,
  GRPC,
  outcomeOf,
  putRequest,
  RemoteError,
  rangeRequest,
} from "../../src/store/etcd/api/index.ts";
import { etcdMethods, statusOf } from "../../src/store/etcd/rpc/index.ts";
import { EtcdStub, errorOf } from "../../src/store/etcd/rpc/stub/index.ts";
import { serveThread, ThreadCalls } from "../../src/store/etcd/thread/index.ts";
import { violation } from "../kit/violation.ts";
import { cluster } from "./three-members.ts";

const put = (key: string) => putRequest({ key: utf8(key), value: utf8("x") });

test("without a quorum, a write that the leader took is unknown, and a later one is not stored", async () => {
  const { world, leader, follower, other, outcome, cutOff } = await cluster();
  const failure = (key: string) => outcome(leader.api.put({}, put(key)).catch((error) => ({ is: outcomeOf(error) })));
  for (const node of [follower, other]) cutOff(node);
  expect([await failure("taken"), await failure("later")]).toEqual([{ is: "unknown" }, { is: "notStored" }]);
  for (const from of world.nodes) for (const to of world.nodes) world.net.setHole(from.name, to.name, false);
  await outcome(leader.api.put({}, put("after")));
  const { count } = await outcome(leader.api.range({}, rangeRequest({ key: utf8("later") })));
  expect(count, violation("a write that was reported as not stored is stored")).toBe(0);
});

test.each(["leader", "follower"] as const)(
  "a %s that is cut off gives the status for a retry only to a write that it never sent",
  async (role) => {
    const { outcome, cutOff, [role]: node } = await cluster();
    const failure = (key: string) => outcome(node.api.put({}, put(key)).catch(statusOf));
    cutOff(node);
    expect(await failure("sent"), violation("etcd's client could store a write twice")).toMatchObject({ code: GRPC.unavailable });
    expect(await failure("later")).toMatchObject({ code: GRPC.deadlineExceeded });
  },
);

test.each([
  [GRPC.deadlineExceeded, "etcdserver: request timed out", "notStored"],
  [GRPC.deadlineExceeded, "context deadline exceeded", "unknown"],
  [GRPC.deadlineExceeded, "Deadline exceeded", "unknown"],
  [GRPC.unavailable, "etcdserver: request timed out", "unknown"],
])("a client takes status %i with %j for %s, and a proxy passes it on", (code, message, expected) => {
  expect(outcomeOf(errorOf(code, message))).toBe(expected);
  expect(statusOf(errorOf(code, message))).toMatchObject({ code, message });
});

test.each([
  [asUnsent(new EtcdError("timeoutLeaderFail")), "notStored"],
  [new EtcdError("timeoutLeaderFail"), "unknown"],
  [new EtcdError("timeout"), "unknown"],
  [new EtcdError("stopped"), "unknown"],
  [new EtcdError("noSpace"), "unknown"],
  [new EtcdError("noLeader"), "notStored"],
  [new EtcdError("tooManyRequests"), "notStored"],
  [new EtcdError("requestTooLarge"), "notStored"],
  [new EtcdError("permissionDenied"), "notStored"],
  [new RemoteError(GRPC.unavailable, "Connection dropped"), "unknown"],
  [new Error("a bug"), "unknown"],
])("%s is %s, also for the API's thread", async (error, expected) => {
  const { port1, port2 } = new MessageChannel();
  const methods = etcdMethods({ put: () => Promise.reject(error) } as unknown as EtcdApi);
  const server = serveThread({ port: port1, methods, nowMs: () => 0, statusOf });
  const api = new EtcdStub(new ThreadCalls({ port: port2, paths: methods.map(({ path }) => path), nowMs: () => 0 }));
  const passedOn = await api.put({}, put("a")).catch(outcomeOf);
  api.close();
  server.close();
  expect([outcomeOf(error), passedOn]).toEqual([expected, expected]);
});
