import type { Call, Period } from "../calls/index.ts";
import { lengthOf, type Outage } from "../experience/index.ts";
import { formatShortDuration } from "../table/index.ts";
import type { ClientId, Occurrence } from "./finding.ts";
import type { OutageCause } from "./kinds.ts";
import { measureOverlap } from "./premises.ts";

// Names the cause of an outage, and judges it against `--max-wait`.

export type MasterState = "down" | "paused" | "cut off";

/** Describes a fault as far as it concerns outages. Its times are Infinity until it has reached that stage. */
export interface FaultPeriod {
  readonly victims: readonly string[];
  /** This is undefined if the fault leaves its victims serving. */
  readonly state: MasterState | undefined;
  readonly startMs: number;
  readonly endMs: number;
  readonly healedMs: number;
  /** No master serves this part of a client's traffic. */
  readonly withholds?: "calls" | "renewals" | "events" | undefined;
  /** The fault is aimed at these instances. */
  readonly services?: readonly string[] | undefined;
}

function findCause(
  { call, failures, endMs, wasServedElsewhere }: Outage,
  fault: Omit<FaultPeriod, "healedMs"> | undefined,
): OutageCause | undefined {
  const state = fault?.victims.includes(call.master) ? fault.state : undefined;
  if (failures > 1 && state === undefined) return undefined;
  if (failures > 1) return wasServedElsewhere ? "stalled calls" : "no failover";
  if (state === undefined || state === "down") return "long wait";
  // No deadline would end a stream that is meant to stay open.
  if (call.expects !== "response") return state === "paused" ? "no pings" : "no leader required";
  return call.hasDeadline || failures > 0 || endMs < (fault?.endMs ?? 0) ? "long wait" : "no deadline";
}

const formatTarget = ({ call, keys }: Outage): string => `${call.method}${keys && ` of ${keys}`}`;

/** Returns a finding without its level. */
export function describeOutage(outage: Outage, client: ClientId, fault: Omit<FaultPeriod, "healedMs"> | undefined) {
  const { call, failures, startMs } = outage;
  const length = formatShortDuration(lengthOf(outage));
  const where = call.master && ` at ${call.master}`;
  const text =
    failures > 1
      ? `had every ${formatTarget(outage)} fail for ${length} (${failures} calls${where && `, the last${where}`})`
      : `waited ${length} for ${formatTarget(outage)}${where}`;
  return { kind: "outage", cause: findCause(outage, fault), client, text, atMs: Math.max(startMs, fault?.startMs ?? 0) } as const;
}

const isRenewal = ({ expects, method }: Call): boolean => expects === "renewal" || /lease\/keepalive| leases$/.test(method);

/** No client can be blamed for the time in which there was no quorum, all masters withheld what it waited for, or a fault was aimed at it. */
function listUnavoidable(
  { withholds, services, startMs, healedMs }: FaultPeriod,
  { call }: Outage,
  heldUntilMs: number,
): readonly Period[] {
  if (services?.includes(call.instance) || withholds === "calls" || (withholds === "renewals" && isRenewal(call)))
    return [{ startMs, endMs: healedMs }];
  return withholds === "events" ? [{ startMs, endMs: Math.min(healedMs, heldUntilMs) }] : [];
}

interface Limit {
  readonly maxWaitMs: number;
  /** These faults overlap the outage. */
  readonly faults: readonly FaultPeriod[];
  /** In these periods, the machine was stalled or no quorum served. */
  readonly excused: readonly Period[];
  /** This is given for an event: the time until which its watch was open and silent. */
  readonly heldUntilMs?: number | undefined;
}

export function judgeAgainstLimit(
  outage: Outage,
  client: ClientId,
  { maxWaitMs, faults, excused, heldUntilMs = 0 }: Limit,
): Occurrence | undefined {
  const unavoidableMs = measureOverlap([...excused, ...faults.flatMap((fault) => listUnavoidable(fault, outage, heldUntilMs))], outage);
  if (lengthOf(outage) - unavoidableMs <= maxWaitMs) return undefined;
  const described = describeOutage(outage, client, faults.find(({ victims }) => victims.includes(outage.call.master)) ?? faults[0]);
  return {
    ...described,
    level: "failure",
    exceedsLimit: true,
    text: `${described.text}, and --max-wait is ${formatShortDuration(maxWaitMs)}`,
  };
}
