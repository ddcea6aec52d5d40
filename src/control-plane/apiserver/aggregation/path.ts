import type { RequestInfo } from "../chain/index.ts";

/**
 * The path and query to forward, with the segments that were authorized here. Returns undefined for paths that another server might
 * interpret differently: many drop empty segments and resolve dots.
 */
export function authorizedPath(url: string, { path }: RequestInfo): string | undefined {
  if (/\/\/|(^|\/)\.\.?(\/|$)/.test(path)) return undefined;
  const mark = url.indexOf("?");
  const raw = mark < 0 ? url : url.slice(0, mark);
  if (!ESCAPED_SLASH.test(raw)) return url;
  // Still there: the path could not be decoded.
  if (ESCAPED_SLASH.test(path)) return undefined;
  return `${path.split("/").map(encodeURIComponent).join("/")}${mark < 0 ? "" : url.slice(mark)}`;
}
const ESCAPED_SLASH = /%2f/i;
