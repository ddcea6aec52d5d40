import { testFolder } from "./folder.js";

testFolder("http");
