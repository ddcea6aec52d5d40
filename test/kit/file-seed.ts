import fc from "fast-check";
import { RUN_SEED } from "./seeds.js";

// Before each test file: properties draw their values from the run's seed, and settings of the previous file in this process end.
fc.configureGlobal({ seed: RUN_SEED });
