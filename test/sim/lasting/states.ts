import type { Random } from "../../../src/lib/base/index.ts";
import { pick } from "../weather.ts";

/** Masters are numbered, and number 0 is the Raft leader when the faults begin. */
export type Fault =
  | { readonly kind: "down" | "paused" | "hung disk"; readonly master: number }
  | { readonly kind: "cut" | "one-way cut"; readonly master: number; readonly peer: number };

export interface FaultyState {
  readonly size: number;
  /** The master that holds the Leases when the faults begin. By symmetry, it is 0 or 1. */
  readonly holder: number;
  readonly faults: readonly Fault[];
}

const numbers = (size: number): readonly number[] => Array.from({ length: size }, (_, i) => i);
const endsOf = (fault: Fault): readonly number[] => ("peer" in fault ? [fault.master, fault.peer] : [fault.master]);
const placeOf = (fault: Fault): string => endsOf(fault).toSorted().join("-");
const describeFault = (fault: Fault): string => `${fault.kind} ${fault.kind === "cut" ? placeOf(fault) : endsOf(fault).join(">")}`;
export const describeState = ({ holder, faults }: FaultyState): string =>
  `holder ${holder}, ${faults.map(describeFault).sort().join(", ")}`;

function singleFaults(size: number): readonly Fault[] {
  return numbers(size).flatMap((master): Fault[] => [
    ...(["down", "paused", "hung disk"] as const).map((kind) => ({ kind, master })),
    ...numbers(size).flatMap((peer): Fault[] => (peer > master ? [{ kind: "cut", master, peer }] : [])),
    ...numbers(size).flatMap((peer): Fault[] => (peer === master ? [] : [{ kind: "one-way cut", master, peer }])),
  ]);
}

/** A process or a link has one fault at a time, and the links of a process that does not run make no difference. */
function hides(fault: Fault, other: Fault): boolean {
  return placeOf(fault) === placeOf(other) || ((fault.kind === "down" || fault.kind === "paused") && endsOf(other).includes(fault.master));
}

function allStates(size: number): readonly FaultyState[] {
  const singles = singleFaults(size);
  const pairs = singles.flatMap((a, i) => singles.slice(i + 1).flatMap((b) => (hides(a, b) || hides(b, a) ? [] : [[a, b]])));
  return [...singles.map((fault) => [fault]), ...pairs].flatMap((faults) => [0, 1].map((holder) => ({ size, holder, faults })));
}

/** If the leader of three holds the Leases, its followers are interchangeable. */
function isCanonical(state: FaultyState): boolean {
  const swap = (master: number): number => (3 - master) % 3;
  const faults = state.faults.map((fault) => ({
    ...fault,
    master: swap(fault.master),
    ...("peer" in fault && { peer: swap(fault.peer) }),
  }));
  return state.holder !== 0 || describeState(state) <= describeState({ ...state, faults });
}

/** Every state of three masters with one or two faults, up to symmetry. */
export const STATES_OF_THREE = allStates(3).filter(isCanonical);

/** The first seeds enumerate the states of three masters. All others draw a state of five. */
export const stateOf = (seed: number, random: Random): FaultyState => STATES_OF_THREE[seed] ?? pick(random, allStates(5));

/** Returns whether some sound master has sound links to enough others to be their leader. */
export function hasConnectedMajority({ size, faults }: FaultyState): boolean {
  const isFaulty = (...ends: number[]): boolean => faults.some((fault) => placeOf(fault) === ends.sort().join("-"));
  const sound = numbers(size).filter((master) => !isFaulty(master));
  return sound.some((master) => sound.filter((peer) => !isFaulty(master, peer)).length > size / 2);
}
