import { expect, test } from "vitest";
import { findCommittedRevision } from "../../../src/operations/recover/committed-revision.ts";

const named = (reason: string): string => `/backups/a_2026-01-02T030405.678Z_${reason}_0.5.0.db`;

test.each([
  { name: "an ordinary backup", path: named("scheduled"), recorded: undefined, expected: 90 },
  { name: "a snapshot that a user named", path: "/last.db", recorded: undefined, expected: 90 },
  { name: "a recovery's backup, also under another name", path: "/copy.db", recorded: 87, expected: 87 },
  { name: "a recovery's backup of an earlier release", path: named("recovery"), recorded: undefined, expected: undefined },
  { name: "a record beyond the snapshot", path: named("recovery"), recorded: 91, expected: undefined },
  { name: "a record that is no number", path: named("recovery"), recorded: {} as number, expected: undefined },
])("the committed revision of $name is $expected", ({ path, recorded, expected }) => {
  const cluster = recorded === undefined ? {} : { committedRevision: recorded };
  expect(findCommittedRevision({ path, revision: 90 }, cluster)).toBe(expected);
});
