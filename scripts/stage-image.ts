// Copies the built programs into a folder that the Dockerfile lays over the image's root, and adds the commands `trimast`, `etcd` and `etcdctl`.
// Usage: node scripts/stage-image.ts FOLDER
import { cpSync, mkdirSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { MASTER_ENVIRONMENT, selectEngineFlags } from "../src/cluster/processes/engine-settings.ts";

const PACKAGE = "/opt/trimast";
const BIN = "/usr/local/bin";
const FILES = ["dist", "cluster-configs", "package.json", "package-lock.json", "LICENSE"];
/** The libraries for users' programs, and this machine's compiled code. */
const LEFT_OUT = ["dist/lib", "dist/commonjs", "dist/types", "dist/program/code"];

/**
 * Without these settings a member would start Node.js a second time to get them, and as PID 1 it would miss a SIGTERM at that moment.
 * With NODE_OPTIONS it still does so, because flags on the command line would override the user's.
 */
const launcher = (program: string, runsMember: string): string => `#!/bin/sh
${runsMember} && [ -z "$NODE_OPTIONS" ] || exec node ${program} "$@"
${Object.entries(MASTER_ENVIRONMENT)
  .map(([name, value]) => `export ${name}="\${${name}-${value}}"`)
  .join("\n")}
exec node ${selectEngineFlags().join(" ")} ${program} "$@"
`;
const LAUNCHERS = {
  etcd: launcher(`${PACKAGE}/etcd`, "true"),
  trimast: launcher(`${PACKAGE}/dist/trimast.js`, '[ "$1" = etcd ] || [ "$1" = master ]'),
};

const [root] = process.argv.slice(2);
if (root === undefined) throw new Error("usage: stage-image.ts FOLDER");
for (const file of FILES) cpSync(file, join(root, PACKAGE, file), { recursive: true, filter: (path) => !LEFT_OUT.includes(path) });
mkdirSync(join(root, BIN), { recursive: true });
symlinkSync("dist/trimast.js", join(root, PACKAGE, "etcd"));
symlinkSync(`${PACKAGE}/dist/trimast.js`, join(root, BIN, "etcdctl"));
for (const [name, text] of Object.entries(LAUNCHERS)) writeFileSync(join(root, BIN, name), text, { mode: 0o755 });
