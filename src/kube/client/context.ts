import type { Random } from "../../lib/base/index.ts";
import type { Clock, Log } from "../../lib/host/index.ts";
import { checkOptions } from "./arguments.ts";
import type { RestClient } from "./rest.ts";

/** The sources of time and randomness, and the log. Each defaults to the client's, so a test in virtual time replaces them in one place. */
export interface ContextOptions {
  readonly clock?: Clock | undefined;
  readonly random?: Random | undefined;
  readonly log?: Log | undefined;
}
export interface Context {
  readonly clock: Clock;
  readonly random: Random;
  readonly log: Log;
}

/** The options of a constructor, without the need for a clock, a random source or a log. */
export type WithDefaults<O> = Omit<O, keyof Context> & ContextOptions;

/** Throws a TypeError for an unknown option of a constructor, and fills in what the caller has left to the client. */
export function resolveOptions<O extends ContextOptions & { readonly client: { readonly context: Context } }>(
  table: Parameters<typeof checkOptions>[0],
  options: O,
): O & Context {
  const error = checkOptions(table, `${table}: options`, options);
  if (error !== undefined) throw error;
  if (options.client === undefined) throw new TypeError(`${table}: options.client is missing`);
  const { client, clock = client.context.clock, random = client.context.random, log = client.context.log } = options;
  return { ...options, clock, random, log };
}

/** Takes what informers and recorders need out of a component's larger options. */
export const pickContext = ({ client, clock, random, log }: Context & { readonly client: RestClient }) => ({ client, clock, random, log });
