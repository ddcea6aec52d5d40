import { CHOICES_MAX } from "./limits.ts";

/** Called when the search on a node begins. The result says whether that search may go on after so many choices. */
export type Patience = () => (choices: number) => boolean;

/** Equal arguments give equal results: the default. */
export const byChoices: Patience = () => (choices) => choices <= CHOICES_MAX;
/** For profiles that set filterTimeout. */
export const byTime =
  (limitMs: number, nowMs: () => number): Patience =>
  () => {
    const endMs = nowMs() + limitMs;
    return () => nowMs() < endMs;
  };
