import type { Bugs, Crash } from "./member.ts";

/** Each number is a maximum for the whole cluster. */
export interface Bounds {
  /** The first term has a leader from the start, and the last one ends with its election. */
  readonly terms: number;
  readonly proposals: number;
  readonly crashes: number;
  readonly crashKinds: readonly Crash[];
  /** This counts the requests to lower a floor that the running leaders have taken. */
  readonly floorRequests: number;
  /** This many can be in flight at once. */
  readonly messages: number;
}

const DETECTED: readonly Crash[] = ["clean", "tornWrite", "knownLoss", "unknownLoss"];
export const SMALLEST: Bounds = { terms: 2, proposals: 1, crashes: 1, crashKinds: ["knownLoss"], floorRequests: 0, messages: 1 };

/** No committed entry may be lost within any of these bounds. Raising all numbers at once would take too many states. */
export const PROVEN: Readonly<Record<string, Bounds>> = {
  "one crash of any kind": { ...SMALLEST, crashKinds: [...DETECTED, "lossThatLooksTorn"], floorRequests: 1, messages: 2 },
  "two crashes": { ...SMALLEST, crashes: 2, crashKinds: DETECTED, messages: 2 },
  "two elections": { ...SMALLEST, terms: 3, proposals: 0, crashKinds: DETECTED },
};

/** Each of these bugs must lose a committed entry. Their bounds lie within those above. */
export const PLANTED = {
  ownVoteIgnoresFloor: SMALLEST,
  anyCandidateHasWholeTerm: SMALLEST,
  lossesUnlimited: { ...SMALLEST, crashes: 2, messages: 2 },
  floorLoweredToCommit: { ...SMALLEST, crashKinds: ["unknownLoss"], floorRequests: 1, messages: 2 },
} as const satisfies Partial<Record<keyof Bugs, Bounds>>;
