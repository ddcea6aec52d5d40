import { readFileSync } from "node:fs";
import { SourceMap } from "node:module";
import { join } from "node:path";

// Rewrites stack traces of the bundled package so that they show the original TypeScript files and lines.

/** Matches the text that directly follows the folder in a stack frame: a bundle's file name, line and column ("cli-AB12CD34.js:7:42"). */
const BUNDLE_POSITION = /([\w-]{1,100}-[0-9A-Z]{8}\.js):(\d{1,7}):(\d{1,5})/y;

/** A decoded source map takes megabytes, so it is held weakly and may be garbage-collected between errors. */
const maps = new Map<string, WeakRef<SourceMap>>();

function loadSourceMap(file: string): SourceMap {
  const map = maps.get(file)?.deref() ?? new SourceMap(JSON.parse(readFileSync(`${file}.map`, "utf8")));
  maps.set(file, new WeakRef(map));
  return map;
}

function findSourcePosition(folder: string, [, bundleFile = "", line, column]: RegExpExecArray): string | undefined {
  try {
    const entry = loadSourceMap(join(folder, bundleFile)).findEntry(Number(line) - 1, Number(column) - 1);
    if (!("originalSource" in entry)) return undefined;
    return `${entry.originalSource.replace(/^(\.\.\/)+/, "")}:${entry.originalLine + 1}:${entry.originalColumn + 1}`;
  } catch {
    // The package may have been replaced since this process started.
    return undefined;
  }
}

/** Replaces positions in the bundles of `folder` with source positions. Source maps are read only if the text has such a position. */
export function applySourceMaps(text: string, folder: string = import.meta.dirname): string {
  const prefix = join(folder, "/");
  if (!text.includes(prefix)) return text;
  const [first, ...frames] = text.split(prefix);
  const mapped = frames.map((frame) => {
    BUNDLE_POSITION.lastIndex = 0;
    const match = BUNDLE_POSITION.exec(frame);
    const position = match === null ? undefined : findSourcePosition(folder, match);
    return position === undefined ? prefix + frame : position + frame.slice(match?.[0].length);
  });
  return first + mapped.join("");
}
