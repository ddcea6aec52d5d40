import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { listen } from "../../../src/lib/http/index.ts";
import { ERRORS, LIMITS, textResponse } from "./field.ts";

/** Exit code: something kept the process although all was closed. */
const KEPT = 9;
/** A process that listens on a port of its own and on a socket that it inherited as 3, until its input ends: then it has nothing more to do. */
const [key, cert, ca] = JSON.parse(process.env["LISTEN_TLS"] ?? "[]") as [string, string, string];
const listeners = await listen(
  {
    tls: { key, cert, ca },
    clock: createNodeClock(),
    limits: LIMITS,
    errors: ERRORS,
    handle: async (request) => {
      if (request.url === "/never") await new Promise(() => {});
      if (request.url !== "/stream") return textResponse(200, "here");
      return {
        kind: "stream",
        code: 200,
        headers: new Map(),
        start: (sink) => {
          sink.write(Buffer.from("begun"));
          return { drained: () => {}, closed: () => {} };
        },
      };
    },
  },
  [{ host: "127.0.0.1", port: 0 }, { fd: 3 }],
);
process.stdout.write(`${JSON.stringify(listeners.map((l) => l.port))}\n`);
process.stdin.resume();
process.stdin.on("end", async () => {
  await Promise.all(listeners.map((l) => l.close()));
  process.stdout.write("closed\n");
  // Whatever keeps it now is left behind. Turns are counted, not time: on a busy machine a process may stand still for seconds.
  let turns = 0;
  setInterval(() => ++turns === 40 && process.exit(KEPT), 100).unref();
});
