import { testFolder } from "./folder.js";

testFolder("node", { clusters: 3 });
