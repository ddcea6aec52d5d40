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
  readonly called?: (name: string, request: never) => void;
}

/** Serves the methods of a service at a Unix socket, as drivers do. Returns what ends it. */
export async function serveSocket({ socket, service, answers, called }: ServedSocket): Promise<() => void> {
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
    const definition = {
      path: method.path,
      requestStream: false,
      responseStream: false,
      ...{ requestSerialize: same, requestDeserialize: same, responseSerialize: same, responseDeserialize: same },
    };
    server.addService({ [`${serviceName}.${methodName}`]: definition }, { [`${serviceName}.${methodName}`]: handle });
  }
  await new Promise<void>((done, fail) =>
    server.bindAsync(`unix:${socket}`, grpc.ServerCredentials.createInsecure(), (error) => (error ? fail(error) : done())),
  );
  return () => server.forceShutdown();
}
