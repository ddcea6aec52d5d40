import { readFileSync } from "node:fs";
import { resolve } from "node:path";

/** Shorter files make no difference to the order or to shards, and are not recorded. */
export const RECORDED_SECONDS_MIN = 5;

/** Seconds that the longer files took. They decide only the order of files and their shards, never whether a file runs. */
export const SECONDS = JSON.parse(readFileSync(resolve("test/runner/file-seconds.json"), "utf8")) as Readonly<Record<string, number>>;
