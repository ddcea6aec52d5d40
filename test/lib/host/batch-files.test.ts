import { expect, test } from "vitest";
import { buildBatchCommand, findBatchFile } from "../../../src/lib/host/programs/batch-files.ts";

// These tables check the lookup and quoting rules on any OS. `npm run windows` runs real batch files.

const FILES = [
  "C:\\node\\npm",
  "C:\\node\\npm.CMD",
  "C:\\node\\node.EXE",
  "C:\\my tools\\node.CMD",
  "C:\\app\\e2e.bat",
  "C:\\my tools\\x.CMD",
];
const lookup = { env: { Path: 'C:\\node;;"C:\\my tools"' }, cwd: "C:\\app", isFile: (path: string) => FILES.includes(path) };

test.each([
  ["npm", "C:\\node\\npm.CMD"],
  ["npm.CMD", "C:\\node\\npm.CMD"],
  ["x", "C:\\my tools\\x.CMD"],
  ["./e2e.bat", "C:\\app\\e2e.bat"],
  ["e2e.bat", "C:\\app\\e2e.bat"],
  ["node", undefined],
  ["absent", undefined],
])("%s is the batch file %s", (program, file) => expect(findBatchFile(program, lookup)).toBe(file));

test.each([
  ["--watch", "--watch"],
  ["", '""'],
  ["a&b", '"a&b"'],
  ['a" & calc', '"a"" & calc"'],
  ['a\\"b\\c', '"a\\\\""b\\c"'],
  ["C:\\a\\", '"C:\\a\\\\"'],
  ["%PATH%", '"%%cd:~,%PATH%%cd:~,%"'],
])("the argument %s is written as %s", (argument, written) =>
  expect(buildBatchCommand("C:\\x.cmd", [argument], {})[1].at(-1)).toBe(`""C:\\x.cmd" ${written}"`),
);

test("a line break is refused, because cmd.exe would drop the rest", () =>
  expect(() => buildBatchCommand("C:\\x.cmd", ["a\nb"], {})).toThrow("cannot contain a line break"));
