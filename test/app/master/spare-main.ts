// Inherits one listening socket twice, as a spare master does. Says what it sees there, and serves once a client waits.
import { createServer } from "node:net";
import { setTimeout } from "node:timers/promises";
import { watchBacklog } from "../../../src/app/master/api/spare.js";

const [API_FD, SPARE_FD] = [3, 4];
const backlog = watchBacklog(SPARE_FD);
for (let look = 0; look < 5; look++) await setTimeout(5);
process.stdout.write(`client: ${backlog.hasClient}`);
while (!backlog.hasClient) await setTimeout(5);
backlog.stop();
const server = createServer((socket) => socket.end("served", () => server.close())).listen({ fd: API_FD });
