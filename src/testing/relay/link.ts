import type { Socket } from "node:net";
import { ConnectionFollower, type Party } from "../../faults/calls/index.ts";
import { type Disturbance, forward } from "./disturbance.ts";
import type { Recorder } from "./recorder.ts";

/** `stream` carries the plain bytes. With TLS, only `tcp` can be reset. */
export interface End {
  readonly stream: Socket;
  readonly tcp: Socket;
}

export interface LinkOptions extends Party {
  readonly client: End;
  readonly server: End;
  readonly master: () => string;
  readonly recorder: Recorder;
  readonly disturbance: Disturbance;
}

/** A socket that is connecting or shutting down cannot be reset. */
export function reset({ stream, tcp }: End): void {
  if (!tcp.destroyed && !tcp.connecting && !stream.writableEnded) tcp.resetAndDestroy();
  stream.destroy();
}

/** Passes the bytes of one connection on in both directions, and records its calls. */
export function link({ side, instance, client, server, master, recorder, disturbance }: LinkOptions): void {
  const onLostTrack = (): void =>
    void recorder.notSeen.add(`a connection to the ${side === "api" ? "API" : "store"} could not be followed`);
  const follower = new ConnectionFollower({ side, instance, master, onCall: recorder.addCall, onLostTrack });
  const report = (kind: "opened" | "closed" | "lost"): void =>
    recorder.addConnectionEvent({ side, instance, kind, atMs: Date.now(), agent: follower.lastAgent });
  // The kernel accepts connections for a paused master, so only a response shows that the client is connected.
  let isOpen = false;
  const attempt = { side, instance, master, isGrpc: side === "store" };
  const close = (by: "client" | "server"): void => {
    if (!recorder.followers.delete(follower)) return;
    follower.close(by, Date.now());
    recorder.connecting.end(attempt, by === "client" ? "cancelled" : "failed", Date.now());
    if (isOpen) report(by === "client" ? "closed" : "lost");
  };
  recorder.followers.add(follower);
  client.stream.on("data", (bytes: Buffer) => {
    follower.fromClient(bytes, Date.now());
    if (isOpen) return;
    // A request that has been sent is a call of its own.
    if (follower.isShakingHands) recorder.connecting.begin(attempt, Date.now());
    else recorder.connecting.end(attempt, "answered", Date.now());
  });
  for (const event of ["end", "close"]) client.stream.on(event, () => close("client"));
  const onResponse = (bytes: Buffer): void => {
    if (!isOpen && recorder.followers.has(follower)) report("opened");
    if (!isOpen) recorder.connecting.end(attempt, "answered", Date.now());
    isOpen = true;
    follower.fromServer(bytes, Date.now());
  };
  const untrack = disturbance.track(() => {
    close("server");
    reset(server);
    reset(client);
  });
  // During a cut, one side may outlive the other.
  for (const { stream } of [client, server]) stream.once("close", () => client.stream.destroyed && server.stream.destroyed && untrack());
  // The record shows what the client experiences: its requests when it sends them, and the responses when it gets them.
  const toClient = { from: server.stream, to: client.stream, reset: () => reset(client) };
  forward({ from: client.stream, to: server.stream, reset: () => reset(server) }, disturbance);
  forward({ ...toClient, onBytes: onResponse, onEnd: () => close("server") }, disturbance);
}
