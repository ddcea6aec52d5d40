import type { Call } from "../calls/index.ts";
import { lengthOf, type Outage } from "../experience/index.ts";
import { formatShortDuration } from "../table/index.ts";
import type { ClientId, Occurrence } from "./finding.ts";
import type { FindingKind } from "./kinds.ts";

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

function findCause({ call, failures, endMs, wasServedElsewhere }: Outage, fault: Omit<FaultPeriod, "healedMs"> | undefined): FindingKind {
  const state = fault?.victims.includes(call.master) ? fault.state : undefined;
  if (failures > 1 && state === undefined) return "outage";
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
  return { kind: findCause(outage, fault), client, text, atMs: Math.max(startMs, fault?.startMs ?? 0) };
}

const isRenewal = ({ expects, method }: Call): boolean => expects === "renewal" || /lease\/keepalive| leases$/.test(method);

/** No client can be blamed for the time in which there was no quorum, all masters withheld what it waited for, or a fault was aimed at it. */
function countUnavoidableMs({ withholds, services, startMs, healedMs }: FaultPeriod, outage: Outage, heldUntilMs: number): number {
  const overlapUntil = (endMs: number): number => Math.max(0, Math.min(endMs, healedMs) - Math.max(outage.startMs, startMs));
  if (services?.includes(outage.call.instance)) return overlapUntil(outage.endMs);
  if (withholds === "events") return overlapUntil(heldUntilMs);
  return withholds === "calls" || (withholds === "renewals" && isRenewal(outage.call)) ? overlapUntil(outage.endMs) : 0;
}

interface Limit {
  readonly maxWaitMs: number;
  /** These faults overlap the outage. */
  readonly faults: readonly FaultPeriod[];
  /** This is given for an event: the time until which its watch was open and silent. */
  readonly heldUntilMs?: number | undefined;
}

export function judgeAgainstLimit(outage: Outage, client: ClientId, { maxWaitMs, faults, heldUntilMs = 0 }: Limit): Occurrence | undefined {
  const unavoidableMs = faults.reduce((sum, fault) => sum + countUnavoidableMs(fault, outage, heldUntilMs), 0);
  if (lengthOf(outage) - unavoidableMs <= maxWaitMs) return undefined;
  const described = describeOutage(outage, client, faults[0]);
  return {
    ...described,
    level: "failure",
    exceedsLimit: true,
    text: `${described.text}, and --max-wait is ${formatShortDuration(maxWaitMs)}`,
  };
}
