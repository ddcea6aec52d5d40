import { overwriteReleasedBuffers } from "../../src/lib/base/index.ts";

// This runs before each test file and each simulation, so that code which reads a released buffer fails.
overwriteReleasedBuffers();
