import { readFileSync } from "node:fs";
import { dirname, join } from "node:path";

/** The build defines this for programs, because their package may have been replaced by the time that a thread loads this file. */
declare const BUILT_VERSION: string | undefined;

/** From the package's own manifest, wherever this code was bundled to. */
function readVersion(): string {
  // A program that bundles the library as CommonJS has no `import.meta`.
  if (import.meta.dirname === undefined) return "unknown";
  for (let at = import.meta.dirname; dirname(at) !== at; at = dirname(at)) {
    try {
      const manifest = JSON.parse(readFileSync(join(at, "package.json"), "utf8")) as { name?: string; version?: string };
      if (manifest.name === "trimast") return manifest.version ?? "unknown";
    } catch {
      // Not here: one further up.
    }
  }
  return "unknown";
}

export const VERSION: string = typeof BUILT_VERSION === "string" ? BUILT_VERSION : readVersion();
