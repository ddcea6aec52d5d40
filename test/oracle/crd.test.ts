import { sampleUnlessLong } from "../kit/long.js";
import { apiFiles } from "./api.js";
import { testFolder } from "./folder.js";

/** These follow a custom resource through its life. The other files vary its schema and the requests. */
const SAMPLE = ["apply", "celrules", "defaults", "life", "scale", "versions"].map((topic) => `crd-${topic}.a.scn`);

testFolder("crd", { files: sampleUnlessLong(apiFiles("crd"), SAMPLE) });
