import { execFileSync } from "node:child_process";
import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readFileSync, realpathSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { lineRangeOf } from "./source.ts";
import type { Target } from "./targets.ts";
import type { FileReport } from "./verdict.ts";

const MANIFESTS = "test/mutation/stryker";
/** Stryker is installed below node_modules, so that it finds the project's Vitest and `npm ci` removes it. */
const INSTALLED = join(realpathSync("node_modules"), ".trimast/stryker");
const PACKAGES = join(INSTALLED, "node_modules/@stryker-mutator");
/** A timeout counts as a kill, so a busy machine must not reach it. Stryker ends endless loops earlier by counting their rounds. */
const MUTANT_MS_MAX = 60_000;

export function installStryker(): void {
  const lock = readFileSync(join(MANIFESTS, "package-lock.json"), "utf8");
  const stamp = join(INSTALLED, "installed-lock.json");
  if (existsSync(stamp) && readFileSync(stamp, "utf8") === lock) return;
  mkdirSync(INSTALLED, { recursive: true });
  for (const name of ["package.json", "package-lock.json"]) copyFileSync(join(MANIFESTS, name), join(INSTALLED, name));
  const flags = ["--prefix", INSTALLED, "--legacy-peer-deps", "--ignore-scripts", "--no-audit", "--no-fund"];
  execFileSync("npm", ["ci", ...flags], { cwd: INSTALLED, stdio: "inherit" });
  writeFileSync(stamp, lock);
}

/** Mutates a copy of the project, and returns the reports by the path of the source file. */
export function runStryker({ sources, tests }: Target): Readonly<Record<string, FileReport>> {
  const folder = mkdtempSync(join(tmpdir(), "trimast-mutation-"));
  const [configFile, reportFile] = [join(folder, "stryker.json"), join(folder, "report.json")];
  const config = {
    mutate: Object.entries(sources).flatMap(([file, names]) =>
      names === "all" ? [file] : names.map((name) => `${file}:${lineRangeOf(readFileSync(file, "utf8"), name)}`),
    ),
    plugins: [join(PACKAGES, "vitest-runner/dist/src/index.js")],
    testRunner: "vitest",
    vitest: { configFile: "test/mutation/vitest.config.ts", related: false },
    ignorePatterns: ["/*", "!/src", "!/test", "!/package.json", "!/tsconfig.json"],
    tempDirName: join(folder, "sandbox"),
    symlinkNodeModules: false,
    // Stryker would rewrite tsconfig.json through TypeScript's JavaScript API, which TypeScript 7 does not have.
    tsconfigFile: "none",
    disableTypeChecks: false,
    concurrency: 1,
    timeoutMS: MUTANT_MS_MAX,
    reporters: ["json", "progress-append-only"],
    jsonReporter: { fileName: reportFile },
  };
  try {
    symlinkSync(realpathSync("node_modules"), join(folder, "node_modules"));
    writeFileSync(configFile, JSON.stringify(config));
    const env = { ...process.env, TRIMAST_MUTATION_TESTS: JSON.stringify(tests) };
    execFileSync(process.execPath, [join(PACKAGES, "core/bin/stryker.js"), "run", configFile], { env, stdio: "inherit" });
    return (JSON.parse(readFileSync(reportFile, "utf8")) as { readonly files: Record<string, FileReport> }).files;
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}
