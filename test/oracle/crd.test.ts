import { testFolder } from "./folder.js";

testFolder("crd");
