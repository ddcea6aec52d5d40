import { execFile } from "node:child_process";
import { promisify } from "node:util";
import { COUNT_MS_MAX } from "./limits.ts";

const run = promisify(execFile);

/** What folders take on the disk, in their order. Files that go away while they are counted are no error. */
export async function folderSizes(paths: readonly string[]): Promise<readonly { readonly bytes: number; readonly inodes: number }[]> {
  const [bytes, inodes] = await Promise.all([count(paths, "--block-size=1"), count(paths, "--inodes")]);
  return paths.map((path) => ({ bytes: bytes.get(path) ?? 0, inodes: inodes.get(path) ?? 0 }));
}
async function count(paths: readonly string[], unit: string): Promise<ReadonlyMap<string, number>> {
  if (paths.length === 0) return new Map();
  const options = { timeout: COUNT_MS_MAX };
  const { stdout } = await run("du", ["--summarize", "--one-file-system", unit, "--", ...paths], options).catch(
    (error: { readonly stdout?: string }) => ({ stdout: error.stdout ?? "" }),
  );
  const lines = stdout.split("\n").map((line) => line.split("\t"));
  return new Map(lines.map(([amount = "", path = ""]) => [path, Number(amount)]));
}
