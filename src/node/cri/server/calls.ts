import type { Duplex } from "node:stream";
import { answerCalls as answer, STATUS } from "../../../lib/wire/calls/index.ts";
import { type CriApi, type CriCode, CriError } from "../api/index.ts";
import { criMethods } from "./methods.ts";
import type { StreamingServer } from "./streaming.ts";

const CODES: Readonly<Record<CriCode, number>> = {
  notFound: STATUS.NOT_FOUND,
  invalid: STATUS.INVALID_ARGUMENT,
  alreadyExists: STATUS.ALREADY_EXISTS,
  deadline: STATUS.DEADLINE_EXCEEDED,
  unavailable: STATUS.UNAVAILABLE,
  unimplemented: STATUS.UNIMPLEMENTED,
  unknown: STATUS.UNKNOWN,
};
/** Configurations of pods are at most a few hundred kilobytes. */
const MESSAGE_BYTES_MAX = 16 * 1024 * 1024;

/** Answers the calls of the connections that it gets. */
export const answerCalls = (api: CriApi, streaming: StreamingServer): { take(connection: Duplex): void; close(): void } =>
  answer(criMethods(api, streaming), { messageBytesMax: MESSAGE_BYTES_MAX, statusOf });

function statusOf(error: unknown): { readonly code: number; readonly details: string } {
  if (error instanceof CriError) return { code: CODES[error.code], details: error.message };
  // The codecs throw it.
  const code = error instanceof RangeError ? STATUS.INVALID_ARGUMENT : STATUS.INTERNAL;
  return { code, details: error instanceof Error ? error.message : String(error) };
}
