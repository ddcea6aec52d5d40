import { chmod, rm } from "node:fs/promises";
import { createServer, type Socket } from "node:net";
import { shortSocketPath } from "../../../lib/http/index.ts";
import type { CriApi } from "../api/index.ts";
import { StreamingServer } from "./streaming.ts";

export interface CriServer {
  close(): Promise<void>;
}

/**
 * Serves a runtime on a unix socket. One that is there already is replaced. gRPC is loaded for the first client: the socket is there for
 * troubleshooting, and most nodes never get a client.
 */
export async function serveCri(api: CriApi, socketPath: string): Promise<CriServer> {
  const sockets = new Set<Socket>();
  let loading: ReturnType<typeof load> | undefined;
  const server = createServer((socket) => {
    sockets.add(socket);
    socket.once("close", () => sockets.delete(socket));
    socket.on("error", () => socket.destroy());
    loading ??= load(api);
    loading.then(
      ({ calls }) => calls.take(socket),
      () => socket.destroy(),
    );
  });
  await rm(socketPath, { force: true });
  const place = shortSocketPath(socketPath);
  await new Promise<void>((resolve, reject) => {
    server.once("error", reject);
    server.listen(place.path, resolve);
  });
  await chmod(place.path, 0o600);
  return {
    close: async () => {
      server.close();
      place.close();
      const loaded = await loading?.catch(() => undefined);
      loaded?.streaming.close();
      loaded?.calls.close();
      for (const socket of sockets) socket.destroy();
    },
  };
}

async function load(api: CriApi) {
  const streaming = await StreamingServer.listen();
  const { answerCalls } = await import("./calls.ts");
  return { streaming, calls: answerCalls(api, streaming) };
}
