import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { buffer } from "node:stream/consumers";
import { expect, onTestFinished, test } from "vitest";
import { freePorts } from "../../src/cluster/processes/index.ts";
import { acceptRelay } from "../../src/master/process/client-ports/relayed.ts";
import { Recorder } from "../../src/testing/relay/recorder.ts";
import { openRelay } from "../../src/testing/relay/relay.ts";

const host = "127.0.0.1";

async function start(onSocket: (socket: Socket) => void) {
  const [port = 0, target = 0] = await freePorts(2);
  const master = createServer({ allowHalfOpen: true }, (socket) => onSocket(socket.on("error", () => {})));
  const listen = () => once(master.listen(target, host), "listening");
  await listen();
  const recorder = new Recorder();
  const route = {
    side: "store",
    instance: "",
    master: "m1",
    allowedUsers: [],
    listen: { host, port },
    target: { host, port: target },
  } as const;
  const relay = await openRelay({ dataDir: "", routes: [route] }, recorder);
  onTestFinished(() => {
    relay.close();
    master.close();
  });
  return { master, listen, recorder, relay, open: () => connect({ host, port, allowHalfOpen: true }) };
}

test("bytes that it cannot follow pass unchanged, also after the client has closed its side", async () => {
  const { open, recorder } = await start(async (socket) => {
    const pieces: Buffer[] = [];
    socket.on("data", (piece: Buffer) => pieces.push(piece)).on("end", () => socket.end(Buffer.concat(pieces)));
  });
  const sent = Buffer.alloc(8 * 1_024 * 1_024, "no protocol ");
  expect((await buffer(open().end(sent))).equals(sent)).toBe(true);
  expect([...recorder.notSeen]).toEqual(["a connection to the store could not be followed"]);
});

test("a reset stays a reset, and fails the open call", async () => {
  const { open, recorder } = await start((socket) => socket.once("data", () => socket.resetAndDestroy()));
  const client = open().resume();
  client.write("GET /version HTTP/1.1\r\n\r\n");
  expect(await once(client, "error")).toMatchObject([{ code: "ECONNRESET" }]);
  expect(recorder.takeBatch(0).ended).toMatchObject([{ method: "/version", master: "m1", outcome: "failed" }]);
});

test("its port refuses connections for as long as the master's does", async () => {
  const { open, master, listen, relay } = await start((socket) => socket.end("hello"));
  master.close();
  await relay.sync();
  await expect(once(open(), "connect")).rejects.toMatchObject({ code: "ECONNREFUSED" });
  await listen();
  await relay.sync();
  expect(`${await buffer(open().end())}`).toBe("hello");
});

test("a handshake without a response is a waiting call, unless the client has another connection", async () => {
  const sockets: Socket[] = [];
  const { open, recorder } = await start((socket) => void sockets.push(socket.resume()));
  const listWaiting = () => recorder.takeBatch(Date.now() + 60_000).waiting;
  const clients = [open(), open()];
  onTestFinished(() => [...clients, ...sockets].forEach((socket) => void socket.on("error", () => {}).destroy()));
  for (const client of clients) client.write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
  await expect
    .poll(() => [sockets.length, listWaiting()], { timeout: 60_000 })
    .toMatchObject([2, [{ method: "a connection", master: "m1" }]]);
  sockets[0]?.write(Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]));
  await expect.poll(listWaiting, { timeout: 60_000 }).toEqual([]);
});

test("the port of a master that is about to stop refuses connections at once, and stays closed until that master is back", async () => {
  const { open, relay, recorder } = await start((socket) => socket.end("hello"));
  await relay.sync(["m1"]);
  await expect(once(open(), "connect")).rejects.toMatchObject({ code: "ECONNREFUSED" });
  await relay.sync();
  expect([`${await buffer(open().end())}`, recorder.ownResets]).toEqual(["hello", 0]);
});

test("a refusal that it has turned into a reset is counted as its own", async () => {
  const { open, master, recorder } = await start((socket) => socket.end("hello"));
  master.close();
  await expect(buffer(open())).rejects.toMatchObject({ code: "ECONNRESET" });
  expect(recorder.ownResets).toBe(1);
});

test.each([
  ['{"secret":"right","certificateName":"alice"}\nrequest', ["alice", "request"]],
  ['{"secret":"wrong","certificateName":"alice"}\nrequest', []],
  ["{}\nrequest", []],
  ["GET /version HTTP/1.1\r\n\r\n", []],
  ["x".repeat(5_000), []],
])("a master's port behind the relay admits only a connection with the run's secret: case %#", async (bytes, expected) => {
  const admitted: unknown[] = [];
  const acceptor = acceptRelay("right")((socket, _, name) =>
    socket.once("data", (request) => admitted.push(name, `${request}`) && socket.destroy()),
  );
  const { open } = await start((socket) => acceptor.take(socket));
  const client = open()
    .on("error", () => {})
    .resume();
  client.write(bytes);
  await new Promise((resolve) => client.on("end", resolve).on("close", resolve));
  client.destroy();
  expect(admitted).toEqual(expected);
});

test("a cut drops bytes and new connections, and its end resets both sides", async () => {
  const received: string[] = [];
  const sockets: Socket[] = [];
  const { open, relay } = await start((socket) => void sockets.push(socket.on("data", (bytes) => received.push(`${bytes}`))));
  const client = open().resume();
  client.write("before");
  await expect.poll(() => received).toEqual(["before"]);
  const served = sockets.at(-1);
  relay.disturb("", { kind: "cut" });
  const late = open().resume();
  await once(late, "connect");
  await Promise.all([client, late].map((socket) => new Promise((resolve) => socket.write("during", resolve))));
  await relay.sync();
  const errors = Promise.all([client, late].map((socket) => once(socket, "error")));
  relay.disturb("", undefined);
  expect((await errors).flat()).toMatchObject([{ code: "ECONNRESET" }, { code: "ECONNRESET" }]);
  await expect.poll(() => served?.destroyed).toBe(true);
  expect(received).toEqual(["before"]);
});

test("a slow link delays both directions, and keeps the bytes and the end in order", async () => {
  const { open, relay } = await start((socket) => void socket.pipe(socket));
  relay.disturb("", { kind: "slow", delayMs: 100 });
  const sent = Buffer.alloc(3 * 1_024 * 1_024, "0123456");
  const startMs = performance.now();
  expect((await buffer(open().end(sent))).equals(sent)).toBe(true);
  expect(performance.now() - startMs).toBeGreaterThanOrEqual(200);
});
