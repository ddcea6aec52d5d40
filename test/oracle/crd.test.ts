import { sampleUnlessLong } from "../kit/long.ts";
import { apiFiles } from "./api.ts";
import { testFolder } from "./folder.ts";

/** These follow a custom resource through its life. The other files vary its schema and the requests. */
const SAMPLE = ["apply", "celrules", "defaults", "life", "scale", "versions"].map((topic) => `crd-${topic}.a.scn`);

testFolder("crd", { files: sampleUnlessLong(apiFiles("crd"), SAMPLE) });
