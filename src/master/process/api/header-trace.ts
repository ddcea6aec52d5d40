import { writeSync } from "node:fs";

type Head = { readonly headers: readonly (readonly [name: string, value: string])[] };

const SECRET: ReadonlySet<string> = new Set(["token", "authorization"]);

/** With `GODEBUG=http2debug=2` an etcd, as any program of Go's, writes the headers of each call: how people find out what a client or a load
 *  balancer sends. Undefined without it. */
export function headerTrace(env: NodeJS.ProcessEnv = process.env): ((head: Head) => void) | undefined {
  if (!/(^|,)http2debug=2(,|$)/.test(env["GODEBUG"] ?? "")) return undefined;
  return ({ headers }) => {
    const lines = headers.map(([name, value]) => {
      return `http2: decoded hpack field header field ${JSON.stringify(name)} = ${JSON.stringify(SECRET.has(name) ? "..." : value)}\n`;
    });
    try {
      writeSync(2, lines.join(""));
    } catch {
      // Closed, or a full pipe.
    }
  };
}
