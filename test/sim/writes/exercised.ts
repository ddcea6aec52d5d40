import { VERBS } from "./writers.ts";

/** Even a short run must hit each of these counters. Otherwise it would pass without testing that case. */
export const EXERCISED: readonly string[] = [
  ...VERBS.map((verb) => `stored: ${verb}`),
  ...["notStored: 404", "notStored: 409", "unknown: 504", "call: repeated", "gave up: by disconnecting", "gave up: by timeout"],
  ...["webhook: slow", "master: steps aside", "list: all", "list: selected"],
  ...["get: found", "get: not found", "watch: initial events"],
  ...["watch: ADDED", "watch: MODIFIED", "watch: DELETED", "watch: BOOKMARK"],
];
