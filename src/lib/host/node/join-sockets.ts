import type { Socket } from "node:net";

/** Ends a connection so that its peer sees a failure. Only a TCP socket that is connected, and not shutting down, can be reset. */
export function resetSocket(socket: Socket): void {
  if (socket.destroyed) return;
  if (socket.connecting || socket.writableEnded || socket.remotePort === undefined || "encrypted" in socket) socket.destroy();
  else socket.resetAndDestroy();
}

/** Passes bytes on in both directions, and with them a half-close and a reset. `reset` is for sockets that need more than `resetSocket`. */
export function joinSockets(a: Socket, b: Socket, reset: (socket: Socket) => void = resetSocket): void {
  for (const [from, to] of [
    [a, b],
    [b, a],
  ] as const) {
    from.on("error", () => {});
    if (from.destroyed) reset(to);
    from.setNoDelay(true).pipe(to);
    from.once("close", (hadError) => {
      // After an orderly close, the other side must still get the bytes that wait for it.
      if (hadError || !from.readableEnded || !from.writableFinished) reset(to);
      else to.destroySoon();
    });
  }
}
