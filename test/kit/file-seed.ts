import * as fc from "fast-check";
import { RUN_SEED } from "./seeds.ts";

// This runs before each test file. It seeds fast-check with the run's seed, and resets any settings left by the previous file.
fc.configureGlobal({ seed: RUN_SEED });
