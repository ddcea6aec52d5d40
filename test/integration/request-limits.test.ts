// No field value in a request may crash a member. A log entry that did so would crash every member again at each start.
import { afterAll, beforeAll, expect, test } from "vitest";
import { type Bytes, leaseId, memberId, utf8 } from "../../src/lib/base/index.ts";
import * as election from "../../src/lib/wire/gen/etcd-election.ts";
import * as lock from "../../src/lib/wire/gen/etcd-lock.ts";
import * as rpc from "../../src/lib/wire/gen/etcd-rpc.ts";
import { JSON_MESSAGES } from "../../src/lib/wire/gen/json.ts";
import { Reader, Writer } from "../../src/lib/wire/index.ts";
import { rangeRequest, TXN_DEPTH_MAX } from "../../src/store/etcd/api/index.ts";
import { GRANTS_BYTES_MAX, NAME_BYTES_MAX, STORED_NAME_BYTES_MAX } from "../../src/store/etcd/auth/limits.ts";
import { readLoggedTxn } from "../../src/store/etcd/codec/index.ts";
import { REQUEST_BYTES_MAX } from "../../src/store/etcd/member/limits.ts";
import { Connection } from "../../src/store/etcd/rpc/client/connection.ts";
import { RemoteEtcd } from "../../src/store/etcd/rpc/client/index.ts";
import { GRPC_OVERHEAD_BYTES } from "../../src/store/etcd/rpc/index.ts";
import { validateTxn } from "../../src/store/mvcc/index.ts";
import { addMember, TestCluster } from "../kit/masters.ts";
import { freePorts } from "../kit/ports.ts";
import { until } from "../kit/until.ts";
import { violation } from "../kit/violation.ts";

let cluster: TestCluster;
let api: RemoteEtcd;
let calls: Connection;
beforeAll(async () => {
  // Without a limit on operations, only the limit on depth stops nested transactions.
  cluster = await TestCluster.start(3, { txnOpsMax: 1_000_000, bcryptCost: 4 });
  const endpoints = cluster.masters.slice(0, 1).map((m) => m.endpoint);
  api = new RemoteEtcd({ endpoints });
  calls = new Connection({ endpoints, nowMs: () => performance.now() });
  await api.leaseGrant({}, { id: leaseId(1n), ttl: 3_600 });
  await api.auth.userAdd({}, { name: "ann", password: "ann", noPassword: false });
  await api.auth.roleAdd({}, "ann");
});
afterAll(async () => {
  api?.close();
  calls?.close();
  await cluster?.stop();
});

function expectAlive(after: string): void {
  const ended = cluster.masters.filter((m) => m.process?.exitCode !== null || m.process.signalCode !== null);
  expect(ended.map((m) => `${m.name} ended after ${after}: ${cluster.log(m).slice(-1_000)}`)).toEqual([]);
}

/** Asks each member once it has applied all writes so far. */
async function askAll<T>(ask: (member: RemoteEtcd, revision: number) => Promise<T>): Promise<readonly T[]> {
  const { revision } = await until(
    "a write is accepted",
    async () => (await calls.unary(rpc.KVService.put, {}, { key: utf8("last") })).header,
  );
  const states = cluster.masters.map(async ({ endpoint }) => {
    const member = new RemoteEtcd({ endpoints: [endpoint] });
    try {
      await until("it has applied the write", () => member.range({}, rangeRequest({ key: utf8("last"), revision, serializable: true })));
      return await ask(member, revision);
    } finally {
      member.close();
    }
  });
  return Promise.all(states);
}
async function expectSameUsers(): Promise<void> {
  const revisions = await askAll(async (member) => (await member.auth.status({})).authRevision);
  expect(revisions).toEqual(revisions.map(() => revisions[0]));
}
/** A hash covers the whole history and reads all of it, so it is taken after all requests and not after each. */
async function expectSameData(): Promise<void> {
  const hashes = await askAll(async (member, revision) => (await until("it has a hash", () => member.hashKv({}, revision))).hash);
  expect(hashes, violation("members' hashes differ")).toEqual(hashes.map(() => hashes[0]));
  await expectSameUsers();
}

const SIZES = [
  ...[NAME_BYTES_MAX, STORED_NAME_BYTES_MAX, REQUEST_BYTES_MAX].flatMap((size) => [size, size + 1]),
  REQUEST_BYTES_MAX - 200,
  REQUEST_BYTES_MAX + GRPC_OVERHEAD_BYTES + 1,
];
const INTEGERS = [0n, -1n, 2n ** 32n, 9_000_000_000n, 9_000_000_001n, 2n ** 53n - 1n, 2n ** 53n, 2n ** 63n - 1n, -(2n ** 63n)];
/** The codecs take numbers for most 64-bit fields, and pass a pair of halves on to protobufjs. */
const asLong = (value: bigint) => ({ low: Number(BigInt.asIntN(32, value)), high: Number(BigInt.asIntN(32, value >> 32n)) });

type Message = Record<string, unknown>;
/** A value for a field, and the path to it. */
type Case = readonly [string, unknown];
let serial = 0;
/** A request that the store would carry out. Keys differ, so that no lock waits for another. */
function ordinary(type: string): Message {
  const message: Message = {};
  for (const [, name, kind, isRepeated, oneof] of JSON_MESSAGES[type] ?? []) {
    if (isRepeated || oneof !== "" || name === "rangeEnd") continue;
    if (kind === "bytes") message[name] = utf8(`key-${serial++}`);
    else if (kind === "string") message[name] = "ann";
    else if (name === "lease") message[name] = 1n;
    else if (kind.startsWith("message:")) message[name] = ordinary(kind.slice("message:".length));
  }
  return message;
}

function* extremesOf(kind: string, within: readonly string[]): Generator<Case> {
  if (kind === "bytes") for (const size of SIZES) yield [` of ${size} bytes`, Buffer.alloc(size, serial++ % 256)];
  else if (kind === "string") for (const size of SIZES) yield [` of ${size} bytes`, String(serial++).padEnd(size, "n")];
  else if (kind === "id" || kind === "id:unsigned") for (const value of INTEGERS) yield [` = ${value}`, value];
  else if (kind === "wide") for (const value of INTEGERS) yield [` = ${value}`, asLong(value)];
  else if (kind === "number" || kind.startsWith("enum:")) for (const value of [-1, 2 ** 31 - 1]) yield [` = ${value}`, value];
  else if (kind.startsWith("message:")) yield* requestsOf(kind.slice("message:".length), within);
  else expect(kind).toBe("bool");
}
/** Ordinary requests with one extreme field each. */
function* requestsOf(type: string, within: readonly string[] = []): Generator<Case> {
  if (within.includes(type)) return;
  for (const [, name, kind, isRepeated] of JSON_MESSAGES[type] ?? [])
    for (const [path, value] of extremesOf(kind, [...within, type]))
      yield [`.${name}${path}`, { ...ordinary(type), [name]: isRepeated ? [value] : value }];
}

interface Method {
  readonly path: string;
  readonly request: { bytes(message: unknown): Bytes };
  readonly response: { decode(r: Reader): unknown };
  readonly requestStream: boolean;
  readonly responseStream: boolean;
}
const EXPORTS = Object.entries<unknown>({ ...rpc, ...lock, ...election });
const METHODS = EXPORTS.filter(([name]) => name.endsWith("Service")).flatMap(([, service]) =>
  Object.values(service as Record<string, Method>),
);
const typeOf = (method: Method): string => EXPORTS.find(([, codec]) => codec === method.request)?.[0] ?? "";

/** Some requests get no answer by design: the cancellation of an unknown watcher, an election without a leader. */
const STREAM_PATIENCE_MS = 200;
async function send(method: Method, request: unknown): Promise<void> {
  if (!method.responseStream)
    return void (await calls.unary(method, { deadlineMonotonicMs: performance.now() + 20_000 }, request).catch(() => {}));
  let end = (): void => {};
  const ended = new Promise<void>((resolve) => {
    end = resolve;
  });
  const timer = setTimeout(end, STREAM_PATIENCE_MS);
  const stream = calls.duplex(method, {}, { message: end, closed: end });
  stream.send(request);
  if (!method.requestStream) stream.end();
  await ended;
  clearTimeout(timer);
  stream.cancel();
}

test.each(METHODS.map((method) => [method.path, method] as const))("each field of %s at and beyond its largest size", async (_, method) => {
  expect(JSON_MESSAGES).toHaveProperty(typeOf(method));
  for (const [path, request] of requestsOf(typeOf(method))) {
    await send(method, request);
    expectAlive(`${typeOf(method)}${path}`);
  }
  await expectSameUsers();
});

test("names and grants are accepted up to their limit, and the error names it", async () => {
  const name = "€".repeat(Math.floor(NAME_BYTES_MAX / 3));
  await api.auth.roleAdd({}, name);
  await expect(api.auth.roleAdd({}, `${name}€`)).rejects.toMatchObject({ code: "requestTooLarge" });
  const tooLong = calls.unary(rpc.AuthService.userAdd, {}, { name: `${name}€`, password: "p" });
  await expect(tooLong).rejects.toMatchObject({ cause: { details: expect.stringContaining(`must not exceed ${NAME_BYTES_MAX} bytes`) } });
  const grants = Array.from({ length: 8 }, (_, i) => {
    const permission = { type: "read", key: Buffer.alloc(GRANTS_BYTES_MAX / 4 - 100, i), rangeEnd: utf8("") } as const;
    return api.auth.roleGrantPermission({}, { role: name, permission });
  });
  expect((await Promise.allSettled(grants)).filter(({ status }) => status === "fulfilled").length).toBeLessThanOrEqual(4);
});

test("peer URLs of the largest size and number are dialled, and larger ones refused", async () => {
  const [port] = await freePorts(1);
  const padded = (size: number): string => `http://127.0.0.1:${String(port).padStart(size - "http://127.0.0.1:".length, "0")}`;
  const many = (count: number): string[] => Array.from({ length: count }, (_, i) => padded(512 - i));
  await addMember(api, { peerUrls: [padded(512)], isLearner: true });
  const { id } = (await api.memberList({}, { linearizable: true })).members.find((m) => m.isLearner) ?? { id: memberId(0n) };
  for (const peerUrls of [many(64), [`unix://${"s".repeat(503)}:1`]]) await api.memberUpdate({}, { id, peerUrls });
  for (const peerUrls of [many(65), [padded(513)]]) {
    await expect(api.memberUpdate({}, { id, peerUrls })).rejects.toMatchObject({ code: "memberBadUrls" });
    await expect(api.memberAdd({}, { peerUrls, isLearner: true })).rejects.toMatchObject({ code: "memberBadUrls" });
  }
  expectAlive("long peer URLs");
});

test("alarms of members with extreme ids are raised and cleared", async () => {
  for (const action of ["activate", "deactivate"] as const)
    for (const id of INTEGERS) await api.alarm({}, { action, memberId: memberId(id), alarm: "nospace" });
  expectAlive("alarms");
});

/** A put within `depth` transactions. Built from the inside, because the codec recurses. */
function nestedTxn(depth: number): Bytes {
  const parts = [rpc.TxnRequest.bytes({ success: [{ requestPut: { key: utf8("deep"), value: utf8(String(depth)) } }] })];
  let size = parts[0]?.length ?? 0;
  for (let level = 1; level < depth; level++) {
    for (const tag of [34, 18]) {
      const head = Writer.create().uint32(tag).uint32(size).finish();
      parts.push(head);
      size += head.length;
    }
  }
  return Buffer.concat(parts.reverse());
}

test("transactions nest up to their limit; deeper ones are refused at the port and in the log", async () => {
  const raw = { ...rpc.KVService.txn, request: { bytes: (bytes: Bytes) => bytes } };
  expect((await calls.unary(raw, {}, nestedTxn(TXN_DEPTH_MAX))).succeeded).toBe(true);
  for (const depth of [TXN_DEPTH_MAX + 1, 3_000, 100_000]) {
    await expect(calls.unary(raw, {}, nestedTxn(depth))).rejects.toMatchObject({ code: "tooManyOps" });
    expect(validateTxn(readLoggedTxn(Reader.create(nestedTxn(depth))), { txnOpsMax: Number.POSITIVE_INFINITY })).toBeDefined();
  }
  expectAlive("nested transactions");
});

test("all members start again after that, and have the same data", async () => {
  await expectSameData();
  for (const master of cluster.masters) await cluster.kill(master);
  await cluster.mend();
  await expectSameData();
  expectAlive("the restart");
});
