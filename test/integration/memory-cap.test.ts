// Floods a real master with each kind of connection. Its peak RSS, as the kernel reports it, must stay below the cap.
import { on, once } from "node:events";
import { readFileSync } from "node:fs";
import { connect, type Socket } from "node:net";
import tls from "node:tls";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { readClusterFile } from "../../src/cluster/directory/index.ts";
import { encodeHeaders, PREFACE } from "../../src/lib/wire/http2/index.ts";
import { CONNECTIONS_BYTES_MAX } from "../../src/lib/wire/socket/index.ts";
import { binaryMessage, pingFrame, textMessage } from "../../src/lib/wire/websocket/index.ts";
import { connect as connectStore } from "../../src/library/entries/kv.ts";
import { TestApi } from "../kit/api.ts";
import { longCases, sampleUnlessLong } from "../kit/long.ts";
import { lacks } from "../kit/needs.ts";

const MB = 1_000_000;
/** The cap allows for the connections' memory limit, the master's own memory, and uncollected garbage. */
const CAP_BYTES = 1.8 * CONNECTIONS_BYTES_MAX;
const MASK = Buffer.alloc(4);
const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

const repeat = (bytes: Uint8Array, count: number) => Buffer.alloc(bytes.length * count, bytes);
const head = (line: string, ...headers: string[]) => Buffer.from([`${line} HTTP/1.1`, "host: localhost", ...headers, "", ""].join("\r\n"));
const PAD = `x-pad: ${"a".repeat(MB)}`;
const UPGRADE = ["connection: Upgrade", "upgrade: websocket", "sec-websocket-version: 13", "sec-websocket-key: AAAAAAAAAAAAAAAAAAAAAA=="];
const STORE_SOCKET = head("GET /v3/watch", ...UPGRADE);
const API_SOCKET = head(`GET ${CONFIG_MAPS}?watch=1`, ...UPGRADE, "origin: https://localhost");

function frame(type: number, flags: number, stream: number, payload: Uint8Array = Buffer.alloc(0)) {
  const bytes = Buffer.concat([Buffer.of(0, 0, 0, type, flags, 0, 0, 0, 0), payload]);
  bytes.writeUIntBE(payload.length, 0, 3);
  bytes.writeUInt32BE(stream, 5);
  return bytes;
}
/** HTTP/2 streams that the client never ends. */
function streams(count: number, path: string, headers: readonly (readonly [string, string])[]) {
  const block = encodeHeaders([[":method", "POST"], [":scheme", "https"], [":path", path], [":authority", "localhost"], ...headers]);
  return Buffer.concat([Buffer.from(PREFACE), frame(4, 0, 0), ...Array.from({ length: count }, (_, i) => frame(1, 4, 2 * i + 1, block))]);
}
const LONG_HEADER = ["x-pad", "a".repeat(16_000)] as const;

interface Flood {
  readonly name: string;
  readonly port: "store" | "http/1.1" | "h2";
  readonly isAdmin?: true;
  /** This many connections would exceed the cap if the master retained what they send. */
  readonly connections: number;
  readonly sends: () => readonly Uint8Array[];
  /** With `refused`, the master closes connections at its limit. With `released`, it retains nothing and so accepts them all. */
  readonly outcome: "refused" | "released";
  readonly readsNothing?: true;
}
const FLOODS: readonly Flood[] = [
  {
    name: "finished requests with large heads",
    port: "http/1.1",
    connections: 500,
    sends: () => [head("GET /version", PAD)],
    outcome: "released",
  },
  {
    name: "finished requests with large bodies",
    port: "http/1.1",
    isAdmin: true,
    connections: 170,
    sends: () => [
      head(`POST ${CONFIG_MAPS}`, "content-type: application/vnd.kubernetes.protobuf", `content-length: ${3 * MB}`),
      Buffer.alloc(3 * MB),
    ],
    outcome: "released",
  },
  {
    name: "watches with large heads",
    port: "http/1.1",
    isAdmin: true,
    connections: 700,
    sends: () => [head(`GET ${CONFIG_MAPS}?watch=1`, PAD)],
    outcome: "refused",
  },
  {
    name: "unfinished trailers",
    port: "http/1.1",
    connections: 1_400,
    sends: () => [head("GET /version", "transfer-encoding: chunked"), Buffer.from(`0\r\n${PAD}`)],
    outcome: "refused",
  },
  {
    name: "answered HTTP/2 streams that stay open",
    port: "h2",
    connections: 90,
    sends: () => [streams(990, "/version", [LONG_HEADER])],
    outcome: "refused",
  },
  {
    name: "open gRPC streams",
    port: "store",
    connections: 90,
    sends: () => [streams(990, "/etcdserverpb.Watch/Watch", [["content-type", "application/grpc"], LONG_HEADER])],
    outcome: "refused",
  },
  {
    name: "unfinished messages on the API's WebSockets",
    port: "http/1.1",
    isAdmin: true,
    connections: 1_400,
    sends: () => [API_SOCKET, binaryMessage(Buffer.alloc(MB), MASK).subarray(0, -1)],
    outcome: "refused",
  },
  {
    name: "unfinished messages on the store's WebSockets",
    port: "store",
    connections: 500,
    sends: () => [STORE_SOCKET, binaryMessage(Buffer.alloc(3 * MB), MASK).subarray(0, -1)],
    outcome: "refused",
  },
  {
    name: "watchers with long keys",
    port: "store",
    connections: 200,
    sends: () => [STORE_SOCKET, repeat(textMessage(JSON.stringify({ create_request: { key: "a".repeat(MB) } }), MASK), 8)],
    outcome: "refused",
  },
  {
    name: "pings whose pongs are not read",
    port: "store",
    connections: 1,
    sends: () => [STORE_SOCKET, ...Array(100).fill(repeat(pingFrame(Buffer.alloc(0), MASK), 100_000))],
    outcome: "released",
    readsNothing: true,
  },
];

const SAMPLE = ["finished requests with large bodies", "watches with large heads", "open gRPC streams", "pings whose pongs are not read"];
const PLAYED = sampleUnlessLong(
  FLOODS.map(({ name }) => name),
  SAMPLE,
);

describe.skipIf(lacks(process.platform === "linux" ? undefined : "needs Linux"))("a master under a memory cap", () => {
  let api: TestApi;
  // Each test needs a new master, because the allocator retains memory from an earlier flood.
  beforeEach(async () => {
    api = await TestApi.start(1);
  });
  afterEach(() => api.stop());

  function peakBytes(): number {
    const pid = readClusterFile(api.directory)?.masters[0]?.pid ?? 0;
    return 1024 * Number(/VmHWM:\s+(\d+)/.exec(readFileSync(`/proc/${pid}/status`, "utf8"))?.[1]);
  }

  function dialer({ port, isAdmin }: Pick<Flood, "port" | "isAdmin">) {
    const { ca, cert, key, server } = api.access;
    const at = { host: "127.0.0.1", port: Number(new URL(port === "store" ? api.stores.join() : server).port) };
    const secureContext = tls.createSecureContext({ ca, ...(isAdmin && { cert, key }) });
    return () => (port === "store" ? connect(at) : tls.connect({ ...at, secureContext, ALPNProtocols: [port] }));
  }

  test.for(FLOODS.filter(({ name }) => PLAYED.includes(name)))(
    "lives and serves others through $name",
    async (flood, { onTestFinished }) => {
      const [dial, parts] = [dialer(flood), flood.sends()];
      const sockets: Socket[] = [];
      onTestFinished(() => {
        for (const socket of sockets) socket.destroy();
      });
      const isRefused = () => flood.outcome === "refused" && sockets.some(({ destroyed }) => destroyed);
      while (sockets.length < flood.connections && !isRefused()) {
        const socket = dial().on("error", () => {});
        sockets.push(socket);
        const answered = Promise.race([once(socket, "data"), once(socket, "close")]).catch(() => {});
        void answered.then(() => flood.readsNothing && socket.pause());
        for (const part of parts) await new Promise((done) => socket.write(part, done));
        await answered;
        expect(peakBytes()).toBeLessThan(CAP_BYTES);
      }
      expect(isRefused()).toBe(flood.outcome === "refused");
      expect((await api.request("POST", CONFIG_MAPS, { metadata: { name: "ordinary" } })).code).toBe(201);
      expect(await (await fetch(`${api.stores[0]}/health`)).json()).toMatchObject({ health: "true" });
      expect(peakBytes()).toBeLessThan(CAP_BYTES);
    },
  );

  test.for([
    { valueBytes: MB, puts: 20, watchIds: 1 },
    ...longCases([
      { valueBytes: MB, puts: 20, watchIds: 150 },
      { valueBytes: 20_000, puts: 1_000, watchIds: 150 },
    ]),
  ])(
    "serves others beside 150 WebSocket watchers that read none of $puts values of $valueBytes bytes ($watchIds IDs)",
    { timeout: 600_000 },
    async ({ valueBytes, puts, watchIds }, { onTestFinished }) => {
      // Watchers with different IDs cannot share their responses.
      const watchRequest = (i: number) =>
        textMessage(JSON.stringify({ create_request: { key: btoa("watched"), watch_id: i % watchIds } }), MASK);
      const sockets = Array.from({ length: 150 }, dialer({ port: "store" }));
      onTestFinished(() => {
        for (const socket of sockets) socket.destroy();
      });
      const stall = async (socket: Socket, i: number): Promise<void> => {
        socket.on("error", () => {}).write(Buffer.concat([STORE_SOCKET, watchRequest(i)]));
        for await (const [chunk] of on(socket, "data")) if (String(chunk).includes('"created":true')) break;
        socket.pause();
      };
      await Promise.all(sockets.map(stall));

      await using store = connectStore({ endpoints: api.stores });
      const healthy = store.kv.watch("watched");
      await healthy.ready;
      const readAll = async (): Promise<void> => {
        let count = 0;
        for await (const _ of healthy) if (++count === puts) break;
      };
      const writeAll = async (): Promise<void> => {
        for (let i = 0; i < puts; i++) await store.kv.put("watched", Buffer.alloc(valueBytes));
      };
      await Promise.all([readAll(), writeAll()]);
      expect((await api.request("POST", CONFIG_MAPS, { metadata: { name: "ordinary" } })).code).toBe(201);
      console.log(`the master's memory peaked at ${Math.round(peakBytes() / MB)} MB of ${Math.round(CAP_BYTES / MB)}`);
      expect(peakBytes()).toBeLessThan(CAP_BYTES);
    },
  );
});
