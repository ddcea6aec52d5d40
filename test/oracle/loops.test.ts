import { sampleUnlessLong } from "../kit/long.ts";
import { apiFiles } from "./api.ts";
import { testFolder } from "./folder.ts";

/** test/beside also compares the controllers and the scheduler with those of Kubernetes. */
const SAMPLE = ["dep", "gc", "job", "ns"].map((topic) => `${topic}.a.scn`);

testFolder("loops", { files: sampleUnlessLong(apiFiles("loops"), SAMPLE), clusters: 2 });
