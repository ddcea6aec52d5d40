import { execFileSync } from "node:child_process";

const BUNDLES = new Map<string, string>();

/** A TypeScript program as a file that Node runs. Each start through run-ts.mjs would take a second process, and a quarter of a second. */
export function bundleOf(entry: string): string {
  const bundle =
    BUNDLES.get(entry) ?? execFileSync(process.execPath, ["scripts/run-ts.mjs", entry, "--print-bundle"], { encoding: "utf8" });
  BUNDLES.set(entry, bundle);
  return bundle;
}
