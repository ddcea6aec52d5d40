import { EXIT } from "./exit-codes.ts";

/** A shell reports this code for a program that SIGPIPE has ended. */
const CLOSED_PIPE_EXIT = 141;

/** These commands print their progress while they change or run a cluster. They finish even if nothing reads their output any more. */
const FINISHING_COMMANDS: ReadonlySet<string | undefined> = new Set([
  ...["up", "start", "stop", "restart", "resize", "rejoin", "down", "reset", "replay", "rotate", "finish-upgrade", "snapshot", "import"],
  ...["init", "join", "remove", "recover", "uninstall", "token", "certs", "node", "image", "record", "run", "try", "driver"],
  ...["kill", "pause", "resume", "partition", "slow", "cut", "disk", "clock", "heal", "fault"],
]);

/**
 * Handles failed writes to standard output and standard error. Returns a function to call when the command has ended and its output has been
 * flushed. That function makes the exit code a failure if a result was lost, such as on a full disk.
 */
export function watchOutput(command: string | undefined, hasEnded: () => boolean): (flushError?: Error | null) => void {
  let failure: NodeJS.ErrnoException | undefined;
  const conclude = (flushError?: Error | null): void => {
    failure ??= flushError ?? undefined;
    if (failure?.code === "EPIPE" && command === "etcdctl") process.exitCode = CLOSED_PIPE_EXIT;
    if (failure === undefined || failure.code === "EPIPE") return;
    process.stderr.write(`cannot write to standard output: ${failure.message}\n`);
    process.exitCode ||= EXIT.failed;
  };
  process.stderr.on("error", () => {});
  process.stdout.on("error", (error: NodeJS.ErrnoException) => {
    failure ??= error;
    // `etcd` writes only its log there, and keeps serving without it.
    if (hasEnded() || FINISHING_COMMANDS.has(command) || command === "etcd") return;
    conclude();
    process.exit(error.code === "EPIPE" ? CLOSED_PIPE_EXIT : EXIT.failed);
  });
  return conclude;
}
