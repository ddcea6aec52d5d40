import * as grpc from "@grpc/grpc-js";
import { asBuffer } from "../../base/index.ts";
import { Reader } from "../index.ts";
import type { Following, SocketCallsOptions, SocketMethod, SocketPlace } from "./types.ts";

const RECONNECT_MS = { min: 100, max: 3_000 };
const identity = (bytes: Buffer): Buffer => bytes;

/** Calls by the library for gRPC. */
export class GrpcCalls {
  readonly #client: grpc.Client;
  readonly #options: SocketCallsOptions;
  constructor(place: SocketPlace, options: SocketCallsOptions) {
    this.#options = options;
    this.#client = new grpc.Client(
      typeof place === "string" ? `unix:${place}` : `dns:${place.address}`,
      grpc.credentials.createInsecure(),
      {
        "grpc.max_receive_message_length": options.answerBytesMax,
        "grpc.enable_http_proxy": 0,
        "grpc.initial_reconnect_backoff_ms": RECONNECT_MS.min,
        "grpc.max_reconnect_backoff_ms": RECONNECT_MS.max,
      },
    );
  }
  unary<Q, A>(method: SocketMethod<Q, A>, request: Q, timeoutMs: number): Promise<A> {
    return new Promise((resolve, reject) => {
      const bytes = asBuffer(method.request.encode(request).finish());
      const options = { deadline: Date.now() + timeoutMs };
      this.#client.makeUnaryRequest(method.path, identity, identity, bytes, new grpc.Metadata(), options, (error, answer) => {
        if (error !== null) reject(this.#options.errorOf(error));
        else resolve(method.response.decode(Reader.create(answer as Buffer)));
      });
    });
  }
  follow<Q, A>(method: SocketMethod<Q, A>, request: Q, on: Following<A>): { stop(): void } {
    const bytes = asBuffer(method.request.encode(request).finish());
    const call = this.#client.makeServerStreamRequest(method.path, identity, identity, bytes, new grpc.Metadata());
    let isOver = false;
    const end = (error?: Error): void => {
      if (!isOver) on.ended(error);
      isOver = true;
    };
    call.on("data", (answer: Buffer) => {
      try {
        on.answer(method.response.decode(Reader.create(answer)));
      } catch (error) {
        call.cancel();
        end(error as Error);
      }
    });
    call.on("error", (error: grpc.ServiceError) => end(this.#options.errorOf(error)));
    call.on("end", () => end());
    const stop = (): void => {
      isOver = true;
      call.cancel();
    };
    return { stop };
  }
  close(): void {
    this.#client.close();
  }
}
