import type { Http2Socket } from "../../../lib/wire/socket/index.ts";
import { WAITING_READS_BYTES_MAX } from "./limits.ts";

export interface WaitingRead {
  readonly requestBytes: number;
  takeTurn(): void;
}

/** Reads whose answers a connection has no room for. Clients ask for many large answers at once and take them one after another: keeping all of
 *  them could fill our memory, and refusing some would fail a client that reads as fast as it can. So an answer without room is thrown
 *  away, and the read is done again when its turn comes, one at a time. */
export class AnswerLine {
  readonly #socket: Pick<Http2Socket, "unsentBytes" | "unsentBytesMax" | "whenBelow">;
  readonly #waiting = new Set<WaitingRead>();
  #waitingBytes = 0;
  #running: WaitingRead | undefined;

  constructor(socket: Pick<Http2Socket, "unsentBytes" | "unsentBytesMax" | "whenBelow">) {
    this.#socket = socket;
  }

  get isFull(): boolean {
    return this.#socket.unsentBytes > this.#socket.unsentBytesMax;
  }

  /** "full": so much waits already that it must be refused. */
  join(read: WaitingRead): "joined" | "full" {
    if (this.#waitingBytes + read.requestBytes > WAITING_READS_BYTES_MAX) return "full";
    this.#waiting.add(read);
    this.#waitingBytes += read.requestBytes;
    this.#callNext();
    return "joined";
  }
  /** It was answered, or its client gave up. */
  leave(read: WaitingRead): void {
    if (this.#waiting.delete(read)) this.#waitingBytes -= read.requestBytes;
    if (this.#running !== read) return;
    this.#running = undefined;
    this.#callNext();
  }

  #callNext(): void {
    if (this.#running === undefined && this.#waiting.size > 0) this.#socket.whenBelow(this.#socket.unsentBytesMax, this.#runFirst);
  }
  readonly #runFirst = (): void => {
    const [first] = this.#waiting;
    if (this.#running !== undefined || first === undefined) return;
    this.#waiting.delete(first);
    this.#waitingBytes -= first.requestBytes;
    this.#running = first;
    first.takeTurn();
  };
}
