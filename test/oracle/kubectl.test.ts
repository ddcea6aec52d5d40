import { sampleUnlessLong } from "../kit/long.ts";
import { apiFiles } from "./api.ts";
import { testFolder } from "./folder.ts";

/** The other files lead further commands of kubectl to the verbs that the folder http checks. */
const SAMPLE = ["apply", "delete", "describe", "get", "nodes", "rollout"].map((topic) => `kc-${topic}.a.scn`);

testFolder("kubectl", { files: sampleUnlessLong(apiFiles("kubectl"), SAMPLE) });
