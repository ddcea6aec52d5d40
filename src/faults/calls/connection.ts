import { PREFACE } from "../../lib/wire/http2/index.ts";
import type { Call } from "./call.ts";
import { Http1Follower } from "./http1.ts";
import { Http2Follower } from "./http2.ts";
import { type CallContext, OpenCalls, type ProtocolFollower } from "./open-calls.ts";

/** The preface of HTTP/2 begins with "PRI", which no HTTP/1.1 request does, so three bytes identify the protocol. */
const DECIDING_BYTES = 3;

export interface FollowerOptions extends CallContext {
  /** Called once, if the connection's bytes cannot be followed. */
  readonly onLostTrack: () => void;
}

/** Follows the calls of one connection, in whichever protocol its client speaks. */
export class ConnectionFollower {
  readonly #calls: OpenCalls;
  readonly #onLostTrack: () => void;
  #protocol: ProtocolFollower | "undecided" | "lost" = "undecided";
  #firstBytes: number[] = [];
  /** A server of HTTP/2 may send its settings before the client has said anything. */
  #earlyResponses: Uint8Array[] = [];

  constructor(options: FollowerOptions) {
    this.#calls = new OpenCalls(options);
    this.#onLostTrack = options.onLostTrack;
  }

  get lastAgent(): string {
    return this.#calls.lastAgent;
  }

  /** This is true while a client of HTTP/2 has sent its preface, but no request yet. */
  get isShakingHands(): boolean {
    return this.#protocol instanceof Http2Follower && !this.#calls.hasBegunAny;
  }

  fromClient(bytes: Uint8Array, nowMs: number): void {
    if (this.#protocol === "undecided") this.#decide(bytes, nowMs);
    else if (this.#protocol !== "lost") this.#check(this.#protocol.fromClient(bytes, nowMs));
  }

  fromServer(bytes: Uint8Array, nowMs: number): void {
    if (this.#protocol === "undecided") this.#earlyResponses.push(bytes);
    else if (this.#protocol !== "lost") this.#check(this.#protocol.fromServer(bytes, nowMs));
  }

  close(by: "client" | "server", nowMs: number): void {
    if (by === "server" && typeof this.#protocol !== "string") this.#protocol.serverEnded?.(nowMs);
    this.#calls.endAll(by === "client" ? "cancelled" : "failed", nowMs);
    this.#protocol = "lost";
  }

  listWaiting(nowMs: number): readonly Call[] {
    return this.#calls.listWaiting(nowMs);
  }

  #decide(bytes: Uint8Array, nowMs: number): void {
    const earlier = Uint8Array.from(this.#firstBytes);
    this.#firstBytes.push(...bytes.subarray(0, DECIDING_BYTES - earlier.length));
    if (this.#firstBytes.length < DECIDING_BYTES) return;
    const isHttp2 = PREFACE.startsWith(String.fromCharCode(...this.#firstBytes));
    this.#protocol = isHttp2 ? new Http2Follower(this.#calls) : new Http1Follower(this.#calls);
    for (const piece of [earlier, bytes]) this.fromClient(piece, nowMs);
    for (const piece of this.#earlyResponses.splice(0)) this.fromServer(piece, nowMs);
  }

  #check(isFollowed: boolean): void {
    if (isFollowed && !this.#calls.isFull) return;
    this.#protocol = "lost";
    this.#calls.dropAll();
    this.#onLostTrack();
  }
}
