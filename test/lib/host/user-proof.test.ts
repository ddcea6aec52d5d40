import { once } from "node:events";
import { chmodSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { connect, createServer, type Socket } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterEach, beforeEach, describe, expect, test, vi } from "vitest";
import { type Link, type LinkHandlers, type Net, SILENT } from "../../../src/lib/host/index.ts";
import { type AdmitSocket, callPeerPort, createLocalUserFilter, grpcNet, wireNet } from "../../../src/lib/host/node/index.ts";
import { ADMISSION_MS_MAX } from "../../../src/lib/host/node/limits.ts";
import { readOrCreateUserKey } from "../../../src/lib/host/node/user-key.ts";
import { connectWithProof } from "../../../src/lib/host/node/user-proof.ts";
import { PREFACE } from "../../../src/lib/wire/http2/constants.ts";
import { missingLinux } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { freePorts } from "../../kit/ports.ts";
import { until } from "../../kit/until.ts";

const limits = { linkQueueBytesMax: 1024, frameBytesMax: 1024 };
const host = "127.0.0.1";
const EMPTY_SETTINGS = Buffer.from([0, 0, 0, 4, 0, 0, 0, 0, 0]);
const GREETING = Buffer.concat([Buffer.from(PREFACE), EMPTY_SETTINGS]);
const refuse: AdmitSocket = async () => "another user";

describe.skipIf(lacks(missingLinux()))("the proof of a member's user", () => {
  let [port, otherPort, cache] = [0, 0, ""];
  const servers: { close(): unknown }[] = [];
  beforeEach(async () => {
    [port = 0, otherPort = 0] = await freePorts(2);
    cache = mkdtempSync(join(tmpdir(), "trimast-proof-"));
    vi.stubEnv("XDG_CACHE_HOME", cache);
  });
  afterEach(async () => {
    vi.useRealTimers();
    vi.unstubAllEnvs();
    for (const server of servers.splice(0)) await server.close();
    rmSync(cache, { recursive: true });
  });

  async function listen(net: Net): Promise<void> {
    servers.push(await net.listen(`http://${host}:${port}`, (link) => ({ onFrame: (bytes) => void link.send(bytes), onClose() {} })));
  }
  const isServed = (net = wireNet({ limits }), at = port, more: Partial<LinkHandlers> = {}): Promise<boolean> =>
    new Promise((resolve) => {
      const link: Link = net.dial(`http://${host}:${at}`, {
        ...more,
        onOpen: () => void link.send(Buffer.from("hello")),
        onFrame: () => {
          resolve(true);
          link.close();
        },
        onClose: () => resolve(false),
      });
    });

  test("admits links and single requests without a lookup", async () => {
    await listen(wireNet({ limits, admit: () => new Promise(() => {}), calls: async (_, request) => request }));
    expect(await isServed()).toBe(true);
    const question = { path: "/a/b", request: Buffer.from("x"), timeoutMs: 60_000, answerBytesMax: 10 };
    expect(await callPeerPort(`http://${host}:${port}`, question)).toEqual(question.request);
  });

  test("of the listener admits it without a lookup", async () => {
    await listen(wireNet({ limits, admit: refuse, calls: async (_, request) => request }));
    expect(await isServed(wireNet({ limits, admit: refuse }))).toBe(true);
    const question = { path: "/a/b", request: Buffer.from("x"), timeoutMs: 60_000, answerBytesMax: 10, admit: refuse };
    expect(await callPeerPort(`http://${host}:${port}`, question)).toEqual(question.request);
  });

  test("is replaced by a lookup if the listener gives none, and a refused listener gets no frame and is not believed", async () => {
    const frames: unknown[] = [];
    const net = wireNet({
      limits,
      calls: async (_, request) => {
        frames.push(request);
        return request;
      },
    });
    servers.push(
      await net.listen(`http://${host}:${port}`, (link) => ({ onFrame: (bytes) => frames.push(link.send(bytes)), onClose() {} })),
    );
    expect([await isServed(wireNet({ limits, admit: refuse })), frames]).toEqual([false, []]);
    const question = { path: "/a/b", request: Buffer.from("x"), timeoutMs: 60_000, answerBytesMax: 10, admit: refuse };
    expect(await callPeerPort(`http://${host}:${port}`, question)).toEqual({ why: expect.stringContaining("not trusted: another user") });
    expect(frames).toEqual([]);
    expect(await callPeerPort(`http://${host}:${port}`, { ...question, admit: async () => undefined })).toEqual(question.request);
    expect(await isServed(wireNet({ limits, admit: createLocalUserFilter([], SILENT) }))).toBe(true);
  });

  test("of the listener does not count through a relay", async () => {
    await listen(wireNet({ limits, admit: async () => undefined }));
    const relay = createServer((from) =>
      from
        .on("error", () => {})
        .pipe(connect(port, host).on("error", () => from.destroy()))
        .pipe(from),
    );
    servers.push(relay);
    await once(relay.listen(otherPort, host), "listening");
    expect(await isServed(undefined, otherPort)).toBe(true);
    expect(await isServed(wireNet({ limits, admit: refuse }), otherPort)).toBe(false);
  });

  test("is not needed for single requests to the port of grpc-js", async () => {
    await listen(await grpcNet(limits, undefined, { paths: ["/a/b"], answer: async (_, request) => request }));
    const question = { path: "/a/b", request: Buffer.from("x"), timeoutMs: 60_000, answerBytesMax: 10 };
    expect(await callPeerPort(`http://${host}:${port}`, question)).toEqual(question.request);
  });

  test("does not count through a relay", async () => {
    await listen(wireNet({ limits, admit: refuse }));
    const relay = createServer((from) => from.pipe(connect(port, host).on("error", () => from.destroy())).pipe(from));
    servers.push(relay);
    await once(relay.listen(otherPort, host), "listening");
    expect(await isServed(undefined, otherPort)).toBe(false);
  });

  test("does not count if it was sent to the port's earlier owner, even from the same source port", async () => {
    // An ephemeral source port may be shared with other processes' connections, and then cannot be bound again.
    const addresses = { port, host, localPort: otherPort, localAddress: host };
    const isAnswered = async (socket: Socket, bytes: Buffer): Promise<boolean> => {
      socket.on("data", () => socket.resetAndDestroy()).on("error", (error) => expect(error).toMatchObject({ code: "ECONNRESET" }));
      socket.write(bytes);
      await new Promise((resolve) => socket.once("close", resolve));
      return socket.bytesRead > 0;
    };
    const earlier = createServer();
    await once(earlier.listen(port, host), "listening");
    const dialled = isAnswered(connectWithProof(addresses), GREETING);
    const [socket] = (await once(earlier, "connection")) as [Socket];
    const [first] = (await once(socket, "data")) as [Buffer];
    socket.resetAndDestroy();
    await Promise.all([dialled, once(earlier.close(), "close")]);
    await listen(wireNet({ limits, admit: refuse }));
    expect(await isAnswered(connectWithProof(addresses), GREETING)).toBe(true);
    expect(await isAnswered(connect(addresses), first)).toBe(false);
  });

  test("without one, a dial outlasts a slow lookup", async () => {
    writeFileSync(join(cache, "trimast"), "no folder");
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    let finish: ((refusal: undefined) => void) | undefined;
    await listen(wireNet({ limits, admit: () => new Promise((resolve) => (finish = resolve)) }));
    const onQueued = vi.fn();
    const served = isServed(undefined, port, { onQueued });
    await until("the lookup runs", () => finish !== undefined);
    vi.advanceTimersByTime(ADMISSION_MS_MAX);
    finish?.(undefined);
    expect(await served).toBe(true);
    expect(onQueued).toHaveBeenCalledWith(ADMISSION_MS_MAX);
  });

  test.each([undefined, "another user"])("grpc-js follows the lookup: %s", async (refusal) => {
    const net = await grpcNet(limits, async () => refusal);
    await listen(net);
    expect(await isServed(net)).toBe(refusal === undefined);
    if (refusal === undefined) expect(await isServed()).toBe(true);
  });

  test("a key that others could read, or that is of another boot, is replaced", () => {
    const [first, path] = [readOrCreateUserKey(), join(cache, "trimast/peer.key")];
    expect(readOrCreateUserKey()).toEqual(first);
    chmodSync(path, 0o644);
    expect(readOrCreateUserKey()).not.toEqual(first);
    const older = Buffer.alloc(first?.length ?? 0);
    writeFileSync(path, older);
    expect(readOrCreateUserKey()).not.toEqual(older);
  });
});
