import { testFolder } from "./folder.js";

testFolder("corpus");
