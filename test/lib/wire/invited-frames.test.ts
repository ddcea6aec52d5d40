// Tier change: it is too slow for the quick tier.
import { describe, expect, test } from "vitest";
import { ERROR, encodeHeaders, HTTP2_LIMITS } from "../../../src/lib/wire/http2/index.ts";
import { id, many, open } from "./floods.ts";
import { ACK, END_HEADERS, END_STREAM, frame, Recorder, request, requestHead, settings, TYPE, uint32 } from "./frames.ts";

// Each client below is correct, and repeats its habit more often than any budget allows, while the clock stands still.

const NOTHING = Buffer.alloc(0);
const OK = encodeHeaders([[":status", "200"]]);
const PING = frame(TYPE.ping, 0, 0, Buffer.alloc(8));
const ROUNDS = HTTP2_LIMITS.IDLE_FRAMES_MAX + 1_000;
const update = (streamId: number, by: number): Buffer => frame(TYPE.window, 0, streamId, uint32(by));
const cancel = (streamId: number): Buffer => frame(TYPE.rst, 0, streamId, uint32(ERROR.cancel));

function serve(peer: Recorder, streamId: number, body: Buffer): void {
  peer.receive(request(streamId, "/a/b", NOTHING));
  peer.connection.sendHeaders(peer.stream(streamId), OK, false);
  peer.connection.sendData(peer.stream(streamId), NOTHING, body, true);
  peer.connection.takeOutput();
}

describe("what the server invited is never a flood", () => {
  const body = Buffer.alloc(16_400);
  const REPLIES: Readonly<Record<string, (streamId: number) => Buffer>> = {
    "a window update for the finished stream": (streamId) => update(streamId, body.length),
    "a window update for each kilobyte": (streamId) => many(16, () => update(streamId, 1_024)),
    "new settings from a bandwidth estimate": () => Buffer.concat([PING, settings([4, 100_000])]),
    "a priority": (streamId) => frame(TYPE.priority, 0, streamId, Buffer.alloc(5)),
    "an empty end of the request": (streamId) => frame(TYPE.data, END_STREAM, streamId),
    "a frame of an extension": () => frame(0x10, 0, 0, uint32(1)),
  };
  test.for(Object.entries(REPLIES))("%s after each response", ([, reply]) => {
    const peer = new Recorder().greeted();
    for (let i = 0; i < ROUNDS && !peer.connection.isClosed; i++) {
      serve(peer, id(i), body);
      peer.receive(update(0, body.length), reply(id(i)));
    }
    expect(peer.goaway()).toBeUndefined();
  });

  test("replies that arrive long after the frames that invited them", () => {
    const peer = new Recorder().greeted();
    for (let i = 0; i < ROUNDS; i++) serve(peer, id(i), Buffer.alloc(1));
    peer.nowMs += 10 * HTTP2_LIMITS.FLOOD_PERIOD_MS;
    expect(peer.receive(many(ROUNDS, (i) => update(id(i), 1))).goaway()).toBeUndefined();
  });

  test("the acknowledgements of its own pings", () => {
    const peer = new Recorder().greeted();
    for (let i = 0; i < ROUNDS; i++) peer.connection.ping(Buffer.alloc(8));
    expect(peer.receive(many(ROUNDS, () => frame(TYPE.ping, ACK, 0, Buffer.alloc(8)))).goaway()).toBeUndefined();
  });

  test("small messages that were on their way when it reset their stream, but no more than the window", () => {
    const peer = new Recorder().greeted().receive(open(0));
    peer.connection.reset(peer.stream(1), ERROR.none);
    const window = many(HTTP2_LIMITS.STREAM_WINDOW_BYTES / 16, () => frame(TYPE.data, 0, 1, Buffer.alloc(16)));
    expect(peer.receive(window).goaway()).toBeUndefined();
    expect(peer.receive(window).goaway()).toBe(ERROR.enhanceYourCalm);
  });

  test("a window update and a ping with each call that is cancelled unanswered", () => {
    const peer = new Recorder().greeted();
    peer.receive(many(ROUNDS, (i) => Buffer.concat([open(i), update(id(i), 5), cancel(id(i)), PING])));
    expect(peer.goaway()).toBeUndefined();
  });

  test("a proxy whose clients cancel nine calls of ten", () => {
    const peer = new Recorder().greeted();
    for (let i = 0; i < 2 * HTTP2_LIMITS.RESETS_MAX && !peer.connection.isClosed; i += 10) {
      serve(peer, id(i), NOTHING);
      peer.receive(many(9, (k) => Buffer.concat([open(i + 1 + k), cancel(id(i + 1 + k))])));
    }
    expect(peer.goaway()).toBeUndefined();
  });
});

describe("a flood still ends", () => {
  test("on a connection that was served for long", () => {
    const peer = new Recorder().greeted();
    for (let i = 0; i < HTTP2_LIMITS.INVITED_FRAMES_MAX / 4; i++) serve(peer, id(i), NOTHING);
    peer.receive(many(HTTP2_LIMITS.INVITED_FRAMES_MAX + HTTP2_LIMITS.IDLE_FRAMES_MAX + 1, () => PING));
    expect(peer.goaway()).toBe(ERROR.enhanceYourCalm);
  });

  test("if it mixes kinds that each stay below their limit", () => {
    const peer = new Recorder().greeted().receive(many(0.6 * HTTP2_LIMITS.IDLE_FRAMES_MAX, () => PING));
    peer.receive(many(0.6 * HTTP2_LIMITS.RESETS_MAX, (i) => Buffer.concat([open(i), cancel(id(i))])));
    expect(peer.goaway()).toBe(ERROR.enhanceYourCalm);
  });

  test("if all its streams are refused", () => {
    const peer = new Recorder().greeted().receive(open(0));
    peer.connection.drain();
    peer.output();
    expect(peer.receive(many(HTTP2_LIMITS.RESETS_MAX + 1, (i) => open(i + 1))).goaway()).toBe(ERROR.enhanceYourCalm);
  });
});

describe("large headers", () => {
  function headers(streamId: number, bytes: number): Buffer {
    const block = requestHead("/a/b", [["token", "x".repeat(bytes)]]);
    const count = Math.ceil(block.length / 16_384);
    return many(count, (i) =>
      frame(
        i === 0 ? TYPE.headers : TYPE.continuation,
        i === count - 1 ? END_HEADERS : 0,
        streamId,
        block.subarray(i * 16_384, (i + 1) * 16_384),
      ),
    );
  }

  test("45 KB are served, and a call with 1 MB fails alone", () => {
    const peer = new Recorder().greeted().receive(headers(1, 45_000), headers(3, 1_000_000), open(2));
    expect(peer.rst()).toEqual([[3, ERROR.enhanceYourCalm]]);
    expect([...peer.streams.keys()]).toEqual([1, 5]);
  });

  test("an unfinished block counts as the connection's memory", () => {
    const peer = new Recorder().greeted().receive(headers(1, 1_000_000).subarray(0, -1));
    expect(peer.connection.keptBytes).toBeGreaterThan(900_000);
  });
});
