import { testFolder } from "./folder.js";

testFolder("loops", { clusters: 2 });
