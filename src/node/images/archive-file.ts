import { createReadStream, existsSync, statSync } from "node:fs";
import { join } from "node:path";
import type { Writable } from "node:stream";
import { startProgram } from "../../lib/host/programs/index.ts";
import type { ByteSource } from "./blob-store.ts";
import { ImageFormatError } from "./format/index.ts";

const READ_BYTES = 256 * 1024;

/** Opens an image archive. A directory with an OCI layout is packed by tar, whose error output goes to `stderr`. */
export async function openArchiveFile(path: string, stderr: Writable): Promise<ByteSource> {
  if (!statSync(path).isDirectory()) return createReadStream(path, { highWaterMark: READ_BYTES });
  // An import would otherwise copy all files of a wrong directory before it noticed.
  if (!["index.json", "manifest.json"].some((file) => existsSync(join(path, file))))
    throw new ImageFormatError("the directory is not an OCI image layout: it has no index.json");
  const tar = await startProgram("tar", ["--create", "--directory", path, "--file", "-", "."], { stdio: "pipe" });
  tar.stdin.end();
  tar.stderr.pipe(stderr, { end: false });
  return tar.stdout;
}
