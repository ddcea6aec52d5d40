import { readFileSync } from "node:fs";
import * as grpc from "@grpc/grpc-js";
import { Reader } from "../../src/lib/wire/protobuf.ts";

const CALL_MS_MAX = 1_000;

interface Method<Request, Response> {
  readonly path: string;
  readonly request: { bytes(request: Request): Uint8Array };
  readonly response: { decode(reader: Reader): Response };
}

/** Returns the certificates that `trimast run` gives its command if the store has TLS. */
export function readTlsFiles(): Record<"ca" | "cert" | "key", Buffer> | undefined {
  const [ca, cert, key] = ["CACERT", "CERT", "KEY"].flatMap((name) => process.env[`ETCD_${name}`] ?? []).map((file) => readFileSync(file));
  return ca && cert && key && { ca, cert, key };
}

/** The setup sets this variable if the store has users. */
function withToken(metadata: grpc.Metadata): grpc.Metadata {
  const token = process.env["STORE_TOKEN"];
  if (token !== undefined) metadata.set("token", token);
  return metadata;
}

/** Without its own subchannels, a new client would inherit the reconnection backoff of the last one. */
export function connect(endpoint: string, options: grpc.ChannelOptions = {}): grpc.Client {
  const tls = readTlsFiles();
  const credentials = tls ? grpc.credentials.createSsl(tls.ca, tls.key, tls.cert) : grpc.credentials.createInsecure();
  const serverName = tls && { "grpc.ssl_target_name_override": "localhost" };
  return new grpc.Client(new URL(endpoint).host, credentials, { ...options, ...serverName, "grpc.use_local_subchannel_pool": 1 });
}

export const prefixRange = (prefix: string) => ({ key: Buffer.from(prefix), rangeEnd: Buffer.from(`${prefix}\x7f`) });

const codecsOf = <Request, Response>({ path, request, response }: Method<Request, Response>) =>
  [path, (value: Request) => Buffer.from(request.bytes(value)), (bytes: Buffer) => response.decode(Reader.create(bytes))] as const;

export function callUnary<Request, Response>(
  client: grpc.Client,
  method: Method<Request, Response>,
  request: Request,
  timeoutMs = CALL_MS_MAX,
  metadata = new grpc.Metadata(),
): Promise<Response> {
  return new Promise((resolve, reject) => {
    client.makeUnaryRequest(...codecsOf(method), request, withToken(metadata), { deadline: Date.now() + timeoutMs }, (error, response) =>
      response === undefined ? reject(error) : resolve(response),
    );
  });
}

export const openStream = <Request, Response>(client: grpc.Client, method: Method<Request, Response>, metadata = new grpc.Metadata()) =>
  client.makeBidiStreamRequest(...codecsOf(method), withToken(metadata));
