import { chmodSync, existsSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { connect } from "node:net";
import { utf8Text } from "../../../lib/base/index.ts";
import { shortSocketPath } from "../../../lib/http/index.ts";
import { RegistryError, readBody } from "../index.ts";
import type { NodeImages } from "./operations.ts";
import { type ImageFailure, type ImageRequest, ImageServiceError, NAME_HEADER, VERBS, type Verb } from "./protocol.ts";

const CONNECTIONS_MAX = 32;
const REQUEST_BYTES_MAX = 64 * 1024;

export interface ImageService {
  close(): void;
}

/**
 * Takes a node's images for this process, and serves them to the user of the process until `close`. Rejects if another process has them. `open`
 * is called only then.
 */
export async function serveImages(socketPath: string, open: () => Promise<NodeImages>): Promise<ImageService> {
  let images: Promise<NodeImages> | undefined;
  const server = createServer((request, response) => {
    void images?.then((opened) => answer(opened, request, response));
  });
  // An archive may take long.
  server.requestTimeout = 0;
  server.maxConnections = CONNECTIONS_MAX;
  const place = shortSocketPath(socketPath);
  await takeSocket(server, place.path);
  const close = (): void => {
    server.close();
    server.closeAllConnections();
    place.close();
  };
  try {
    images = open();
    await images;
    return { close };
  } catch (error) {
    close();
    throw error;
  }
}

/** The file of a process that died is replaced. */
async function takeSocket(server: Server, path: string): Promise<void> {
  const isTaken = await listen(server, path);
  if (isTaken) {
    if (await isSocketListening(path))
      throw new ImageServiceError("another process has the images of this node open: end it, or wait for it");
    rmSync(path, { force: true });
    if (await listen(server, path)) return;
  }
  chmodSync(path, 0o600);
}
function listen(server: Server, path: string): Promise<boolean> {
  return new Promise((resolve, reject) => {
    const fail = (error: NodeJS.ErrnoException): void => (error.code === "EADDRINUSE" ? resolve(true) : reject(error));
    server.once("error", fail);
    server.listen(path, () => {
      server.off("error", fail);
      resolve(false);
    });
  });
}
/** Whether a process has the images open. */
export async function isSocketListening(socketPath: string): Promise<boolean> {
  if (!existsSync(socketPath)) return false;
  const place = shortSocketPath(socketPath);
  const answer = await new Promise<boolean>((resolve) => {
    const socket = connect(place.path);
    socket.once("error", () => resolve(false));
    socket.once("connect", () => {
      socket.destroy();
      resolve(true);
    });
  });
  place.close();
  return answer;
}

async function answer(images: NodeImages, request: IncomingMessage, response: ServerResponse): Promise<void> {
  try {
    const verb = VERBS.find((one) => request.url === `/${one}`);
    if (verb === undefined) throw new ImageServiceError(`no such operation: ${request.url}`);
    const result = await run(verb, images, request);
    response.end(JSON.stringify(result));
  } catch (error) {
    const registryCode = error instanceof RegistryError ? error.code : undefined;
    response.writeHead(500).end(JSON.stringify({ message: (error as Error).message, registryCode } satisfies ImageFailure));
    // The client stops sending an archive when it reads this; until then a full connection would hold the answer back.
    request.resume();
  }
}

async function run(verb: Verb, images: NodeImages, request: IncomingMessage): Promise<unknown> {
  if (verb === "import") return images.import(request, nameOf(request));
  const text = utf8Text(await readBody(request, REQUEST_BYTES_MAX));
  const { name = "", to, credentials } = JSON.parse(text) as ImageRequest;
  switch (verb) {
    case "list":
      return images.list();
    case "remove":
      return images.remove(name);
    case "pull":
      return images.pull(name, credentials);
    case "push":
      return images.push(name, { to, credentials });
  }
}
const nameOf = ({ headers }: IncomingMessage): string | undefined => headers[NAME_HEADER] as string | undefined;
