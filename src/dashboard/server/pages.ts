import { extname } from "node:path";
import type { HttpResponse } from "../../lib/http/types.ts";
import { answer } from "./answers.ts";

const TYPES: Readonly<Record<string, string>> = {
  ".html": "text/html; charset=utf-8",
  ".js": "text/javascript; charset=utf-8",
  ".css": "text/css; charset=utf-8",
  ".svg": "image/svg+xml",
};
/** Scripts may only come from this origin, so that user input that reached the page as markup could not run. */
const POLICY = [
  "default-src 'none'",
  "script-src 'self'",
  // xterm.js writes style elements and attributes, and does not support a nonce. Styles cannot load anything from other origins.
  "style-src 'self' 'unsafe-inline'",
  "img-src 'self' data:",
  "connect-src 'self'",
  "base-uri 'none'",
  "form-action 'none'",
  "frame-ancestors 'none'",
].join("; ");

/** The built page. Names of its scripts and styles change with their content, so browsers keep them. */
export class Pages {
  readonly #files = new Map<string, HttpResponse>();

  constructor(files: ReadonlyMap<string, Buffer>) {
    for (const [name, body] of files) {
      const type = TYPES[extname(name)];
      if (type === undefined) continue;
      const kept = extname(name) === ".html" ? [] : ([["cache-control", "public, max-age=31536000, immutable"]] as const);
      const path = name === "index.html" ? "/" : `/${name}`;
      this.#files.set(path, answer(200, type, body, [["content-security-policy", POLICY], ...kept]));
    }
  }
  get(path: string): HttpResponse | undefined {
    return this.#files.get(path);
  }
}
