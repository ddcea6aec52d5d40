import type { Bytes } from "../../../lib/base/index.ts";
import { Reader } from "../../../lib/wire/index.ts";
import { EtcdError, GRPC, type GrpcCode, RemoteError, UnproposedTimeout } from "../api/index.ts";
import type { RpcStatus } from "./method.ts";

/** A request whose bytes are no message. grpc-go's words: clients in other languages search for them. */
export class Undecodable extends Error {
  override readonly name = "Undecodable";
}

/** A status that no row of the error table has. */
export class RpcError extends Error {
  override readonly name = "RpcError";
  readonly code: GrpcCode;
  constructor(code: GrpcCode, message: string) {
    super(message);
    this.code = code;
  }
}

export function statusOf(error: unknown): RpcStatus {
  if (error instanceof UnproposedTimeout) return { code: GRPC.deadlineExceeded, message: error.message, isServerTimeout: true };
  if (error instanceof EtcdError) return { code: error.grpc, message: error.message };
  if (error instanceof RpcError) return { code: error.code, message: error.message };
  // Behind a proxy: the client gets the status of the member that was asked.
  if (error instanceof RemoteError) return { code: error.code as GrpcCode, message: error.message };
  if (error instanceof Undecodable) return { code: GRPC.internal, message: `grpc: error unmarshalling request: ${error.message}` };
  return { code: GRPC.unknown, message: error instanceof Error ? error.message : String(error) };
}

export function decodeWith<Q>(codec: { decode(r: Reader): Q }, bytes: Bytes): Q {
  try {
    return codec.decode(Reader.create(bytes));
  } catch (error) {
    throw new Undecodable(error instanceof Error ? error.message : String(error), { cause: error });
  }
}
