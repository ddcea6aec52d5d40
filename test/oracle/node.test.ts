import { IS_LONG_RUN, sampleUnlessLong } from "../kit/long.js";
import { apiFiles } from "./api.js";
import { testFolder } from "./folder.js";

/** The other topics also run on real containers in test/integration and test/node/kubelet/fields. */
const SAMPLE = ["hooks", "init", "life", "probe"].map((topic) => `${topic}.a.scn`);

testFolder("node", { files: sampleUnlessLong(apiFiles("node"), SAMPLE), clusters: IS_LONG_RUN ? 3 : 2 });
