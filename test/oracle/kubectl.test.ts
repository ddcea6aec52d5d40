import { testFolder } from "./folder.js";

testFolder("kubectl");
