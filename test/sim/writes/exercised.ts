import { VERBS } from "./writers.js";

/** What even a short run must have counted: a history without these proves nothing about them. */
export const EXERCISED: readonly string[] = [
  ...VERBS.map((verb) => `stored: ${verb}`),
  ...["notStored: 404", "notStored: 409", "unknown: 504", "call: repeated", "gave up: by disconnecting", "gave up: by timeout"],
  ...["webhook: slow", "master: steps aside", "list: all", "list: selected"],
  ...["get: found", "get: not found", "watch: initial events"],
  ...["watch: ADDED", "watch: MODIFIED", "watch: DELETED", "watch: BOOKMARK"],
];
