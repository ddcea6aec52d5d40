// Tier change: it is costly, but checks what many changes can break.
import { testFolder } from "./folder.js";

testFolder("http");
