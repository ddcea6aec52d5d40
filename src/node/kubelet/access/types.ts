import type { IncomingRequest } from "../../../lib/http/types.ts";

/** A user as the API knows it. */
export interface Caller {
  readonly name: string;
  readonly uid: string;
  readonly groups: readonly string[];
  readonly extra: Readonly<Record<string, readonly string[]>>;
}
/** What a caller wants to do, as the API's authorizers are asked: a resource, or a path that is none. */
export type Question =
  | {
      readonly verb: string;
      readonly group: string;
      readonly version: string;
      readonly resource: string;
      readonly subresource: string;
      readonly namespace: string;
      readonly name: string;
    }
  | { readonly verb: string; readonly path: string };

/** What a server beside the API asks before it answers. */
export interface Access {
  /** Undefined: no credential that counts. */
  identify(request: IncomingRequest): Promise<Caller | undefined>;
  /** Rejects when nothing can answer: then nothing is allowed. */
  allows(caller: Caller, question: Question): Promise<boolean>;
}
