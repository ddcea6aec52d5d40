// Measures and frees the memory that Node's HTTP parser retains. If a request head (the request line and headers) arrives in
// pieces, the parser copies it into slots: one for the URL, and a pair for each of 32 header lines. A slot is freed only when a later
// head overwrites it, and parsers are pooled with their slots. Source: StringPtr in node_http_parser.cc.
import { createServer, type Server } from "node:http";
import { Duplex } from "node:stream";

const SLOTS = 32;

/** Tracks an upper bound on the memory that one connection's parser retains. */
export class ParserSlots {
  /**
   * The heads that may still occupy slots, oldest first. After heads of 20 and 5 lines, for example, both are listed, because the second
   * has overwritten only 5 lines of the first. `cumulativeBytes` is the size of a head plus that of all earlier ones in this list.
   */
  readonly #heads: { readonly lines: number; readonly cumulativeBytes: number }[] = [];

  get bytes(): number {
    return this.#heads.at(-1)?.cumulativeBytes ?? 0;
  }
  recordHead(headerLines: number, bytes: number): void {
    const lines = Math.min(headerLines, SLOTS);
    // The new head completely overwrites each earlier one that has no more lines.
    while ((this.#heads.at(-1)?.lines ?? Number.POSITIVE_INFINITY) <= lines) this.#heads.pop();
    this.#heads.push({ lines, cumulativeBytes: this.bytes + bytes });
  }
}

const INCOMPLETE_HEAD = Buffer.from(`GET / HTTP/1.1\r\n${"a: b\r\n".repeat(SLOTS)}`);
let dummyServer: Server | undefined;

/**
 * Frees the memory of the parser that Node has just returned to its pool. A dummy connection gets that parser next, and
 * overwrites its slots.
 */
export function clearLastReleasedParser(): void {
  dummyServer ??= createServer();
  const connection = new Duplex({ read: () => {}, write: (_chunk, _encoding, done) => done() });
  dummyServer.emit("connection", connection);
  connection.emit("data", INCOMPLETE_HEAD);
  connection.destroy();
}
