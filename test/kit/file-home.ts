import { mkdtempSync } from "node:fs";
import { homedir } from "node:os";
import { join } from "node:path";
import { HOME, MADE } from "./home.ts";

// Before each test file: one with a home to itself waits for no other's kubeconfig, and reads no other's clusters.
process.env[HOME] = mkdtempSync(join(process.env[MADE] ?? homedir(), "file-"));
