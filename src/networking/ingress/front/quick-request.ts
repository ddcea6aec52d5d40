import { type RequestHead, readFields } from "../http1/index.ts";
import type { Target } from "../routes/index.ts";
import { endToEnd, HeaderLines } from "./headers.ts";
import type { Headers, Received } from "./messages.ts";

/** A request that `QuickConnection` received. */
export class QuickRequest implements Received {
  readonly method: string;
  readonly target: Target;
  readonly lines: HeaderLines;
  readonly isSecure: boolean;
  readonly address: string;
  readonly body = undefined;
  readonly #all: string;
  #headers: Headers | undefined;
  constructor({ method, all, lines }: RequestHead, { isSecure, address }: Pick<Received, "isSecure" | "address">, target: Target) {
    this.method = method;
    this.target = target;
    this.lines = new HeaderLines(lines, undefined);
    this.#all = all;
    this.isSecure = isSecure;
    this.address = address;
  }
  /** Few routes ask for them. */
  get headers(): Headers {
    this.#headers ??= endToEnd(readFields(this.#all));
    return this.#headers;
  }
  trailers(): undefined {
    return undefined;
  }
}
