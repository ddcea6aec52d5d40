import { resolve } from "node:path";

export const SCENARIOS = resolve("test/oracle/scenarios");
export const DIFFERENCES = resolve("test/oracle/differences.txt");
/** The player's program. It is a process of its own, so that it can run in a node's network namespace. */
export const PLAYER = resolve("test/oracle/player/main.ts");
