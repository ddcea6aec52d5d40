import { IS_LONG_RUN, sampleUnlessLong } from "../kit/long.ts";
import { apiFiles } from "./api.ts";
import { testFolder } from "./folder.ts";

/** The long run plays the other topics. */
const SAMPLE = ["hooks", "life"].map((topic) => `${topic}.a.scn`);

testFolder("node", { files: sampleUnlessLong(apiFiles("node"), SAMPLE), clusters: IS_LONG_RUN ? 3 : 2 });
