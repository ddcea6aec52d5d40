// `npm run windows` installs the packed package and runs journey.ts, without containers, on the Windows build of Node.js under Wine. It
// needs `wine`, and the directory of that build in WINDOWS_NODE.
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { existsSync, mkdirSync, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join, resolve } from "node:path";
import { CLIENT, copyClient, ODD_ARGUMENTS, travel } from "./journey.ts";
import { Project } from "./project.ts";

/** Unlike the real cmd.exe, Wine's expands variables again in the value of `%*`, so arguments with `%` are left out. */
const BATCH_ARGUMENTS = ODD_ARGUMENTS.filter((argument) => !argument.includes("%"));

const run = (program: string, args: readonly string[], options: object = {}): string =>
  execFileSync(program, args, { encoding: "utf8", stdio: ["ignore", "pipe", "inherit"], ...options });

function windowsNode(): string {
  const folder = process.env["WINDOWS_NODE"];
  assert(folder && existsSync(join(folder, "node.exe")), "set WINDOWS_NODE to the unpacked Windows archive of Node.js 26");
  return resolve(folder);
}

function installPackage(project: Project, base: string): void {
  const archive = run("npm", ["pack", "--silent", "--pack-destination", base]).trim().split("\n").at(-1) ?? "";
  project.write("package.json", JSON.stringify({ private: true, scripts: { test: `node ${CLIENT} arguments` } }));
  run("npm", ["install", "--os=win32", "--cpu=x64", "--ignore-scripts", join(base, archive)], { cwd: project.directory });
  copyClient(project);
}

async function runBatchFiles(project: Project): Promise<void> {
  const inCluster = (...command: readonly string[]) => project.trimast("run", "--masters", "1", "--nodes", "0", "--", ...command);
  assert.match(await inCluster("npm", "test"), /^\[\]\s*$/m);
  project.write("my e2e.cmd", `@node ${CLIENT} arguments %*\r\n`);
  const output = await inCluster("./my e2e", ...BATCH_ARGUMENTS);
  assert.ok(output.includes(JSON.stringify(BATCH_ARGUMENTS)), output);
}

const node = windowsNode();
const base = mkdtempSync(join(tmpdir(), "trimast-wine-"));
const wine = { WINEPREFIX: join(base, "wine"), WINEDEBUG: "-all", WINEPATH: `Z:${node.replaceAll("/", "\\")}`, LANG: "C.UTF-8" };
const env = { PATH: process.env["PATH"], HOME: base, ...wine };
// Node.js under Wine cannot write to the sockets that it gets as outputs, so it writes to files.
const throughFiles = 'o=$(mktemp "$HOME/out.XXXXXX"); wine "$@" >"$o" 2>&1 & trap "kill $!" TERM; wait $!; c=$?; cat "$o"; exit $c';
const project = new Project(join(base, "Meine Projekte ü"), { node: ["sh", "-c", throughFiles, "sh", join(node, "node.exe")], env });
try {
  mkdirSync(project.directory);
  installPackage(project, base);
  run("wine", ["winecfg", "-v", "win10"], { env, stdio: "ignore" });
  await travel(project, { node: "node", progress: (step) => console.log(`  ${step}`) });
  console.log("  batch files");
  await runBatchFiles(project);
  console.log("the journey passed under Wine");
} finally {
  spawnSync("wineserver", ["-k"], { env });
  spawnSync("wineserver", ["-w"], { env });
  rmSync(base, { recursive: true, force: true });
}
