import { createHash } from "node:crypto";
import { connect, createServer, type Socket } from "node:net";
import { OpenSockets } from "./open-sockets.ts";

/** Of several processes of this machine, one at a time has it. The system takes it from a process that ends, however that happens. */
export interface Turn {
  /** False: another process had it when this one asked. */
  readonly isFirst: boolean;
  /** Resolves when this process has it; never after `end`. */
  readonly begins: Promise<void>;
  end(): void;
}
/** Processes that wait. */
const WAITING_MAX = 256;

/** `key`: a path that all of them know. The turn is the name of an abstract socket, which only Linux has. */
export async function takeTurn(key: string): Promise<Turn> {
  const path = `\0trimast-turn-${createHash("sha256").update(key).digest("hex").slice(0, 32)}`;
  let isOver = false;
  let close = await tryListen(path);
  const isFirst = close !== undefined;
  let waiting: Socket | undefined;
  const wait = async (): Promise<void> => {
    while (close === undefined && !isOver) {
      waiting = connect(path).resume();
      await closed(waiting);
      if (!isOver) close = await tryListen(path);
    }
    if (isOver) await new Promise<never>(() => {});
  };
  return {
    isFirst,
    begins: wait(),
    end: () => {
      isOver = true;
      waiting?.destroy();
      close?.();
    },
  };
}

/** undefined: another process listens there. */
function tryListen(path: string): Promise<(() => void) | undefined> {
  // Those that wait stay connected, and so see the end of this process at once.
  const waiting = new OpenSockets(WAITING_MAX);
  const server = createServer((socket) => {
    socket.on("error", () => {});
    waiting.add(socket);
    socket.unref();
  });
  server.unref();
  return new Promise((resolve, reject) => {
    server.once("error", (error: NodeJS.ErrnoException) => (error.code === "EADDRINUSE" ? resolve(undefined) : reject(error)));
    server.listen(path, () =>
      resolve(() => {
        server.close();
        waiting.close();
      }),
    );
  });
}
function closed(socket: Socket): Promise<void> {
  socket.on("error", () => {});
  return new Promise((resolve) => void socket.once("close", () => resolve()));
}
