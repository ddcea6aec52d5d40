// Runs one command line after another in one process, for commands.ts. If a command leaves anything behind that only the end of its
// process would release, such as a timer, a socket, a lock or a child, this process ends with it.
import { subscribe } from "node:diagnostics_channel";
import { readdirSync, readlinkSync } from "node:fs";
import { createRequire } from "node:module";
import { setTimeout as sleep } from "node:timers/promises";
import { pathToFileURL } from "node:url";

const [program, endMark] = process.argv.slice(2);
/** Sockets that a command has closed get this long to go away. */
const CLOSING_MS = [0, 3, 10];
const { cache: modules } = createRequire(import.meta.url);
const { exit, stdout, stderr } = process;
// The program would otherwise replace these streams with its own.
Object.defineProperties(process, { stdout: { value: stdout }, stderr: { value: stderr } });

function openFiles() {
  return readdirSync("/proc/self/fd").flatMap((fd) => {
    try {
      const target = readlinkSync(`/proc/self/fd/${fd}`);
      // The program opens its archive once, and keeps it for all commands.
      return /^(anon_inode:|pipe:|\/dev\/)|\.archive$/.test(target) ? [] : [target];
    } catch {
      // The listing includes its own descriptor.
      return [];
    }
  });
}
const resources = () => JSON.stringify([openFiles(), process.getActiveResourcesInfo().sort(), process.listenerCount("SIGINT")]);

/** grpc-js keeps the connections of closed clients for some seconds, and the next command would inherit their backoff. */
function closeUnusedChannels() {
  const pool = Object.keys(modules).find((path) => path.endsWith("grpc-js/build/src/subchannel-pool.js"));
  modules[pool]?.exports.getSubchannelPool(true).unrefUnusedSubchannels();
}

let hasChild = false;
subscribe("child_process", () => {
  hasChild = true;
});

async function resourcesAfter(ms) {
  await sleep(ms);
  return resources();
}

async function finish(before) {
  if (hasChild) exit();
  closeUnusedChannels();
  for (const ms of CLOSING_MS) {
    if ((await resourcesAfter(ms)) !== before) continue;
    process.chdir("/");
    for (const stream of [stdout, stderr]) stream.removeAllListeners("error").write(`${endMark}${process.exitCode}\n`);
    return;
  }
  exit();
}

let count = 0;
process.on("disconnect", () => exit());
process.on("message", async ({ args, cwd }) => {
  const before = await resourcesAfter(0);
  process.chdir(cwd);
  process.argv = [process.execPath, program, ...args];
  // Only the program's last statement exits without a code.
  process.exit = (code) => (code === undefined ? void finish(before) : exit(code));
  await import(`${pathToFileURL(program)}?${count++}`);
});
