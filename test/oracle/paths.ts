import { resolve } from "node:path";
import { bundleOf } from "../kit/bundle.ts";

// Paths are relative to the working directory (the project's root), because `npm run oracle` runs this file from a bundle.
export const SCENARIOS = resolve("test/oracle/scenarios");
export const DIFFERENCES = resolve("test/oracle/differences.txt");
/** The player's program. It is a process of its own, so that it can run in a node's network namespace. */
export const player = (): string => bundleOf("test/oracle/player/main.ts");
