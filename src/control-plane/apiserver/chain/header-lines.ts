import type { ApiRequest } from "./types.ts";

/**
 * The values of a header, one for each of its lines. `request.header` joins them, and a value may hold a comma: the group "dev, system:masters"
 * must not become two.
 */
export function headerLines(request: ApiRequest, name: string): readonly string[] {
  const lines = request.raw?.headers;
  if (lines !== undefined) return lines.flatMap((line, i) => (i % 2 === 0 && line.toLowerCase() === name ? [lines[i + 1] as string] : []));
  // Without a socket a header has one value.
  const value = request.header(name);
  return value === undefined ? [] : [value];
}

/** The part of a header's name that holds a key: "acme.com%2fscope". What is not escaped well is taken as it is. */
export function keyInHeader(name: string, prefix: string): string {
  const key = name.slice(prefix.length);
  try {
    return decodeURIComponent(key);
  } catch {
    return key;
  }
}
