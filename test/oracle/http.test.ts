import { testFolder } from "./folder.ts";

testFolder("http");
