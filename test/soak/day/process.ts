import type { ProcessOptions } from "./apart.ts";
import { playDay } from "./run.ts";

const options = JSON.parse(process.argv[2] ?? "{}") as ProcessOptions;
// Cut off, it would leave a cluster behind.
const ended = new AbortController();
for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => ended.abort());
const report = await playDay({ ...options, progress: (line) => void process.stderr.write(`${line}\n`), signal: ended.signal });
process.stdout.write(JSON.stringify(report));
