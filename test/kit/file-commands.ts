import { afterAll } from "vitest";
import { shareCommandProcesses, stopCommandHosts } from "./commands.js";

// This runs before each test file.
shareCommandProcesses();
afterAll(stopCommandHosts);
