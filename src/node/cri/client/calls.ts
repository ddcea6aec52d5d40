import { type ServiceError, SocketCalls, STATUS } from "../../../lib/wire/calls/index.ts";
import { type CriCode, CriError } from "../api/index.ts";
import { ANSWER_BYTES_MAX, CALL_MS_MAX } from "./limits.ts";

const CODES: Readonly<Record<number, CriCode>> = {
  [STATUS.NOT_FOUND]: "notFound",
  [STATUS.INVALID_ARGUMENT]: "invalid",
  [STATUS.ALREADY_EXISTS]: "alreadyExists",
  [STATUS.DEADLINE_EXCEEDED]: "deadline",
  [STATUS.UNAVAILABLE]: "unavailable",
  [STATUS.UNIMPLEMENTED]: "unimplemented",
};

/** gRPC calls to a runtime. */
export const runtimeCalls = (socketPath: string): SocketCalls =>
  new SocketCalls(socketPath, { answerBytesMax: ANSWER_BYTES_MAX, timeoutMs: CALL_MS_MAX, errorOf: criError });

function criError(error: ServiceError): CriError {
  const message = error.details === "" ? error.message : error.details;
  // Some versions of containerd report the end of an exec's time without a code.
  const isLate = /timeout [\w.]{1,20} exceeded/.test(message);
  return new CriError(isLate ? "deadline" : (CODES[error.code] ?? "unknown"), message, { cause: error });
}
