import type { Duplex } from "node:stream";

/**
 * Joins a stream of a port forward to its target until either ends. Such a stream cannot be reset as a socket can, so `failed` must report an
 * error on a second stream.
 */
export async function forwardStream(client: Duplex, connecting: Promise<Duplex>, failed: (why: string) => void): Promise<void> {
  let target: Duplex;
  try {
    target = await connecting;
  } catch (error) {
    failed((error as Error).message);
    client.resume();
    client.end();
    return;
  }
  if (client.destroyed) return void target.destroy();
  await new Promise<void>((resolve) => {
    target.on("error", (error) => {
      failed(error.message);
      client.end();
    });
    target.once("close", () => {
      client.end();
      resolve();
    });
    client.once("close", () => target.destroy());
    client.pipe(target);
    target.pipe(client);
  });
}
