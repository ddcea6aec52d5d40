import { execFileSync } from "node:child_process";

const BUNDLES = new Map<string, string>();

/**
 * Bundles a TypeScript program once, and returns the bundle's path. Starting it through run-ts.mjs would cost an extra process and a
 * quarter of a second each time.
 */
export function bundleOf(entry: string): string {
  const bundle =
    BUNDLES.get(entry) ?? execFileSync(process.execPath, ["scripts/run-ts.mjs", entry, "--print-bundle"], { encoding: "utf8" });
  BUNDLES.set(entry, bundle);
  return bundle;
}
