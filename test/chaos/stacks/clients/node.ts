// Plays the steps of ../README.md with grpc-js at the store, and with node:http2 at the API.
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { connect as connectHttp2 } from "node:http2";
import { Metadata } from "@grpc/grpc-js";
import { KVService, WatchService } from "../../../../src/lib/wire/gen/etcd-rpc.ts";
import { connect, openStream } from "../../../libraries/store-calls.ts";

const CALL_MS_MAX = 60_000;

interface Client {
  get(key: string, padding: string, signal: AbortSignal): Promise<number>;
  put(key: string, signal: AbortSignal): Promise<unknown>;
  watch(signal: AbortSignal): Promise<unknown>;
}

function connectToStore(url: string): Client {
  const client = connect(url, { "grpc.enable_http_proxy": 0 });
  const same = (bytes: Buffer): Buffer => bytes;
  const send = (path: string, request: Uint8Array, padding: string, signal: AbortSignal): Promise<number> =>
    new Promise((resolve, reject) => {
      const headers = Metadata.fromHttp2Headers({ padding });
      const call = client.makeUnaryRequest(path, same, same, Buffer.from(request), headers, (error, response) =>
        response === undefined ? reject(error) : resolve(response.length),
      );
      signal.addEventListener("abort", () => call.cancel());
    });
  const { range, put } = KVService;
  return {
    get: (key, padding, signal) => send(range.path, range.request.bytes({ key: Buffer.from(key) }), padding, signal),
    put: (key, signal) => send(put.path, put.request.bytes({ key: Buffer.from(key) }), "x", signal),
    watch: async (signal) => {
      const stream = openStream(client, WatchService.watch);
      stream.write({ createRequest: { key: Buffer.from("size-1") } });
      await once(stream, "data", { signal });
      stream.on("error", () => {}).cancel();
    },
  };
}

function connectToApi(url: string): Client {
  const { origin, pathname } = new URL(url);
  const session = connectHttp2(origin, { ca: readFileSync(process.env["SSL_CERT_FILE"] ?? "") });
  const common = { authorization: `Bearer ${process.env["TOKEN"]}`, "content-type": "application/json" };
  const send = async (path: string, signal: AbortSignal, { padding = "x", body = "" }): Promise<number> => {
    const stream = session.request({ ...common, padding, ":path": pathname + path, ":method": body ? "POST" : "GET" }, { signal });
    // The waits below report errors, but a cancellation emits one more after they have ended.
    stream.on("error", () => {});
    if (body) stream.end(body);
    const [headers] = await once(stream, "response", { signal });
    if (headers[":status"] >= 300) throw new Error(`status ${headers[":status"]}`);
    let bytes = 0;
    for await (const chunk of stream as AsyncIterable<Buffer>) {
      bytes += chunk.length;
      if (path.startsWith("?watch")) break;
    }
    return bytes;
  };
  return {
    get: (key, padding, signal) => send(`/${key}`, signal, { padding }),
    put: (key, signal) => send("", signal, { body: JSON.stringify({ metadata: { generateName: key } }) }),
    watch: (signal) => send("?watch=1&fieldSelector=metadata.name%3Dsize-1", signal, {}),
  };
}

async function call(client: Client, action: string, key: string, number: number): Promise<void> {
  const abort = new AbortController();
  const timer = setTimeout(() => abort.abort(), action === "cancel" ? number / 1_000 : CALL_MS_MAX);
  try {
    if (action === "watch") await client.watch(abort.signal);
    else if (action === "headers") await client.get("size-1", "x".repeat(number), abort.signal);
    else if (action !== "get") await client.put(key, abort.signal).then(() => process.stdout.write(`acknowledged ${key}\n`));
    else if ((await client.get(`size-${number}`, "x", abort.signal)) < number) throw new Error("a response is too short");
  } catch (error) {
    if (action !== "cancel" || !abort.signal.aborted) throw error;
    process.stdout.write(`cancelled ${key}\n`);
  } finally {
    clearTimeout(timer);
  }
}

async function play(client: Client, prefix: string, step: string): Promise<void> {
  const [action = "", callers, durationMs, callsMax, listed = ""] = step.split("/");
  const numbers = listed.split(",").map(Number);
  const endMs = performance.now() + Number(durationMs);
  let count = 0;
  const repeat = async (): Promise<void> => {
    while (count < Number(callsMax) && (count < numbers.length || performance.now() < endMs)) {
      const n = count++;
      await call(client, action, `${prefix}${action}-${n}-`, numbers[n % numbers.length] ?? 0);
    }
  };
  await Promise.all(Array.from({ length: Number(callers) }, repeat));
  process.stdout.write(`calls ${count}\n`);
}

const [side, url = "", prefix = "", ...steps] = process.argv.slice(2);
const client = side === "store" ? connectToStore(url) : connectToApi(url);
for (const step of steps) await play(client, prefix, step);
process.stdout.write("", () => process.exit(0));
