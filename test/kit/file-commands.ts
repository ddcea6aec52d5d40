import { afterAll } from "vitest";
import { shareCommandProcesses, stopCommandHosts } from "./commands.ts";

// This runs before each test file.
shareCommandProcesses();
afterAll(stopCommandHosts);
