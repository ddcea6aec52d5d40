#!/usr/bin/env node
// What a built program says of itself, as JSON from command line to text: the help of each command, and each error's explanation.
// `node scripts/pages.ts PROGRAM`. One process says it all: a hundred would take their time to start.
import { resolve } from "node:path";
import { pathToFileURL } from "node:url";

const program = resolve(process.argv[2] ?? "dist/trimast.js");
// The program would otherwise replace this stream with one of its own.
Object.defineProperty(process, "stdout", { value: process.stdout });
const print = process.stdout.write.bind(process.stdout);
const exit = process.exit.bind(process);
const pages: Record<string, string> = {};

/** Runs the entry module anew, with the modules behind it as they are, until it would end the process. */
async function say(...args: readonly string[]): Promise<string> {
  let text = "";
  process.argv = [process.execPath, program, ...args];
  for (const stream of [process.stdout, process.stderr]) stream.removeAllListeners("error");
  process.stdout.write = (chunk: string | Uint8Array, ...more: unknown[]) => {
    text += chunk;
    more.find((one) => typeof one === "function")?.();
    return true;
  };
  await new Promise((done, fail) => {
    Reflect.set(process, "exit", done);
    import(`${pathToFileURL(program)}?${encodeURIComponent(args.join(" "))}`).catch(fail);
  });
  pages[args.join(" ")] = text;
  return text;
}

async function sayHelp(path: readonly string[]): Promise<void> {
  const text = await say(...path, "--help");
  const commands = (text.match(/^(?:[\w -]+ c|C)ommands:\n(?: .*\n)*/gm) ?? []).join("");
  for (const [, name = ""] of commands.matchAll(/^ {2}([a-z][\w-]*)(?: |$)/gm))
    if (name !== "help" && name !== "etcd") await sayHelp([...path, name]);
}

await sayHelp([]);
// It takes the flags of another program, and has a help of its own.
await say("etcd", "--help");
for (const name of ["gateway", "grpc-proxy"]) await say("etcd", name, "start", "--help");
await say("fault");
for (const [, code = ""] of (await say("explain")).matchAll(/^ {2}(TE\d{4}) /gm)) await say("explain", code);
process.exitCode = 0;
print(JSON.stringify(pages), () => exit(0));
