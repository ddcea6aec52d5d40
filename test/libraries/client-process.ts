import { spawn } from "node:child_process";
import { once } from "node:events";
import { createInterface } from "node:readline";

const ERROR_TAIL_LENGTH = 2_000;

/** Returns the function that stops the client. A client also ends with the driver, because its input closes. */
export function startClientProcess(name: string, command: readonly string[], onLine: (line: string) => void): () => Promise<unknown> {
  const [program = "", ...args] = command;
  const child = spawn(program, args);
  let errors = "";
  child.stderr.on("data", (chunk: Buffer) => (errors = (errors + chunk).slice(-ERROR_TAIL_LENGTH)));
  createInterface(child.stdout).on("line", onLine);
  process.once("exit", () => child.kill());
  const closed = once(child, "close").then(() => {
    if (!child.stdin.writableEnded) throw new Error(`${name} ended by itself:\n${errors}`);
  });
  return () => {
    child.stdin.end();
    return closed;
  };
}
