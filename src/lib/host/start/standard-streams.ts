// Node.js makes a pipe non-blocking when a program first touches its standard stream. That mode belongs to the open file, which a script
// shares with all its programs, so their writes then fail with EAGAIN. The streams of this file leave the mode alone.
import { constants, fstatSync, openSync, readlinkSync, writeSync } from "node:fs";
import { Socket } from "node:net";
import { Writable } from "node:stream";

const OUTPUT_NAMES = { 1: "stdout", 2: "stderr" } as const;
type OutputDescriptor = keyof typeof OUTPUT_NAMES;

/** While a log's reader is behind by this much, new lines are dropped, so that a member keeps serving in bounded memory. */
const LOG_BACKLOG_BYTES_MAX = 4 * 1024 * 1024;
/** A pipe that another program has made non-blocking is polled at this interval while it is full. */
const FULL_PIPE_POLL_MS = 5;

const outputs = new Map<OutputDescriptor, Writable>();

/**
 * Replaces the standard streams that are pipes or sockets. Call it before anything touches them. The mode of some streams can be kept
 * only by waiting for their reader. Without `mayWait` those stay as Node.js has them.
 */
export function keepPipeModes({ mayWait }: { readonly mayWait: boolean }): void {
  if (process.platform === "win32") return;
  for (const fd of [1, 2] as const) {
    const stats = fstatSync(fd);
    if (isReplaced(OUTPUT_NAMES[fd]) || !(stats.isFIFO() || stats.isSocket())) continue;
    const ownFd = stats.isFIFO() ? reopen(fd, constants.O_WRONLY) : undefined;
    if (ownFd === undefined && !mayWait) continue;
    const stream = ownFd === undefined ? createBlockingOutput(fd) : new Socket({ fd: ownFd, readable: false });
    outputs.set(fd, stream);
    Object.defineProperty(process, OUTPUT_NAMES[fd], { value: Object.assign(stream, { fd }) });
  }
  const inputFd = !isReplaced("stdin") && fstatSync(0).isFIFO() ? reopen(0, constants.O_RDONLY) : undefined;
  if (inputFd === undefined) return;
  // Without `manualStart`, the socket would read immediately, and take the input of the script's next command.
  const options = { fd: inputFd, writable: false, manualStart: true };
  Object.defineProperty(process, "stdin", { value: new Socket(options) });
}

/** Node's own streams are getters. A program that imports the command line may have put others in their place. */
const isReplaced = (name: string): boolean => Object.getOwnPropertyDescriptor(process, name)?.get === undefined;

/** Opens a pipe a second time, with a mode of its own. This works only on Linux, and only for the pipe's owner and root. */
function reopen(fd: number, access: number): number | undefined {
  const path = `/proc/self/fd/${fd}`;
  try {
    // A new reader of a named pipe would never be told that the writer had closed it before.
    if (access === constants.O_RDONLY && !readlinkSync(path).startsWith("pipe:")) return undefined;
    return openSync(path, access | constants.O_NONBLOCK);
  } catch {
    return undefined;
  }
}

/** The whole process waits while the reader is behind, as a program in C does. */
const createBlockingOutput = (fd: number): Writable =>
  new Writable({
    write(chunk: Buffer, _encoding, done) {
      try {
        for (let offset = 0; offset < chunk.length;) offset += writeOrWait(fd, chunk.subarray(offset));
      } catch (error) {
        return done(error as Error);
      }
      done();
    },
  });

function writeOrWait(fd: number, bytes: Buffer): number {
  try {
    return writeSync(fd, bytes);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EAGAIN") throw error;
    Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, FULL_PIPE_POLL_MS);
    return 0;
  }
}

/** Writes a line of a log to standard output or standard error. A line that cannot be written is lost, because that is better than a crash. */
export function writeLogLine(fd: OutputDescriptor, line: string): void {
  const stream = outputs.get(fd);
  try {
    if (stream === undefined) writeSync(fd, line);
    else if (stream.writable && stream.writableLength < LOG_BACKLOG_BYTES_MAX) stream.write(line);
  } catch {
    // The descriptor is closed, or its disk or pipe is full.
  }
}
