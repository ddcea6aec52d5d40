// Tier quick: it is cheap for its folder.
import { globSync, readFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { expect, test } from "vitest";
import { slashed } from "../kit/systems.ts";

const SRC = resolve(import.meta.dirname, "../../src");
/** Matches a path that is built from a data directory and a name, and captures the name up to its first variable part. */
const OWN_PATH = /\b(?:join|resolve)\(\s*(?:\w+\.)?(?:dataDir|clusterDir),\s*["`]([^"`$]+)/g;
/** Nodes mark their own folder, and `reset` has them remove it. */
const NODES_FOLDER = "node";
const EXCEPTIONS: Readonly<Record<string, string>> = {
  "cli/up/up.ts: logs": "The path only appears in a message.",
  "compat/etcd/conversion.ts: set-aside-log": "The advice suggests this folder to the user, who then owns it.",
  "operations/member-data/new-member.ts: backend": "LevelDB needs the native path of the folder that the store opens through its disk.",
};

test("paths in a data directory come from cluster/directory, whose table tells reset which files are Trimast's", () => {
  const files = globSync("**/*.ts", { cwd: SRC })
    .map(slashed)
    .filter((file) => !file.startsWith("cluster/directory/"));
  const paths = files.flatMap((file) =>
    [...readFileSync(join(SRC, file), "utf8").matchAll(OWN_PATH)].flatMap(([, name]) => (name === NODES_FOLDER ? [] : `${file}: ${name}`)),
  );
  expect(paths.filter((path) => !(path in EXCEPTIONS))).toEqual([]);
});
