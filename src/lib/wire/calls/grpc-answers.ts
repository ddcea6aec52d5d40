import * as grpc from "@grpc/grpc-js";
import { asBuffer } from "../../base/index.ts";
import { Reader } from "../index.ts";
import type { Answers, AnswersOptions, ServedCall } from "./types.ts";

const identity = (bytes: Buffer): Buffer => bytes;

export function grpcAnswers(served: readonly ServedCall[], { messageBytesMax, statusOf }: AnswersOptions): Answers {
  const server = new grpc.Server({
    "grpc.max_receive_message_length": messageBytesMax,
    "grpc.max_send_message_length": messageBytesMax,
  });
  server.addService(
    Object.fromEntries(served.map(({ path }) => [path, definition(path)])),
    Object.fromEntries(served.map((one) => handler(one, statusOf))),
  );
  const injector = server.createConnectionInjector(grpc.ServerCredentials.createInsecure());
  return { take: (connection) => injector.injectConnection(connection), close: () => server.forceShutdown() };
}

const definition = (path: string): grpc.MethodDefinition<Buffer, Buffer> => ({
  path,
  requestStream: false,
  responseStream: false,
  requestSerialize: identity,
  requestDeserialize: identity,
  responseSerialize: identity,
  responseDeserialize: identity,
});

function handler(
  { path, answer }: ServedCall,
  statusOf: AnswersOptions["statusOf"],
): readonly [string, grpc.handleUnaryCall<Buffer, Buffer>] {
  return [
    path,
    (call, done) => {
      const reply = async (): Promise<Buffer> => asBuffer((await answer(Reader.create(call.request))).finish());
      reply().then(
        (bytes) => done(null, bytes),
        (error: unknown) => done(statusOf(error)),
      );
    },
  ];
}
