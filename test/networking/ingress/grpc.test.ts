import {
  type ClientDuplexStream,
  type ClientUnaryCall,
  credentials,
  Client as GrpcClient,
  Metadata,
  Server,
  ServerCredentials,
  type ServerDuplexStream,
  type ServiceError,
} from "@grpc/grpc-js";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { selfSigned } from "../../../src/lib/pki/index.ts";
import { protocolOf } from "../../../src/networking/ingress/front/index.ts";
import { HttpFront } from "../../../src/networking/ingress/index.ts";
import { machineNetwork } from "../../../src/networking/network/index.ts";
import { opened } from "./opened.ts";

const address = "127.0.0.1";
const whole = (bytes: Buffer): Buffer => bytes;
const call = (path: string, stream: boolean) => ({
  ...{ path, requestStream: stream, responseStream: stream },
  ...{ requestSerialize: whole, requestDeserialize: whole, responseSerialize: whole, responseDeserialize: whole },
});

describe("gRPC through the server in front of services", () => {
  const server = new Server();
  let [began, ended] = [(): void => {}, (): void => {}];
  const waits = new Promise<void>((resolve) => (began = resolve));
  const cancelled = new Promise<void>((resolve) => (ended = resolve));
  server.addService(
    { echo: call("/Test/Echo", true), fail: call("/Test/Fail", false), wait: call("/Test/Wait", false) },
    {
      echo: (stream: ServerDuplexStream<Buffer, Buffer>) => {
        stream.on("data", (part) => stream.write(part));
        const trailers = new Metadata();
        trailers.set("last", "word");
        stream.on("end", () => stream.end(trailers));
      },
      fail: (_: unknown, done: (error: Partial<ServiceError>) => void) => done({ code: 9, details: "not now" }),
      wait: (waiting: { on(event: "cancelled", run: () => void): void }) => {
        waiting.on("cancelled", ended);
        began();
      },
    },
  );
  const front = new HttpFront({ clock: createNodeClock(), network: machineNetwork() });
  const own = selfSigned({ commonName: "a.example", dnsNames: ["a.example"], usages: ["server"] });
  const shown = { cert: own.certPem, key: own.keyPem };
  const clients: GrpcClient[] = [];
  beforeAll(async () => {
    const port = await new Promise<number>((resolve, reject) =>
      server.bindAsync(`${address}:0`, ServerCredentials.createInsecure(), (error, bound) => (error ? reject(error) : resolve(bound))),
    );
    const ports = await opened(front, {
      route: (request) => ({ address, port, ...protocolOf(undefined, request) }),
      certificate: () => shown,
    });
    clients.push(new GrpcClient(`${address}:${ports.http}`, credentials.createInsecure()));
    const secure = credentials.createSsl(Buffer.from(own.certPem));
    clients.push(new GrpcClient(`${address}:${ports.https}`, secure, { "grpc.ssl_target_name_override": "a.example" }));
  });
  afterAll(() => {
    for (const client of clients) client.close();
    front.close();
    server.forceShutdown();
  });

  describe.each([
    ["without TLS", 0],
    ["with TLS", 1],
  ])("%s", (_, i) => {
    const client = (): GrpcClient => clients[i] as GrpcClient;
    test("streams both ways, and trailers at the end", async () => {
      const stream: ClientDuplexStream<Buffer, Buffer> = client().makeBidiStreamRequest("/Test/Echo", whole, whole);
      const status = new Promise<{ code: number; metadata: Metadata }>((resolve) => stream.on("status", resolve));
      for (const word of ["one", "two"]) {
        const back = new Promise((resolve) => stream.once("data", (part) => resolve(String(part))));
        stream.write(Buffer.from(word));
        expect(await back).toBe(word);
      }
      stream.end();
      const { code, metadata } = await status;
      expect([code, metadata.get("last")]).toEqual([0, ["word"]]);
    });
    test("passes on an error that comes without a message", async () => {
      const error = await new Promise((resolve) => client().makeUnaryRequest("/Test/Fail", whole, whole, Buffer.alloc(0), resolve));
      expect(error).toMatchObject({ code: 9, details: "not now" });
    });
  });
  test("cancels a call that its client cancels", async () => {
    const waiting: ClientUnaryCall = (clients[0] as GrpcClient).makeUnaryRequest("/Test/Wait", whole, whole, Buffer.alloc(0), () => {});
    await waits;
    waiting.cancel();
    await cancelled;
  });
});
