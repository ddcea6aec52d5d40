import type { IncomingRequest, StreamResponse } from "../../lib/http/types.ts";
import { FEED_LIMITS } from "./feed/index.ts";

/** Makes a feed, a watch or a terminal end when its session does, because the user signed out, or lost the credential or the right. */
export function endWithSession(request: IncomingRequest, response: StreamResponse, isValid: () => Promise<boolean>): StreamResponse {
  const socket = response.code === 101 ? request.raw?.upgrade?.socket : undefined;
  return {
    ...response,
    start: (sink) => {
      let isOpen = true;
      const stopChecking = (): void => {
        isOpen = false;
        clearInterval(timer);
      };
      const timer = setInterval(async () => {
        if ((await isValid()) || !isOpen) return;
        stopChecking();
        if (socket !== undefined) return void socket.destroy();
        handlers.closed();
        sink.end();
      }, FEED_LIMITS.HEARTBEAT_MS).unref();
      socket?.once("close", stopChecking);
      const handlers = response.start({
        write: (bytes) => sink.write(bytes),
        end: () => {
          stopChecking();
          sink.end();
        },
        get queuedBytes() {
          return sink.queuedBytes;
        },
      });
      return {
        drained: () => handlers.drained(),
        closed: () => {
          stopChecking();
          handlers.closed();
        },
      };
    },
  };
}
