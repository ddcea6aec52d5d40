import type { Duplex } from "node:stream";
import type { Reader, Writer } from "../index.ts";

/** The path of a unix socket, or HOST:PORT. */
export type SocketPlace = string | { readonly address: string };
export interface SocketMethod<Q, A> {
  readonly path: string;
  readonly request: { encode(message: Q): Writer };
  readonly response: { decode(reader: Reader): A };
}
/** A status that is an error: its number is one of `STATUS`. */
export interface ServiceError extends Error {
  readonly code: number;
  readonly details: string;
}
export interface SocketCallsOptions {
  /** Limit of an answer. */
  readonly answerBytesMax: number;
  readonly timeoutMs: number;
  /** What callers get for a status that is an error. */
  readonly errorOf: (error: ServiceError) => Error;
}
export interface Following<A> {
  readonly answer: (answer: A) => void;
  readonly ended: (error: Error | undefined) => void;
}

/** One call that is answered here, with its messages still encoded. */
export interface ServedCall {
  readonly path: string;
  answer(request: Reader): Promise<Writer>;
}
export interface AnswersOptions {
  /** Limit of a request, and of an answer. */
  readonly messageBytesMax: number;
  readonly statusOf: (error: unknown) => { readonly code: number; readonly details: string };
}
export interface Answers {
  take(connection: Duplex): void;
  close(): void;
}
