import { execFileSync } from "node:child_process";
import { join } from "node:path";
import { describe, expect, test } from "vitest";
import { ERRORS } from "../../src/cli/errors.ts";
import { addDataDirToHint, addNpxIfNeeded, shellQuote, typedDataDir } from "../../src/cli/hints.ts";
import { clustersFolder } from "../../src/cluster/directory/index.ts";
import { resolveFix } from "../../src/cluster/settings/advice.ts";
import { missingProgram } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { IS_WINDOWS } from "../kit/systems.ts";

/** Where `--name blue` leads. */
const BLUE = join(clustersFolder(), "blue");

// A real sh reads them.
describe.skipIf(IS_WINDOWS)("words for a shell", () => {
  test.each(["plain/path-1.db", "my friend's data", "a;rm b", "$HOME", "`x`", "tab\there", "ü", "", "--x=*", 'a"b\\'])(
    "%j is one word",
    (word) => {
      expect(execFileSync("/bin/sh", ["-c", `printf %s ${shellQuote(word)}`], { encoding: "utf8" })).toBe(word);
    },
  );

  test.skipIf(lacks(missingProgram("bash"))).each(["e\u001b[31m", "a\r\n::error::b", "it's\\n\n", "\u0085é\u007f1"])(
    "%j is printed without control characters, and is the same word when pasted",
    (word) => {
      expect(shellQuote(word)).not.toMatch(/\p{Cc}/u);
      expect(execFileSync("bash", ["--norc", "-c", `printf %s ${shellQuote(word)}`], { encoding: "utf8" })).toBe(word);
    },
  );
});

describe("the user's words in hints", () => {
  const underNpx = { npm_lifecycle_script: "trimast" };
  test.each(["/my trimast demo/data", "/it's trimast up", "/a, or trimast status; b", "/$& trimast down\n"])(
    "stay as they are: %j",
    (path) => {
      const quoted = shellQuote(path);
      expect(addDataDirToHint(`m1's gone: trimast snapshot save ${quoted}, then trimast down`, path, underNpx)).toBe(
        `m1's gone: npx trimast snapshot save --data-dir ${quoted} ${quoted}, then npx trimast down --data-dir ${quoted}`,
      );
      expect(addDataDirToHint(`no master runs in ${path}`, path, underNpx)).toBe(`no master runs in ${path}`);
    },
  );
  test("stay as they are in a path without quotes", () => {
    const hint = "remove /srv/trimast up and /srv/my trimast status/file";
    expect(addDataDirToHint(hint, "D", underNpx)).toBe(hint);
  });
});

describe("commands in hints", () => {
  test.each([
    ["npx trimast", "'trimast' 'kill' 'leader'", "npx trimast start m2 or npx trimast down"],
    ["npm start", "node dist/trimast.js up", "npx trimast start m2 or npx trimast down"],
    ["a script of a project", "vitest run", "trimast start m2 or npx trimast down"],
    ["trimast on the path", undefined, "trimast start m2 or npx trimast down"],
  ])("can be typed after %s", (_, script, says) => {
    expect(addNpxIfNeeded("trimast start m2 or npx trimast down", { npm_lifecycle_script: script })).toBe(says);
  });

  test.each([
    { hint: "trimast start m2", says: "trimast start --data-dir D m2" },
    { hint: "trimast down, or end that process", says: "trimast down --data-dir D, or end that process" },
    {
      hint: "trimast up --data-dir OTHER, or trimast reset to start afresh",
      says: "trimast up --data-dir OTHER, or trimast reset --data-dir D to start afresh",
    },
    { hint: "trimast kubectl get nodes", says: "trimast kubectl --data-dir D get nodes" },
    { hint: "trimast etcdctl alarm disarm", says: "trimast etcdctl --data-dir D alarm disarm" },
    { hint: "trimast etcdctl member remove ID --endpoints=M", says: "trimast etcdctl member remove ID --endpoints=M" },
    { hint: "trimast kv put hello world", says: "trimast kv put --data-dir D hello world" },
    { hint: "trimast kv lease list", says: "trimast kv lease list --data-dir D" },
    { hint: "trimast status      trimast down", says: "trimast status --data-dir D      trimast down --data-dir D" },
    { hint: "trimast up --help", says: "trimast up --help" },
    { hint: "trimast explain TE0401", says: "trimast explain TE0401" },
    { hint: "trimast snapshot status b.db", says: "trimast snapshot status b.db" },
  ])("$hint", ({ hint, says }) => {
    expect(addDataDirToHint(hint, "D", {})).toBe(says);
    expect(addDataDirToHint(hint, ".trimast", {})).toBe(hint);
    expect(addDataDirToHint(hint, "D", { TRIMAST_DATA_DIR: "D" })).toBe(hint);
  });

  test("the usual directory is named where the environment says another", () => {
    expect(addDataDirToHint("trimast up", ".trimast", { TRIMAST_DATA_DIR: "D" })).toBe("trimast up --data-dir .trimast");
  });

  test.each([
    { hint: "trimast up", says: "trimast up --name blue" },
    {
      hint: "trimast start m2      or      trimast start --all",
      says: "trimast start --name blue m2      or      trimast start --name blue --all",
    },
    { hint: "trimast kv get a --name green", says: "trimast kv get a --name green" },
    // Their --name is another.
    { hint: "trimast image import a.tar", says: `trimast image import --data-dir ${shellQuote(BLUE)} a.tar` },
    { hint: "trimast master --name m1", says: `trimast master --data-dir ${shellQuote(BLUE)} --name m1` },
  ])("$hint of a cluster with a name", ({ hint, says }) => {
    expect(addDataDirToHint(hint, BLUE, {})).toBe(says);
    expect(addDataDirToHint(hint, BLUE, { TRIMAST_NAME: "blue" })).toBe(hint);
  });

  test("every fix of the table can be given a directory once", () => {
    for (const { fix } of Object.values(ERRORS)) {
      const given = addDataDirToHint(resolveFix(fix, "up"), "a b", {});
      expect(addDataDirToHint(given, "a b", {})).toBe(given);
    }
  });

  test.each([
    [["status", "--data-dir", "x"], "x"],
    [["status", "--data-dir=y z"], "y z"],
    [["status"], undefined],
    [["etcd", "--data-dir", "x"], undefined],
    [["status", "--name", "blue"], BLUE],
    [["image", "import", "--name", "shop", "--cluster", "blue"], BLUE],
    [["master", "--name", "m1"], undefined],
    [["master", "--name", "m1", "--data-dir", "x"], "x"],
  ])("%j names %s", (args, dataDir) => {
    expect(typedDataDir(args)).toBe(dataDir);
  });
});
