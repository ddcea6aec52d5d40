import type { Authorizer } from "../chain/index.ts";
import type { ObjectReader } from "../resources/index.ts";
import type { Outgoings } from "./outgoing.ts";

/** What streams need of the server. */
export interface StreamParts {
  readonly reader: ObjectReader;
  readonly authorizers: readonly Authorizer[];
  readonly outgoings: Outgoings;
  /** The first has the cluster's primary IP family, which a Service's proxy prefers. */
  readonly serviceCidrs?: readonly string[] | undefined;
  /** Below n, evenly. */
  pick(n: number): number;
}
