import { sampleUnlessLong } from "../kit/long.ts";
import { apiFiles } from "./api.ts";
import { testFolder } from "./folder.ts";

/** The other files take the same path through defaults and validation with rarer kinds. */
const SAMPLE = ["batch", "core-small", "pod", "service", "workload-apps"].map((topic) => `${topic}.a.jsonl`);

testFolder("corpus", { files: sampleUnlessLong(apiFiles("corpus"), SAMPLE) });
