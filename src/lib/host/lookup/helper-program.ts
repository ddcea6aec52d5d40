import type { LookupAddress, LookupOptions } from "node:dns";

export interface Query {
  readonly hostname: string;
  readonly options: LookupOptions;
}

export type Outcome =
  { readonly addresses: LookupAddress[] } | { readonly error: Pick<NodeJS.ErrnoException, "message" | "code" | "errno" | "syscall"> };

/** The helper reads a `Query` with an ID from each line of its input, and writes a `Reply` on each line of its output. */
export type Reply = Outcome & { readonly id: number };

/**
 * The helper's source is a string, because the package's files may be replaced or bundled by the time that a helper starts.
 *
 * It closes the files that it has inherited: LevelDB opens its own without close-on-exec, and their space would stay in use after their
 * deletion. Its input ends when its parent does, for whatever reason. It then kills itself, because an exit would wait for the lookups.
 * It reports its start from the thread pool, because a limit on threads ends it when the pool is created.
 */
export const HELPER_PROGRAM = `
process.title = "trimast-lookup";
const fs = require("node:fs");
const attempt = (action) => { try { return action(); } catch {} };
for (const fd of (attempt(() => fs.readdirSync("/dev/fd")) ?? []).map(Number))
  attempt(() => fd > 2 && fs.fstatSync(fd).isFile() && fs.closeSync(fd));
const end = () => process.kill(process.pid, "SIGKILL");
const reply = (message) => process.stdout.write(JSON.stringify(message) + "\\n");
process.on("uncaughtException", end);
fs.stat(".", () => process.stdout.write("started\\n"));
require("node:readline").createInterface({ input: process.stdin }).on("close", end).on("line", async (line) => {
  if (line === "") return process.stdout.write("\\n");
  const { id, hostname, options } = JSON.parse(line);
  try {
    reply({ id, addresses: await require("node:dns").promises.lookup(hostname, options) });
  } catch ({ message, code, errno, syscall }) {
    reply({ id, error: { message, code, errno, syscall } });
  }
});
`;
