import * as grpc from "@grpc/grpc-js";
import { Reader } from "../../src/lib/wire/protobuf.js";

const CALL_MS_MAX = 1_000;

interface Method<Request, Response> {
  readonly path: string;
  readonly request: { bytes(request: Request): Uint8Array };
  readonly response: { decode(reader: Reader): Response };
}

/** Without its own subchannels, a new client would inherit the reconnection backoff of the last one. */
export const connect = (endpoint: string, options: grpc.ChannelOptions = {}): grpc.Client =>
  new grpc.Client(new URL(endpoint).host, grpc.credentials.createInsecure(), { ...options, "grpc.use_local_subchannel_pool": 1 });

export const prefixRange = (prefix: string) => ({ key: Buffer.from(prefix), rangeEnd: Buffer.from(`${prefix}\x7f`) });

const codecsOf = <Request, Response>({ path, request, response }: Method<Request, Response>) =>
  [path, (value: Request) => Buffer.from(request.bytes(value)), (bytes: Buffer) => response.decode(Reader.create(bytes))] as const;

export function callUnary<Request, Response>(
  client: grpc.Client,
  method: Method<Request, Response>,
  request: Request,
  timeoutMs = CALL_MS_MAX,
): Promise<Response> {
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(...codecsOf(method), request, { deadline: Date.now() + timeoutMs }, (error, response) =>
      response === undefined ? reject(error) : resolve(response),
    );
  });
}

export const openStream = <Request, Response>(client: grpc.Client, method: Method<Request, Response>, metadata = new grpc.Metadata()) =>
  client.makeBidiStreamRequest(...codecsOf(method), metadata);
