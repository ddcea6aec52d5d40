import { createWriteStream, mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { Readable, Writable } from "node:stream";
import { pipeline } from "node:stream/promises";
import { openArchiveFile } from "../../node/images/index.ts";
import type { NodeImage, NodeImages } from "../../node/images/service/index.ts";

export interface ImportOptions {
  /** A stream with an archive, or the path of an archive or of an OCI image layout. */
  readonly source: string | Readable;
  /** If set, the image is imported under this name instead of the names in the archive. */
  readonly name: string | undefined;
  /** The error output of tar, which packs an image layout, goes here. */
  readonly stderr: Writable;
}

/**
 * Implements `trimast image import`: it loads an image archive into the image store of each node, and resolves with the
 * added images.
 */
export async function importArchive(nodes: readonly NodeImages[], options: ImportOptions): Promise<readonly NodeImage[]> {
  if (typeof options.source === "string" || nodes.length <= 1) return importIntoEach(nodes, options);
  // A stream can be read only once, so buffer it in a temporary file if there are several nodes.
  const folder = mkdtempSync(join(tmpdir(), "trimast-image-"));
  try {
    const copy = join(folder, "archive");
    await pipeline(options.source, createWriteStream(copy));
    return await importIntoEach(nodes, { ...options, source: copy });
  } finally {
    rmSync(folder, { recursive: true, force: true });
  }
}

async function importIntoEach(nodes: readonly NodeImages[], { source, name, stderr }: ImportOptions): Promise<readonly NodeImage[]> {
  let added: readonly NodeImage[] = [];
  for (const node of nodes) added = await node.import(typeof source === "string" ? await openArchiveFile(source, stderr) : source, name);
  return added;
}
