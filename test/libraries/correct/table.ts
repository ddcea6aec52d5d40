// Lists correct programs of many shapes. Only they can show whether a verdict of `run --chaos` is a false alarm.
import { resolve } from "node:path";
import type { Row } from "../bugs/table.ts";
import { installClient } from "../install.ts";
import { GO } from "../subjects.ts";
import { consumeWithCheckpoints, fallBackToPolling, writeInTurns } from "./programs.ts";

const SOURCES = "test/libraries/correct";

const inGo = (name: string, watches = false): Row => ({
  name,
  side: "store",
  watches,
  install: () => [...installClient({ name: "programs-go", ...GO }, SOURCES), name],
});
const inPython = (name: string, watches = false): Row => ({
  name,
  side: "store",
  watches,
  install: () => ["python3", resolve(SOURCES, "programs.py"), name],
});

export const CORRECT_PROGRAMS: readonly Row[] = [
  inGo("go-election", true),
  inGo("go-request"),
  inGo("go-worker"),
  inGo("go-lock-queue"),
  inGo("go-monitor"),
  { ...inGo("go-operator", true), side: "api" },
  inPython("py-gateway"),
  inPython("py-poller", true),
  inPython("py-batch"),
  { name: "checkpoints", side: "store", watches: true, run: consumeWithCheckpoints },
  { name: "falls-back", side: "store", watches: true, run: fallBackToPolling },
  { name: "in-turns", side: "store", watches: false, run: writeInTurns },
  { name: "kv-put", side: "store", watches: false, run: async (context) => (await import("../bugs/shipped-store.ts")).putWithKv(context) },
];
