import { once } from "node:events";
import http2, { type ClientHttp2Session } from "node:http2";
import type { Socket } from "node:net";
import { Duplex } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { BACKEND_SESSIONS_MAX, BACKEND_SETTINGS_ACK_MS } from "../../../src/networking/ingress/front/limits.ts";
import { sendOver2 } from "../../../src/networking/ingress/front/send-over2.ts";
import { Sessions } from "../../../src/networking/ingress/front/sessions.ts";
import { until } from "../../kit/until.ts";
import { ManualClock } from "../../kube/client/manual-clock.ts";

const BACKEND = { address: "127.0.0.1", port: 1, isSecure: false, isHttp2: true };
const REQUEST = { method: "GET", authority: "backend", path: "/", headers: {}, hasBody: false };

/** A socket whose peer is an HTTP/2 server that reads nothing until `resume`. Until then, no write completes. */
function pausedSocket() {
  let peer: Duplex | undefined;
  let held = (): void => {};
  const write = (chunk: Buffer, _: string, done: () => void): void => {
    held = () => {
      peer?.push(chunk);
      done();
    };
    if (peer !== undefined) held();
  };
  const socket = new Duplex({ read: () => {}, write }).on("close", () => peer?.destroy());
  const resume = (): void => {
    const reply = (chunk: Buffer, _: string, done: () => void): void => {
      socket.push(chunk);
      done();
    };
    peer = new Duplex({ read: () => {}, write: reply });
    http2.createServer().emit("connection", peer);
    held();
  };
  return { socket, resume };
}

function pausedBackend() {
  const clock = new ManualClock();
  const sockets: ReturnType<typeof pausedSocket>[] = [];
  const pool = new Sessions(clock, async () => sockets[sockets.push(pausedSocket()) - 1]?.socket as Socket);
  onTestFinished(() => pool.close());
  const send = async () => {
    let connection!: ClientHttp2Session;
    const failed = vi.fn();
    const sent = await pool.use(BACKEND, (session) => {
      connection = session;
      return sendOver2(session, BACKEND, REQUEST, { answered: () => {}, failed });
    });
    // The request is written on the next turn of the event loop.
    await new Promise(setImmediate);
    return { abort: sent.abort, connection, failed };
  };
  /** Fills the pool, and returns two requests that share its first connection. */
  const sendPair = async () => {
    const first = await send();
    for (let i = 1; i < BACKEND_SESSIONS_MAX; i++) await send();
    const second = await send();
    expect(second.connection).toBe(first.connection);
    return [first, second] as const;
  };
  return { clock, sockets, send, sendPair };
}

test("requests that are abandoned at a paused backend leave no socket open", async () => {
  const { clock, sockets, send } = pausedBackend();
  for (let i = 0; i < 2 * BACKEND_SESSIONS_MAX; i++) {
    (await send()).abort();
    await clock.advance(BACKEND_SETTINGS_ACK_MS);
  }
  expect(sockets.map(({ socket }) => socket.destroyed)).toEqual(Array(2 * BACKEND_SESSIONS_MAX).fill(true));
});

test("after a cancel, the other streams of a connection keep waiting for a paused backend", async () => {
  const { clock, sockets, sendPair } = pausedBackend();
  const [cancelled, other] = await sendPair();
  cancelled.abort();
  await clock.advance(100 * BACKEND_SETTINGS_ACK_MS);
  expect([sockets[0]?.socket.destroyed, other.failed.mock.calls]).toEqual([false, []]);
});

test("a late acknowledgement keeps the other streams, and the connection closes after the last of them", async () => {
  const { clock, sockets, sendPair } = pausedBackend();
  const [cancelled, other] = await sendPair();
  // A second abort must not count as the end of another stream.
  cancelled.abort();
  cancelled.abort();
  await clock.advance(BACKEND_SETTINGS_ACK_MS);
  sockets[0]?.resume();
  await until("the backend has acknowledged all settings", () => !other.connection.pendingSettingsAck);
  expect([other.connection.destroyed, other.failed.mock.calls]).toEqual([false, []]);
  other.abort();
  await once(other.connection, "close");
});
