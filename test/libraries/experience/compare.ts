import type { ChaosJson } from "../../../src/cli/chaos/json.ts";

/** This is a line of a client's own log. A library does not always know whether a failed attempt had been sent. */
export interface Attempt {
  readonly startMs: number;
  readonly endMs: number;
  readonly sent: "yes" | "no" | "maybe";
  readonly error?: string;
}
type Fault = ChaosJson["faults"][number];

/** A client and the relay see the same moment at times that differ by up to this on a busy machine. */
const SKEW_MS = 250;
/** A client that finds no connection for this long must have that time in the report. */
const UNCONNECTED_MS_MIN = 2_000;

const longestOf = (attempts: readonly Attempt[]): number => Math.max(0, ...attempts.map(({ startMs, endMs }) => endMs - startMs));
const failuresOf = (attempts: readonly Attempt[]): readonly Attempt[] => attempts.filter(({ error }) => error !== undefined);

export interface Comparison {
  readonly line: string;
  readonly wrong: readonly string[];
}

/** Each figure of the report must lie between those of the attempts that certainly belong to the fault, and of those that may. */
export function compareFault(fault: Fault, attempts: readonly Attempt[]): Comparison {
  const name = `${fault.name} ${fault.masters.join()}`.trim();
  if (fault.experience === null) return { line: name, wrong: [`${name}: the relay recorded no call`] };
  const startMs = Date.parse(fault.startedAt);
  const healedMs = startMs + fault.durationMs + fault.recoveryMs;
  const during = (marginMs: number) => attempts.filter((one) => one.endMs >= startMs - marginMs && one.startMs <= healedMs + marginMs);
  const certain = during(-SKEW_MS).filter(({ sent }) => sent === "yes");
  const possible = during(SKEW_MS).filter(({ sent }) => sent !== "no");
  const { calls, failed, cancelled, longestWait, noConnectionMs } = fault.experience;
  const isEvent = longestWait?.method === "an event";
  const figures = [
    ["calls", certain.length, calls, possible.length],
    ["failed", failuresOf(certain).length, failed + cancelled, failuresOf(possible).length],
    // The time without a connection is part of a client's wait, but the report gives it separately.
    [
      "longest wait",
      Math.max(0, longestOf(certain) - (noConnectionMs ?? 0) - SKEW_MS),
      longestWait?.ms ?? 0,
      isEvent ? Number.POSITIVE_INFINITY : longestOf(possible) + SKEW_MS,
    ],
  ] as const;
  const describe = ([what, min, reported, max]: (typeof figures)[number]): string => `${what} ${reported} (logs: ${min} to ${max})`;
  const unsent = during(0).filter(({ sent }) => sent === "no");
  const unconnectedMs = Math.max(0, ...unsent.map(({ endMs }) => endMs)) - Math.min(...unsent.map((one) => one.startMs));
  const missesOutage = unconnectedMs >= UNCONNECTED_MS_MIN && fault.name.match(/kill|down/) !== null && noConnectionMs === null;
  return {
    line: `${name}: ${figures.map(describe).join(", ")}, no connection ${noConnectionMs ?? "-"} (${unsent.length} attempts not sent)`,
    wrong: [
      ...figures.filter(([, min, reported, max]) => reported < min || reported > max).map((figure) => `${name}: ${describe(figure)}`),
      ...(missesOutage ? [`${name}: no time without a connection is reported`] : []),
    ],
  };
}
