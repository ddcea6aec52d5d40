import { sampleUnlessLong } from "../kit/long.js";
import { apiFiles } from "./api.js";
import { testFolder } from "./folder.js";

/** The other files lead further commands of kubectl to the verbs that the folder http checks. */
const SAMPLE = ["apply", "delete", "describe", "get", "nodes", "rollout"].map((topic) => `kc-${topic}.a.scn`);

testFolder("kubectl", { files: sampleUnlessLong(apiFiles("kubectl"), SAMPLE) });
