export const CONFIG_MAPS = "/api/v1/namespaces/year/configmaps";
export const STORE_PREFIX = "year/";

/** Where each client runs, and whether it is promised to wait at most 3 s while a majority lives. */
export const CLIENTS = {
  "our API client": { on: "desk", isPromised: true },
  "our store client": { on: "desk", isPromised: true },
  "a node": { on: "w", isPromised: true },
  "the front": { on: "desk", isPromised: false },
} as const;
export type ClientKind = keyof typeof CLIENTS;

export interface Served {
  readonly atMs: number;
  readonly number: number;
  /** This is 0 if the request wrote nothing, or its revision is unknown. */
  readonly revision: number;
}

export interface Gap {
  readonly fromMs: number;
  readonly toMs: number;
}
export const lengthOf = ({ fromMs, toMs }: Gap): number => toMs - fromMs;

/** Returns the intervals between successful requests in a time span. */
export function gapsIn(served: readonly Served[], fromMs: number, toMs: number): readonly Gap[] {
  const times = [fromMs, ...served.map(({ atMs }) => atMs).filter((atMs) => atMs > fromMs && atMs < toMs), toMs];
  return times.slice(1).map((atMs, before) => ({ fromMs: times[before] ?? atMs, toMs: atMs }));
}

/** A recovery keeps the writes up to `revision`, and continues at the much higher `nextRevision`. */
export interface Recovery {
  readonly revision: number;
  readonly nextRevision: number;
}

/** Splits the missing acknowledged writes into those whose loss `recover` announced, and the rest. */
export function missingWrites(served: readonly Served[], stored: ReadonlySet<string>, recovery: Recovery | undefined) {
  const missing = served.filter(({ number, revision }) => revision > 0 && !stored.has(`w-${number}`));
  const isNamed = ({ revision }: Served): boolean =>
    recovery !== undefined && revision > recovery.revision && revision < recovery.nextRevision;
  return { named: missing.filter(isNamed), lost: missing.filter((one) => !isNamed(one)) };
}
