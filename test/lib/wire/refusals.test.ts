import { expect, test } from "vitest";
import { decodeMessage, GrpcServerSession } from "../../../src/lib/wire/grpc/index.ts";
import { UNHEARD } from "../../../src/lib/wire/http/index.ts";
import { encodeHeaders, type HeaderList, HpackDecoder } from "../../../src/lib/wire/http2/index.ts";
import { END_HEADERS, END_STREAM, frame, framesOf, HELLO, message, TYPE } from "./frames.ts";

interface Request {
  /** These replace the headers of a correct call. */
  readonly set?: Readonly<Record<string, string | undefined>>;
  readonly add?: HeaderList;
  readonly flag?: number;
}

const CORRECT = {
  ":method": "POST",
  ":scheme": "http",
  ":path": "/a/b",
  ":authority": "x",
  "content-type": "application/grpc",
  te: "trailers",
};
const SERVED = "served";
const RESET = "reset 1";
const timeout = (value: string): Request => ({ set: { "grpc-timeout": value } });

/** Each outcome is that of `operateHeaders` or `checkRecvPayload` in grpc-go: the HTTP status, the gRPC code and the message. */
const DECISIONS: readonly (readonly [Request, string])[] = [
  [{}, SERVED],
  [{ set: { te: undefined, ":authority": undefined } }, SERVED],
  [{ add: [["host", "a"]] }, SERVED],
  [
    { set: { host: "a" }, add: [["host", "b"]] },
    "400 13 num values of :authority: 1, num values of host: 2, both must only have 1 value as per HTTP/2 spec",
  ],
  [
    {
      set: { "content-type": undefined, te: undefined },
      add: [
        [":authority", "y"],
        ["content-type", "application/grpc"],
      ],
    },
    RESET,
  ],
  [{ set: { connection: "close" } }, RESET],
  [{ set: { "content-type": "application/grpc+proto" } }, SERVED],
  [{ set: { "content-type": "application/grpc;charset=utf-8" } }, SERVED],
  [{ set: { "content-type": "application/grpc-web" } }, '415 3 invalid gRPC request content-type "application/grpc-web"'],
  [timeout("99999999H"), SERVED],
  [timeout("S"), '400 13 malformed grpc-timeout: transport: timeout string is too short: "S"'],
  [timeout("123456789S"), '400 13 malformed grpc-timeout: transport: timeout string is too long: "123456789S"'],
  [timeout("10s"), '400 13 malformed grpc-timeout: transport: timeout unit is not recognized: "10s"'],
  [timeout("-1S"), '400 13 malformed grpc-timeout: strconv.ParseUint: parsing "-1": invalid syntax'],
  [timeout("0n"), "200 4 context deadline exceeded"],
  [{ set: { "a-bin": "YQ==", "b-bin": "YQ", "c-bin": "YWI=", "d-bin": "" } }, SERVED],
  ...["!!!!", "YQ=", "YWJjZ"].map(
    (value) => [{ set: { "a-bin": value } }, `400 13 malformed binary metadata "${value}" in header "a-bin": illegal base64 data`] as const,
  ),
  [{ set: { ":method": "GET" } }, '405 13 Received a HEADERS frame with :method "GET" which should be POST'],
  [{ set: { ":method": "GET", "content-type": "application/grpcx" } }, '415 3 invalid gRPC request content-type "application/grpcx"'],
  [{ set: { "grpc-encoding": "gzip" } }, SERVED],
  [{ set: { "grpc-encoding": "snappy" } }, '200 12 grpc: Decompressor is not installed for grpc-encoding "snappy"'],
  [{ flag: 1 }, "200 13 grpc: compressed flag set with identity or empty encoding"],
  [{ set: { "grpc-encoding": "gzip" }, flag: 2 }, "200 13 grpc: received unexpected payload format 2"],
];

function openSession(onServed: () => void): GrpcServerSession {
  const session = new GrpcServerSession({
    receiveBytesMax: 1_024,
    nowMs: () => 0,
    handlers: {
      begin: () => ({ message: onServed, ended: () => {}, cancelled: () => {}, drained: () => {} }),
      whole: () => {
        onServed();
        return true;
      },
      http: () => UNHEARD,
      gunzip: (bytes) => bytes,
      dirty: () => {},
      closed: () => {},
    },
  });
  session.connection.receive(HELLO);
  return session;
}

/** A repeated call takes the path for calls that arrive whole, so each request is sent three times. */
function playRepeatedly({ set, add = [], flag }: Request): string[] {
  const outcomes: string[] = [];
  const { connection } = openSession(() => outcomes.push(SERVED));
  const fields = Object.entries({ ...CORRECT, ...set }).flatMap(([name, value]) => (value === undefined ? [] : [[name, value] as const]));
  const block = encodeHeaders([...fields, ...add]);
  for (const id of [1, 3, 5]) {
    const body = frame(TYPE.data, END_STREAM, id, message(Buffer.from("x"), flag));
    connection.receive(Buffer.concat([frame(TYPE.headers, END_HEADERS, id, block), body]));
    const first = framesOf(connection.takeOutput() ?? Buffer.alloc(0)).find(({ streamId }) => streamId === id);
    if (first !== undefined) outcomes.push(first.type === TYPE.rst ? `reset ${first.payload.readUInt32BE(0)}` : readStatus(first.payload));
  }
  return outcomes;
}

function readStatus(block: Buffer): string {
  const list = new HpackDecoder().decode(block);
  if (typeof list === "string") return list;
  const fields = new Map(list);
  return `${fields.get(":status")} ${fields.get("grpc-status")} ${decodeMessage(fields.get("grpc-message") ?? "")}`;
}

test.for(DECISIONS)("a call with %j: %s", ([request, outcome]) => {
  expect(playRepeatedly(request)).toEqual([outcome, outcome, outcome]);
});
