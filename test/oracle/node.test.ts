import { IS_LONG_RUN, sampleUnlessLong } from "../kit/long.ts";
import { apiFiles } from "./api.ts";
import { testFolder } from "./folder.ts";

/** The other topics also run on real containers in test/integration and test/node/kubelet/fields. */
const SAMPLE = ["hooks", "init", "life", "probe"].map((topic) => `${topic}.a.scn`);

testFolder("node", { files: sampleUnlessLong(apiFiles("node"), SAMPLE), clusters: IS_LONG_RUN ? 3 : 2 });
