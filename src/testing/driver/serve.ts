import { encodeJson, isRecord } from "../../lib/base/index.ts";
import { createNodeClock } from "../../lib/host/node/index.ts";
import { RpcError, toErrorObject } from "./errors.ts";
import { describeUnknown } from "./fields.ts";
import { HostedClusters } from "./hosted.ts";
import { CALLS_MAX, END_MS_MAX, MESSAGE_BYTES_MAX } from "./limits.ts";
import { readLines } from "./lines.ts";
import { METHOD_NAMES, METHODS } from "./methods.ts";

// Serves JSON-RPC 2.0 with one message on each line. Requests run concurrently, so responses come in any order.

export interface DriverStreams {
  readonly input: AsyncIterable<Uint8Array>;
  /** Resolves when the text has left the process, or cannot be written because the caller has ended. */
  write(text: string): Promise<void>;
  /** If this resolves, the driver ends as it does at the end of its input. */
  readonly interrupted?: Promise<unknown>;
}

type RequestId = string | number;
const REQUEST_FIELDS = ["jsonrpc", "id", "method", "params"];

/** Resolves when the input has ended and all clusters are stopped. */
export async function serveDriver({ input, write, interrupted }: DriverStreams): Promise<void> {
  const clusters = new HostedClusters();
  const calls = new Set<Promise<void>>();
  const serve = async (): Promise<void> => {
    for await (const line of readLines(input, MESSAGE_BYTES_MAX)) {
      if (line?.trim() === "") continue;
      const isBusy = calls.size >= CALLS_MAX;
      const call = respond(line, isBusy ? undefined : clusters).then(write);
      // Waiting here stops the reading of requests from a caller that does not read its responses.
      if (isBusy) await call;
      else calls.add(call);
      void call.then(() => calls.delete(call));
    }
  };
  try {
    await Promise.race([serve(), interrupted ?? new Promise(() => {})]);
  } finally {
    await withinEndLimit(clusters.close().then(() => Promise.all(calls)));
  }
}

function withinEndLimit(ending: Promise<unknown>): Promise<unknown> {
  return new Promise((resolve, reject) => {
    const timer = createNodeClock().after(END_MS_MAX, () => reject(new Error(`the driver did not end within ${END_MS_MAX / 1_000} s`)));
    ending.then(resolve, reject).finally(() => timer.cancel());
  });
}

/** Returns the line that responds to a request. Without `clusters`, the request is refused because too many others are pending. */
async function respond(line: string | undefined, clusters: HostedClusters | undefined): Promise<string> {
  let id: RequestId | null = null;
  try {
    const request = parseRequest(line);
    id = readId(request);
    const method = findMethod(request);
    if (clusters === undefined) throw new RpcError("failed", `at most ${CALLS_MAX} requests may be pending`);
    const result = (await method(request["params"] ?? {}, clusters)) ?? null;
    return `${encodeJson({ jsonrpc: "2.0", id, result })}\n`;
  } catch (error) {
    return `${encodeJson({ jsonrpc: "2.0", id, error: toErrorObject(error) })}\n`;
  }
}

function parseRequest(line: string | undefined): Readonly<Record<string, unknown>> {
  if (line === undefined) throw new RpcError("request", `a request has at most ${MESSAGE_BYTES_MAX} bytes`);
  let request: unknown;
  try {
    request = JSON.parse(line);
  } catch {
    // The parser's own message quotes the line, which may contain a Secret.
    throw new RpcError("parse", "the line is not JSON");
  }
  if (!isRecord(request)) throw new RpcError("request", "a request is one JSON object on one line; batches are not supported");
  return request;
}

function readId({ id }: Readonly<Record<string, unknown>>): RequestId {
  if (typeof id === "string" || (typeof id === "number" && Number.isSafeInteger(id))) return id;
  throw new RpcError("request", "must be a string or a whole number; notifications are not supported", "id");
}

function findMethod(request: Readonly<Record<string, unknown>>) {
  const unknown = Object.keys(request).find((key) => !REQUEST_FIELDS.includes(key));
  if (unknown !== undefined) throw new RpcError("request", describeUnknown("field", unknown, REQUEST_FIELDS), unknown);
  const { jsonrpc, method: name } = request;
  if (jsonrpc !== "2.0") throw new RpcError("request", 'must be "2.0"', "jsonrpc");
  if (typeof name !== "string") throw new RpcError("request", "must be a string", "method");
  const method = METHODS.get(name);
  if (method === undefined) throw new RpcError("method", describeUnknown("method", name, METHOD_NAMES), "method");
  return method;
}
