import { readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { reportExceededLimit } from "./limit-log.ts";
import { DESCRIPTORS_RESERVED } from "./limits.ts";

/**
 * Tracks the connections of one listener, and enforces its connection limit and the process's file descriptor limit. At
 * a limit, the oldest connection that has sent nothing is closed to make room. The highest descriptors are reserved
 * for the store's files and peer connections.
 */
export class OpenSockets implements Iterable<Socket> {
  readonly #max: number;
  readonly #all = new Set<Socket>();
  /** Sockets that may not have sent anything yet, oldest first. */
  readonly #possiblyIdle = new Set<Socket>();

  constructor(max: number) {
    this.#max = max;
  }

  /**
   * Closes the socket and returns false if there is no room for it. The kernel assigns the lowest free descriptor, so a high one proves
   * that all lower ones are in use, by any listener or thread. Nothing has to be counted.
   */
  admit(socket: Socket, descriptor: number | undefined): boolean {
    const isReserved = descriptor !== undefined && descriptor >= firstReservedDescriptor();
    const isWithinLimits = !isReserved && this.#all.size < this.#max;
    // At a limit, try to make room.
    const hasRoom = isWithinLimits || this.#closeOldestIdle();
    // A socket with a reserved descriptor is always closed. The client's next attempt gets the descriptor of the idle
    // socket that was just closed.
    if (isReserved || !hasRoom) {
      reportExceededLimit(socket, isReserved ? "the process has too few file descriptors left" : `the port has ${this.#max} connections`);
      socket.destroy();
      return false;
    }
    this.#all.add(socket);
    this.#possiblyIdle.add(socket);
    socket.on("close", () => this.#forget(socket));
    return true;
  }

  get size(): number {
    return this.#all.size;
  }
  has(socket: Socket): boolean {
    return this.#all.has(socket);
  }
  [Symbol.iterator](): Iterator<Socket> {
    return this.#all.values();
  }

  #closeOldestIdle(): boolean {
    for (const socket of this.#possiblyIdle) {
      this.#possiblyIdle.delete(socket);
      if (socket.bytesRead > 0) continue;
      reportExceededLimit(socket, "it had sent nothing, and a new connection needed its place");
      this.#forget(socket);
      socket.destroy();
      return true;
    }
    return false;
  }
  #forget(socket: Socket): void {
    this.#all.delete(socket);
    this.#possiblyIdle.delete(socket);
  }
}

let firstReserved: number | undefined;
function firstReservedDescriptor(): number {
  if (firstReserved === undefined) {
    const limit = openFilesMax();
    firstReserved = limit - Math.min(DESCRIPTORS_RESERVED, limit / 2);
  }
  return firstReserved;
}

/** Returns RLIMIT_NOFILE, which only Linux exposes cheaply. */
function openFilesMax(): number {
  try {
    return Number(/Max open files\s+(\d+)/.exec(readFileSync("/proc/self/limits", "utf8"))?.[1] ?? Number.POSITIVE_INFINITY);
  } catch {
    return Number.POSITIVE_INFINITY;
  }
}
