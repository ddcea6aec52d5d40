import type { Authorizer } from "../chain/index.ts";
import type { ObjectReader } from "../resources/index.ts";
import type { Outgoings } from "./outgoing.ts";

/** What streams need of the server. */
export interface StreamParts {
  readonly reader: ObjectReader;
  readonly authorizers: readonly Authorizer[];
  readonly outgoings: Outgoings;
  /** Below n, evenly. */
  pick(n: number): number;
}
