import { type FileHandle, open, readdir } from "node:fs/promises";
import { posix } from "node:path";
import type { Readable } from "node:stream";
import { streamed } from "../../../lib/http/index.ts";
import type { HttpResponse } from "../../../lib/http/types.ts";
import { openInside, pathOfOpened, UnsafePath } from "../volumes/open-inside.ts";
import { textResponse } from "./responses.ts";

/** As many as Go's file server looks at to tell text from other files. */
const SNIFFED_BYTES = 512;
/** Bytes that no text has. Source: the WHATWG's mime sniffing, which Go follows. */
const isBinary = (byte: number): boolean => byte < 0x09 || byte === 0x0b || (byte > 0x0d && byte < 0x1b) || (byte > 0x1b && byte < 0x20);
const HTML = "text/html; charset=utf-8";
const TEXT = "text/plain; charset=utf-8";

/**
 * The machine's folder of logs, as a kubelet's file server shows it. Links that lead out of it are not followed: pods may mount the folder and make
 * some.
 */
export async function serveLogFiles(folder: string, path: string): Promise<HttpResponse> {
  const name = posix.normalize(`/${path}`);
  try {
    const place = await openInside(folder, name);
    try {
      return await answerFor(place, name);
    } finally {
      await place.close();
    }
  } catch (error) {
    return refusalOf(error as NodeJS.ErrnoException);
  }
}
/** undefined: there is no such file. */
export async function readLogFile(folder: string, path: string): Promise<Readable | undefined> {
  const place = await openInside(folder, path).catch(() => undefined);
  try {
    if (place === undefined || !(await place.stat()).isFile()) return undefined;
    return (await open(pathOfOpened(place), "r")).createReadStream();
  } finally {
    await place?.close();
  }
}
function refusalOf(error: NodeJS.ErrnoException): HttpResponse {
  if (error instanceof UnsafePath || error.code === "ENOENT" || error.code === "ENOTDIR") return textResponse(404, "404 page not found\n");
  if (error.code === "EACCES" || error.code === "EPERM") return textResponse(403, "403 Forbidden\n");
  return textResponse(500, "500 Internal Server Error\n");
}

async function answerFor(place: FileHandle, name: string): Promise<HttpResponse> {
  const found = await place.stat();
  const isFolder = found.isDirectory();
  // Links of a list are relative to its last slash.
  if (isFolder !== name.endsWith("/")) return movedTo(isFolder ? `${posix.basename(name)}/` : `../${posix.basename(name)}`);
  if (isFolder) return textResponse(200, await listOf(place), HTML);
  // Reading a pipe or a device could wait, or have effects.
  if (!found.isFile()) return textResponse(403, "403 Forbidden\n");
  const file = await open(pathOfOpened(place), "r");
  const { bytesRead, buffer } = await file.read(Buffer.alloc(SNIFFED_BYTES), 0, SNIFFED_BYTES, 0).catch(async (error: unknown) => {
    await file.close();
    throw error;
  });
  const type = buffer.subarray(0, bytesRead).some(isBinary) ? "application/octet-stream" : TEXT;
  const headers = new Map([
    ["content-type", type],
    ["last-modified", found.mtime.toUTCString()],
    ["x-content-type-options", "nosniff"],
  ]);
  if (found.size === 0) {
    await file.close();
    return { kind: "bytes", code: 200, headers, body: [] };
  }
  // One that grows ends where it did when it was asked for.
  return streamed(200, headers, file.createReadStream({ start: 0, end: found.size - 1 }));
}
const movedTo = (location: string): HttpResponse => ({
  kind: "bytes",
  code: 301,
  headers: new Map([["location", encodeURI(location)]]),
  body: [],
});

async function listOf(place: FileHandle): Promise<string> {
  const entries = await readdir(pathOfOpened(place), { withFileTypes: true });
  const names = entries.map((entry) => (entry.isDirectory() ? `${entry.name}/` : entry.name)).sort();
  const lines = names.map((name) => `<a href="${linkTo(name)}">${escaped(name)}</a>\n`);
  return `<!doctype html>\n<meta name="viewport" content="width=device-width">\n<pre>\n${lines.join("")}</pre>\n`;
}
/** A colon in the first part would read as a scheme. */
const linkTo = (name: string): string => {
  const path = name.split("/").map(encodeURIComponent).join("/");
  return name.includes(":") ? `./${path}` : path;
};
const SIGNS: Readonly<Record<string, string>> = { "&": "&amp;", "<": "&lt;", ">": "&gt;", '"': "&#34;", "'": "&#39;" };
const escaped = (text: string): string => text.replace(/[&<>"']/g, (sign) => SIGNS[sign] ?? sign);
