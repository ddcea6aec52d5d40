export const FAULTS = ["kill", "pause", "partition", "lost majority"] as const;
export type Fault = (typeof FAULTS)[number];
export type Outcome = "survives" | "stalls" | "skips";

/**
 * What becomes of each client of `test/libraries/bugs`, in the order of `FAULTS`. The first three faults hit the client's master and last.
 * In the fourth, the other two masters die and return.
 */
const TABLE = {
  "model-watch": ["survives", "survives", "survives", "survives"],
  watcher: ["survives", "survives", "survives", "survives"],
  reader: ["survives", "survives", "survives", "survives"],
  "one-endpoint": ["stalls", "stalls", "stalls", "survives"],
  "no-deadline": ["survives", "stalls", "survives", "survives"],
  "no-leader": ["survives", "survives", "stalls", "survives"],
  "no-revision": ["skips", "skips", "skips", "skips"],
} as const satisfies Record<string, readonly [Outcome, Outcome, Outcome, Outcome]>;

export type ClientName = keyof typeof TABLE;
export const CLIENTS = Object.keys(TABLE);
export const SCOPE = "jobs/";

export type Outcomes = Readonly<Record<string, Outcome | undefined>>;
export const expectedOutcomes = (fault: Fault): Outcomes =>
  Object.fromEntries(Object.entries(TABLE).map(([name, row]) => [name, row[FAULTS.indexOf(fault)]]));
