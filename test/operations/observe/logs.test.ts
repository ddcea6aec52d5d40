import { appendFileSync, mkdirSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { logPath } from "../../../src/cluster/directory/index.ts";
import { turnOver } from "../../../src/cluster/processes/own-log.ts";
import { defaultClusterSpec } from "../../../src/cluster/settings/index.ts";
import { openMasterLogs } from "../../../src/operations/observe/index.ts";
import { folderFor } from "../../kit/folder.ts";

test("logs are merged by time, and followed across unfinished lines and rotations", () => {
  const dataDir = folderFor("trimast-logs-");
  writeFileSync(join(dataDir, "cluster.json"), JSON.stringify({ formatVersion: 1, spec: defaultClusterSpec(3), origin: "", masters: [] }));
  mkdirSync(join(dataDir, "logs"));
  const log = (name: string, second: number, text: string) =>
    appendFileSync(logPath(dataDir, name), `2030-01-01T00:00:0${second}.000Z ${text}`);
  log("m2", 1, "rotated\n");
  turnOver(logPath(dataDir, "m2"), 1);
  log("m1", 2, "error\n  at stack\n");
  log("m2", 3, "between\n");
  log("m1", 4, "un");
  const read = openMasterLogs(dataDir, []);
  const next = () => read().map(({ master, text }) => `${master} ${text.split(" ").at(-1)}`);
  expect(next()).toEqual(["m2 rotated", "m1 error", "m1 stack", "m2 between"]);

  appendFileSync(logPath(dataDir, "m1"), "finished\n");
  turnOver(logPath(dataDir, "m1"), 1);
  log("m3", 5, "first\n");
  log("m1", 6, "new\n");
  expect([next(), next()]).toEqual([["m1 unfinished", "m3 first", "m1 new"], []]);
  expect(openMasterLogs(dataDir, ["m3"])()).toHaveLength(1);
  expect(() => openMasterLogs(dataDir, ["m9"])).toThrow("m9");
});
