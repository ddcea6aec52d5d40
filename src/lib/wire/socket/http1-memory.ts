import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import type { Duplex } from "node:stream";
import { clearLastReleasedParser, ParserSlots } from "./http1-parser.ts";
import { reportExceededLimit } from "./limit-log.ts";
import { COUNTED_BYTES_MIN, ITEM_OVERHEAD_BYTES, PARSER_BYTES_MAX, REQUEST_OVERHEAD_BYTES, TRAILER_BYTES_MAX } from "./limits.ts";
import { type ConnectionMemoryBudget, type MemoryAccount, UNCOUNTED } from "./memory.ts";

// Charges the memory of each HTTP/1.1 connection to the budget that all connections share, so that slow or hostile clients cannot
// exhaust the server's memory. Each connection has an account, and `budget.updateUsage(account)` makes the budget read the account's
// `heldBytes` again. When the budget is exceeded, it disconnects the connection that holds the most.
//
// As in Node, a request's "head" is its request line and headers. A head is charged in two phases:
// 1. While the head arrives, Node does not expose it, so the raw bytes from the socket are counted (`countChunk`).
// 2. Once the head is parsed, an estimate of the request's memory replaces that count until the request ends (`beginRequest`).
//
// Bodies are charged separately, by the code that reads or sends them. A body below COUNTED_BYTES_MIN is too small to matter.
//
// Node's HTTP parser needs special care. It can keep a copy of a head after the request has ended, and even after the connection
// has closed, because parsers are pooled. `ParserSlots` estimates the size of these copies, and `clearLastReleasedParser` frees
// them in the parser that Node has just returned to the pool.

/** The parser is cleared only if the client sent at least this much. Less input cannot leave much memory in it. */
const CLEAR_PARSER_BYTES_MIN = 1024;

/**
 * Tracks the memory of one HTTP/1.1 connection: request heads, request bodies that are being read, response bodies that have not
 * been sent yet, and the socket's write buffer.
 */
class Http1MemoryAccount implements MemoryAccount {
  readonly budget: ConnectionMemoryBudget;
  readonly #socket: Socket;
  readonly #parserMemory = new ParserSlots();
  /** The value of `heldBytes` that the budget has last recorded. It is `UNCOUNTED` while the account is not registered there. */
  lastReportedBytes = UNCOUNTED;
  /** The protocol (such as WebSocket) that took over after an upgrade. Its buffers are charged too. */
  upgraded: { readonly heldBytes: number } | undefined;
  /** The memory of the open requests, except for bodies: their heads, and state such as watchers. */
  #openRequestBytes = 0;
  /** The memory of the head of an upgrade request, which is kept until the connection closes. */
  #upgradeHeadBytes = 0;
  #bodyBytes = 0;
  /** The received bytes that may belong to an incomplete head, or to the trailers of a chunked request. */
  #partialHeadBytes = 0;
  /** The size of the last read from the socket. */
  #lastChunkBytes = 0;
  /** The newest request whose head has been parsed. It is reset to undefined when that request ends. */
  #request: IncomingMessage | undefined;

  constructor(socket: Socket, budget: ConnectionMemoryBudget) {
    this.#socket = socket;
    this.budget = budget;
  }
  /** The part of `heldBytes` that is not in buffers. The budget subtracts it to find out how much data is buffered. */
  get requestStateBytes(): number {
    return this.#openRequestBytes + this.#upgradeHeadBytes + this.#partialHeadBytes;
  }
  /**
   * The connection's total memory. The socket's write buffer is mostly part of a body that is already counted, so only
   * the larger of the two is charged.
   */
  get heldBytes(): number {
    const buffered = Math.max(this.#bodyBytes, this.#socket.writableLength) + (this.upgraded?.heldBytes ?? 0);
    return this.requestStateBytes + buffered;
  }
  /** If this number grows, the client is still reading its responses. */
  get sentBytes(): number {
    return this.#socket.bytesWritten;
  }
  /** Counts a chunk of data from the socket, before Node parses it. */
  readonly countChunk = ({ length }: Buffer): void => {
    const request = this.#request;
    const isBetweenRequests = request === undefined || request.complete;
    if (isBetweenRequests) {
      this.#partialHeadBytes += length;
    } else if (isChunked(request)) {
      // Trailers cannot be distinguished from a chunked body here, so count all data as trailers, up to their maximum size.
      this.#partialHeadBytes = Math.min(this.#partialHeadBytes + length, TRAILER_BYTES_MAX);
    }
    this.#lastChunkBytes = length;
    if (this.#partialHeadBytes >= COUNTED_BYTES_MIN) this.budget.updateUsage(this);
  };
  readonly clearParser = (): void => {
    if (this.#socket.bytesRead >= CLEAR_PARSER_BYTES_MIN) clearLastReleasedParser();
  };

  beginRequest(request: IncomingMessage, response: ServerResponse): void {
    const bytes = this.#finishHead(request);
    this.#request = request;
    this.chargeRequestState(bytes);
    // If the parser retains too much, close the connection after this response, which clears the parser. The request stays
    // charged until then.
    if (this.#parserMemory.bytes > PARSER_BYTES_MAX) {
      response.shouldKeepAlive = false;
      return;
    }
    const releaseRequest = (): void => {
      // The parser may retain trailers too, and `#parserMemory` does not track them. Close the connection to free them.
      if (request.rawTrailers.length > 0) return this.#socket.destroySoon();
      // The client may already have sent its next request on this connection.
      const isLatestRequest = this.#request === request;
      if (isLatestRequest) {
        // The bytes that were counted as possible trailers were all part of the body.
        if (isChunked(request)) this.#partialHeadBytes = 0;
        this.#request = undefined;
      }
      this.chargeRequestState(-bytes);
    };
    // The request's body may still be arriving after the response has ended.
    response.on("close", () => (request.complete ? releaseRequest() : request.once("end", releaseRequest)));
  }
  beginUpgrade(request: IncomingMessage): void {
    this.#upgradeHeadBytes = this.#finishHead(request);
    this.budget.updateUsage(this);
  }
  /** Records that a head is complete, and returns the number of bytes to charge for its request. */
  #finishHead({ url = "", rawHeaders }: IncomingMessage): number {
    let parsedBytes = url.length;
    for (const text of rawHeaders) parsedBytes += text.length;
    // The last chunk is left out, because it may contain the start of the body.
    const receivedBytes = this.#partialHeadBytes - this.#lastChunkBytes;
    // The parser may retain more than `parsedBytes`: header lines beyond Node's limit, and the heads of earlier requests that Node
    // answered without emitting "request". `receivedBytes` includes both.
    const bytes = Math.max(parsedBytes, receivedBytes);
    const lines = rawHeaders.length / 2;
    this.#parserMemory.recordHead(lines, bytes);
    this.#partialHeadBytes = 0;
    // The head is stored twice: in the parser, and as strings.
    return 2 * bytes + lines * ITEM_OVERHEAD_BYTES + REQUEST_OVERHEAD_BYTES;
  }
  chargeRequestState(bytes: number): void {
    this.#openRequestBytes += bytes;
    this.budget.updateUsage(this);
  }
  chargeBodyUntilClosed(message: IncomingMessage | ServerResponse, bytes: number): void {
    message.once("close", () => this.#chargeBody(-bytes));
    this.#chargeBody(bytes);
  }
  #chargeBody(bytes: number): void {
    this.#bodyBytes += bytes;
    this.budget.updateUsage(this);
  }
  disconnect(why: string): void {
    reportExceededLimit(this.#socket, why);
    this.#socket.destroy();
  }
}
const ACCOUNTS = new WeakMap<Duplex, Http1MemoryAccount>();
const isChunked = ({ headers }: IncomingMessage): boolean => headers["transfer-encoding"] !== undefined;

/** Starts charging the connection to `budget`. The functions below do nothing for sockets that are not registered here. */
export function trackHttp1Memory(socket: Socket, budget: ConnectionMemoryBudget): void {
  if (socket.destroyed) return;
  const account = new Http1MemoryAccount(socket, budget);
  ACCOUNTS.set(socket, account);
  budget.add(account);
  socket.on("close", () => budget.unregister(account));
}

/** Tracks the memory of request heads, from their first byte until nothing refers to them. Call it after adding the server's listeners. */
export function trackRequestMemory(server: Server): void {
  server.on("connection", (socket: Duplex) => {
    const account = ACCOUNTS.get(socket);
    // The order of listeners matters: `countChunk` must run before Node parses the data, and `clearParser` after Node releases the parser.
    if (account !== undefined) socket.prependListener("data", account.countChunk).on("close", account.clearParser);
  });
  server.prependListener("request", (request, response) => ACCOUNTS.get(request.socket)?.beginRequest(request, response));
  // A server without an "upgrade" listener serves upgrades as ordinary requests. Adding the first listener here would change that.
  if (server.listenerCount("upgrade") === 0) return;
  server.prependListener("upgrade", (request, socket) => {
    const account = ACCOUNTS.get(socket);
    if (account === undefined) return;
    // Node has released the parser, because the rest of the connection is not HTTP/1.1.
    socket.off("data", account.countChunk).off("close", account.clearParser);
    account.clearParser();
    account.beginUpgrade(request);
  });
}

/** Counts the buffers of the protocol that a connection was upgraded to. */
export function trackUpgradedMemory(socket: Duplex, protocol: { readonly heldBytes: number }): void {
  const account = ACCOUNTS.get(socket);
  if (account !== undefined) account.upgraded = protocol;
}
/** Adjusts the memory that is charged for a request's state other than buffers, such as watchers. `bytes` may be negative. */
export const chargeConnectionMemory = (socket: Duplex, bytes: number): void => ACCOUNTS.get(socket)?.chargeRequestState(bytes);

/**
 * Updates the connection's usage in the budget. Call it when a write has returned false, or an upgraded connection's buffers have
 * grown.
 */
export function reportBufferedBytes(socket: Duplex): void {
  const account = ACCOUNTS.get(socket);
  account?.budget.updateUsage(account);
}

/** Charges `bytes` of a response's body to its connection until the response has been sent. */
export function chargeUntilSent(response: ServerResponse, bytes: number): void {
  if (bytes >= COUNTED_BYTES_MIN) ACCOUNTS.get(response.req.socket)?.chargeBodyUntilClosed(response, bytes);
}

/**
 * Calls `read` when there is memory for the request's body, and charges it from then on. Until then, TCP flow control
 * blocks the client.
 */
export function whenMemoryForBody(response: ServerResponse, bytesMax: number, read: () => void): void {
  const request = response.req;
  const isLengthUnknown = isChunked(request) && !request.complete;
  const bytes = isLengthUnknown ? bytesMax : Math.min(Number(request.headers["content-length"] ?? request.readableLength), bytesMax);
  const account = bytes < COUNTED_BYTES_MIN ? undefined : ACCOUNTS.get(request.socket);
  if (account === undefined) return read();
  account.budget.whenMemoryAvailable(bytes, () => {
    // A body of unknown length is charged at `bytesMax`, although most are small. So that charge ends as soon as the body has been read,
    // and not with the response, which for a watch can last for hours.
    if (!response.writableEnded) account.chargeBodyUntilClosed(isLengthUnknown ? request : response, bytes);
    read();
  });
}

/** Resolves when the response accepts data again, or is closed. */
export function untilDrained(response: ServerResponse): Promise<void> {
  reportBufferedBytes(response.req.socket);
  return new Promise((resolve) => {
    if (response.destroyed) return resolve();
    const done = (): void => {
      response.off("drain", done).off("close", done);
      resolve();
    };
    response.on("drain", done).on("close", done);
  });
}
