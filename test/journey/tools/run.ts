// Installs the packed archive with each package manager, and runs the guide's programs with each tool. The managers, Python, Bun and Deno
// must be on the PATH.
import { execFileSync } from "node:child_process";
import { mkdirSync, mkdtempSync, readdirSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { CHECKS, type CheckName, runCheck, writePrograms } from "./checks.ts";

const LIBRARIES = "vitest vite jest esbuild @grpc/grpc-js @grpc/proto-loader";
/** These do not depend on the package manager. */
const ONLY_WITH_NPM: readonly string[] = ["pytest", "Bun", "Deno", "the CommonJS copy"] satisfies CheckName[];

/** The settings are those of the table in docs/setup/install.md. */
const MANAGERS = {
  // `npm exec sh` would download a package of that name, unless `sh` is in the same folder as Node.js.
  npm: { install: "npm install", shell: ["npm", "run", "--silent", "env", "--", "sh", "-c"], files: {} },
  pnpm: { install: "pnpm add", shell: ["pnpm", "exec", "sh", "-c"], files: { "pnpm-workspace.yaml": "strictDepBuilds: false\n" } },
  yarn: { install: "yarn add", shell: ["yarn", "exec", "sh", "-c"], files: {} },
};

interface ToolsOptions {
  /** All are used if this is empty. */
  readonly managers: readonly string[];
  readonly only: readonly string[] | undefined;
  readonly progress: (line: string) => void;
}

function select<T>(table: Readonly<Record<string, T>>, names: readonly string[] = []): readonly [string, T][] {
  const unknown = names.find((name) => !(name in table));
  if (unknown !== undefined) throw new Error(`no ${unknown}; there are: ${Object.keys(table).join(", ")}`);
  return Object.entries(table).filter(([name]) => names.length === 0 || names.includes(name));
}

/** Returns the names of the cells that failed. */
export async function runTools({ managers, only, progress }: ToolsOptions): Promise<readonly string[]> {
  const [selectedManagers, checks] = [select(MANAGERS, managers), select(CHECKS, only)];
  const folder = mkdtempSync(join(tmpdir(), "trimast-tools-"));
  const failed: string[] = [];
  const report = (cell: string, failure: string | undefined): boolean => {
    progress(`${cell}: ${failure === undefined ? "ok" : `FAILED\n${failure}`}`);
    if (failure !== undefined) failed.push(cell);
    return failure === undefined;
  };
  try {
    execFileSync("npm", ["pack", "--silent", "--pack-destination", folder]);
    const [archive] = readdirSync(folder);
    for (const [manager, { install, shell, files }] of selectedManagers) {
      const place = { cwd: join(folder, manager), env: process.env, shell };
      mkdirSync(place.cwd);
      for (const [name, text] of Object.entries({ "package.json": '{ "private": true }', ...files }))
        writeFileSync(join(place.cwd, name), text);
      writePrograms(process.cwd(), place.cwd);
      const installation = { command: `${install} trimast@file:../${archive} ${LIBRARIES}`, output: /./ };
      if (!report(`${manager}, installation`, await runCheck(installation, { ...place, shell: undefined }))) continue;
      for (const [name, check] of checks)
        if (manager === "npm" || !ONLY_WITH_NPM.includes(name)) report(`${manager}, ${name}`, await runCheck(check, place));
    }
    return failed;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
