import * as grpc from "@grpc/grpc-js";
import { Reader, type Writer } from "../../src/lib/wire/index.ts";

interface Method {
  readonly path: string;
  readonly request: { decode(reader: Reader): unknown };
  readonly response: { encode(message: never): Writer };
}
export interface ServedSocket {
  readonly socket: string;
  readonly service: Readonly<Record<string, Method>>;
  /** Absent: an empty answer. An error is INTERNAL. */
  readonly answers: Readonly<Record<string, (request: never) => unknown>>;
  /** These methods stream their responses. Each gets a function that sends one. */
  readonly streams?: Readonly<Record<string, (send: (response: object) => void) => void>>;
  readonly called?: (name: string, request: never) => void;
}

/** Serves the methods of a service at a Unix socket, as drivers do. Returns what ends it. */
export async function serveSocket({ socket, service, answers, streams, called }: ServedSocket): Promise<() => void> {
  const server = new grpc.Server();
  const same = (bytes: Buffer): Buffer => bytes;
  for (const [name, method] of Object.entries(service)) {
    const [, serviceName = "", methodName = ""] = method.path.split("/");
    const handle = (call: { readonly request: Buffer }, done: grpc.sendUnaryData<Buffer>): void => {
      try {
        const request = method.request.decode(Reader.create(call.request)) as never;
        called?.(name, request);
        done(null, Buffer.from(method.response.encode((answers[name]?.(request) ?? {}) as never).finish()));
      } catch (error) {
        done({ code: grpc.status.INTERNAL, details: (error as Error).message });
      }
    };
    const stream = streams?.[name];
    const handleStream = (call: grpc.ServerWritableStream<Buffer, Buffer>): void =>
      stream?.((response) => call.write(Buffer.from(method.response.encode(response as never).finish())));
    const definition = {
      path: method.path,
      requestStream: false,
      responseStream: stream !== undefined,
      ...{ requestSerialize: same, requestDeserialize: same, responseSerialize: same, responseDeserialize: same },
    };
    server.addService(
      { [`${serviceName}.${methodName}`]: definition },
      { [`${serviceName}.${methodName}`]: stream === undefined ? handle : handleStream },
    );
  }
  await new Promise<void>((done, fail) =>
    server.bindAsync(`unix:${socket}`, grpc.ServerCredentials.createInsecure(), (error) => (error ? fail(error) : done())),
  );
  return () => server.forceShutdown();
}
