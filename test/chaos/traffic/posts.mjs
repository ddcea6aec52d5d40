// posts.mjs PORT...: sends POSTs to these ports of the machine, over connections that stay open. When its input ends, it prints the outcome as JSON.
import { Agent, request } from "node:http";
import { text } from "node:stream/consumers";
import { setTimeout as wait } from "node:timers/promises";

const CONNECTIONS_PER_PORT = 3;
const PAUSE_MS = 100;
const ANSWER_MS_MAX = 10_000;

const failures = [];
let answered = 0;
let isEnding = false;

const post = (port, agent) =>
  new Promise((resolve, reject) => {
    const options = { host: "127.0.0.1", port, agent, method: "POST", signal: AbortSignal.timeout(ANSWER_MS_MAX) };
    request(options, resolve).on("error", reject).end("order\n");
  });
async function keepPosting(port) {
  const agent = new Agent({ keepAlive: true });
  while (!isEnding) {
    const atMs = Date.now();
    try {
      const response = await post(port, agent);
      const body = await text(response);
      if (response.statusCode !== 200) throw new Error(`${response.statusCode} ${body.trim()}`);
      answered++;
    } catch ({ message }) {
      failures.push({ atMs, why: `POST to port ${port}: ${message}` });
    }
    await wait(PAUSE_MS);
  }
  agent.destroy();
}

process.stdin.resume().on("end", () => (isEnding = true));
const ports = process.argv.slice(2).flatMap((port) => Array(CONNECTIONS_PER_PORT).fill(Number(port)));
await Promise.all(ports.map(keepPosting));
process.stdout.write(JSON.stringify({ answered, failures }));
