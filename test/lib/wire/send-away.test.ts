import { afterEach, expect, onTestFinished, test, vi } from "vitest";
import { ERROR, encodeHeaders } from "../../../src/lib/wire/http2/index.ts";
import { GOAWAY_ACK_TIMEOUT_MS } from "../../../src/lib/wire/socket/limits.ts";
import { Field } from "./field.ts";
import { ACK, type Frame, frame, HELLO, Recorder, request, TYPE, uint32 } from "./frames.ts";
import { realUntil } from "./raw.ts";

const ANY_STREAM = 2 ** 31 - 1;
const call = (streamId: number): Buffer => request(streamId, "/t.T/Echo", Buffer.from("x"));
const lastStreamIds = (frames: readonly Frame[]): number[] =>
  frames.filter(({ type }) => type === TYPE.goaway).map(({ payload }) => payload.readUInt32BE(0));
const acknowledge = (frames: readonly Frame[]): Buffer => frame(TYPE.ping, ACK, 0, frames.find(({ type }) => type === TYPE.ping)?.payload);

afterEach(() => void vi.useRealTimers());

test("a call between the two GOAWAYs is served, a later one is refused, and the connection ends with its last stream", () => {
  const peer = new Recorder().greeted();
  peer.connection.sendAway();
  peer.connection.sendAway();
  const first = peer.output();
  expect(first.map(({ type }) => type)).toEqual([TYPE.goaway, TYPE.ping]);
  expect(lastStreamIds(first)).toEqual([ANY_STREAM]);
  // The acknowledgement of a keep-alive PING says nothing about the GOAWAY.
  expect(peer.receive(frame(TYPE.ping, ACK, 0, Buffer.alloc(8)), call(1)).output()).toEqual([]);
  expect(lastStreamIds(peer.receive(acknowledge(first)).output())).toEqual([1]);
  expect(peer.receive(call(3)).rst()).toEqual([[3, ERROR.refusedStream]]);
  expect(peer.connection.isClosed).toBe(false);
  peer.connection.sendHeaders(peer.stream(1), encodeHeaders([[":status", "200"]]), true);
  expect(peer.connection.isClosed).toBe(true);
});

test("an idle connection ends also if the client replies with a GOAWAY of its own", () => {
  const peer = new Recorder().greeted();
  peer.connection.sendAway();
  peer.receive(frame(TYPE.goaway, 0, 0, uint32(0, 0)), acknowledge(peer.output()));
  expect(peer.connection.isClosed).toBe(true);
});

test("a GOAWAY for an error does not name a stream that was refused", () => {
  const peer = new Recorder().greeted().receive(call(1));
  peer.connection.drain();
  peer.receive(call(3), frame(TYPE.ping, 0, 1, Buffer.alloc(8)));
  expect(lastStreamIds(peer.output())).toEqual([1, 1]);
});

test("a client that never acknowledges gets the second GOAWAY after a time limit", async () => {
  const field = await Field.open();
  onTestFinished(() => field.port.close());
  const raw = (await field.raw()).say(HELLO);
  onTestFinished(() => raw.end());
  await realUntil(() => raw.has(TYPE.settings));
  vi.useFakeTimers({ toFake: ["setTimeout", "clearTimeout"] });
  field.port.sendAway();
  await realUntil(() => raw.has(TYPE.goaway));
  raw.say(call(1));
  await realUntil(() => raw.has(TYPE.data, 1));
  vi.advanceTimersByTime(GOAWAY_ACK_TIMEOUT_MS);
  await realUntil(() => raw.isOver);
  expect(lastStreamIds(raw.frames)).toEqual([ANY_STREAM, 1]);
});
