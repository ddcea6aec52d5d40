// Tier change: it is too slow for the quick tier.
import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { type GrpcCall, GrpcServerSession } from "../../../src/lib/wire/grpc/index.ts";
import { END_HEADERS, END_STREAM, frame, HELLO, message, requestHead, settings, TYPE, uint32 } from "./frames.ts";

/** What a session says to a client that says `pieces`: an echo, by calls that come whole where `whole`, and by begun ones otherwise. */
function said(pieces: readonly Uint8Array[], whole: boolean): { readonly out: Buffer; readonly seen: number } {
  const out: Uint8Array[] = [];
  let seen = 0;
  const later: (() => void)[] = [];
  const session: GrpcServerSession = new GrpcServerSession({
    receiveBytesMax: 1_000,
    nowMs: () => 0,
    handlers: {
      begin: (call: GrpcCall) => {
        let request: Uint8Array = Buffer.alloc(0);
        const answer = (): void => call.finish(request);
        return {
          message: (bytes) => {
            request = Buffer.from(bytes);
          },
          ended: () => void (isLate(request) ? later.push(answer) : answer()),
          cancelled: () => {},
          drained: () => {},
        };
      },
      ...(whole
        ? {
            whole: (streamId, head, bytes) => {
              seen++;
              if (head.path === "/t.T/Streamed") return false;
              if (!isLate(bytes)) session.adopt(streamId, head).finish(bytes);
              else {
                const call = session.adopt(streamId, head);
                const request = Buffer.from(bytes);
                later.push(() => call.finish(request));
              }
              return true;
            },
          }
        : {}),
      http: () => {
        throw new Error("no plain HTTP here");
      },
      gunzip: () => "malformed",
      dirty: () => {},
      closed: () => {},
    },
  });
  for (const piece of pieces) {
    session.connection.receive(Buffer.from(piece));
    for (const answer of later.splice(0)) answer();
    const bytes = session.connection.takeOutput();
    if (bytes !== undefined) out.push(Buffer.from(bytes));
  }
  return { out: Buffer.concat(out), seen };
}
const isLate = (bytes: Uint8Array): boolean => bytes[0] === 0x6c;

const head = (id: number, path = "/t.T/Echo"): Buffer => frame(TYPE.headers, END_HEADERS, id, requestHead(path));
const data = (id: number, text: string, flags = END_STREAM): Buffer => frame(TYPE.data, flags, id, message(Buffer.from(text)));

describe("unary calls that come whole are answered like all others", () => {
  const cases: readonly { readonly name: string; readonly say: readonly Buffer[] }[] = [
    { name: "head and data, one call behind the other", say: [head(1), data(1, "a"), head(3), data(3, "b"), head(5), data(5, "c")] },
    { name: "all heads first, as nghttp2 has them", say: [head(1), head(3), head(5), data(1, "a"), data(3, "b"), data(5, "c")] },
    { name: "data in another order than heads", say: [head(1), head(3), head(5), data(5, "c"), data(1, "a"), data(3, "b")] },
    { name: "answers that come later", say: [head(1), head(3), data(1, "late"), data(3, "now")] },
    {
      name: "a call whose data is in pieces between others",
      say: [head(1), head(3), data(1, "a", 0), data(3, "b"), frame(TYPE.data, END_STREAM, 1)],
    },
    {
      name: "a method that is not unary among them",
      say: [head(1), head(3, "/t.T/Streamed"), data(1, "a"), data(3, "b"), head(5), data(5, "c")],
    },
    { name: "a reset between head and data", say: [head(1), head(3), frame(TYPE.rst, 0, 1, uint32(8)), data(3, "b")] },
    {
      name: "no message, two messages, a message longer than allowed",
      say: [head(1), frame(TYPE.data, END_STREAM, 1), head(3), data(3, "x".repeat(1_500))],
    },
    {
      name: "a window too small for the answer",
      say: [settings([4, 3]), head(1), data(1, "abcdef"), frame(TYPE.window, 0, 1, uint32(100))],
    },
    { name: "the table turned off", say: [settings([1, 0]), head(1), data(1, "a"), head(3), data(3, "b")] },
    { name: "data for a stream that never began", say: [head(1), data(1, "a"), data(7, "b")] },
  ];
  for (const c of cases)
    test(`${c.name}, in one chunk and cut anywhere`, async () => {
      // The first call of a connection tells its head; those behind it can be whole.
      const hello = Buffer.concat([HELLO, head(1), data(1, "first")]);
      const say = Buffer.concat(c.say.map(laterBy(2)));
      const expected = said([hello, say], false).out;
      expect(said([hello, say], true).out).toEqual(expected);
      await fc.assert(
        fc.property(fc.array(fc.nat(say.length), { maxLength: 4 }), (cuts) => {
          const at = [0, ...cuts.sort((a, b) => a - b), say.length];
          const pieces = at.slice(1).map((to, i) => say.subarray(at[i], to));
          expect(said([hello, ...pieces], true).out).toEqual(said([hello, ...pieces], false).out);
        }),
        { numRuns: 50 },
      );
    });

  test("they do come whole", () => {
    const say = Buffer.concat([head(3), head(5), data(3, "a"), data(5, "b"), head(7), data(7, "c")]);
    expect(said([Buffer.concat([HELLO, head(1), data(1, "first")]), say], true).seen).toBe(3);
  });
});

/** The same frame on a later stream: ids only grow. */
function laterBy(ids: number): (bytes: Buffer) => Buffer {
  return (bytes) => {
    const id = bytes.readUInt32BE(5);
    if (id === 0) return bytes;
    const moved = Buffer.from(bytes);
    moved.writeUInt32BE(id + ids, 5);
    return moved;
  };
}
