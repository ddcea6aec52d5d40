import { describe, expect, test } from "vitest";

/** One decision of a controller: where Kubernetes makes it, the state that it is about, that state, and what follows in words. */
export type Decision<State> = readonly [at: string, state: string, given: State, then: string];

/** Goes through a controller's decisions, none left out. `decide` says in words what the plan is for a state. */
export function decisions<State>(
  controller: string,
  decide: (given: State) => string | Promise<string>,
  rows: readonly Decision<State>[],
): void {
  describe(controller, () => {
    test.each(rows)("%s: %s", async (_at, _state, given, then) => {
      expect(await decide(given)).toBe(then);
    });
  });
}
/** What a plan does, part by part; parts without content are left out. */
export const words = (...parts: readonly (string | false | undefined)[]): string => {
  const said = parts.filter((part) => part !== false && part !== undefined && part !== "");
  return said.length === 0 ? "nothing" : said.join("; ");
};
