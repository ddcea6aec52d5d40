import { createServer, type Server } from "node:net";
import { until } from "./until.ts";

/** Long enough for all who may be before: a run of the whole suite has several such tests. */
const TURN_MS_MAX = 280_000;

/** What cannot run twice on one machine, in this run or in another one. The port is the lock: the system frees it, however its holder ends. */
export async function inTurn<T>(port: number, act: () => Promise<T>): Promise<T> {
  const lock = await until(`port ${port} is free`, () => listen(port), TURN_MS_MAX);
  try {
    return await act();
  } finally {
    await new Promise((done) => lock.close(done));
  }
}

const listen = (port: number): Promise<Server | undefined> =>
  new Promise((done, fail) => {
    const server = createServer();
    server.once("error", (error: NodeJS.ErrnoException) => (error.code === "EADDRINUSE" ? done(undefined) : fail(error)));
    server.listen({ port, host: "127.0.0.1", exclusive: true }, () => done(server));
  });
