import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { sha256 } from "./tar.ts";

/** A registry that serves what is in `blobs`, and misbehaves as it is told. */
export interface TestRegistry {
  readonly host: string;
  readonly requests: string[];
  /** Answers instead of the registry if it returns true. */
  interfere: (request: IncomingMessage, response: ServerResponse) => boolean;
  close(): Promise<void>;
}
export interface Served {
  /** Manifests by tag; all are served by digest, too. Pushes add to them. */
  readonly tags: Readonly<Record<string, Buffer>>;
  readonly blobs: ReadonlyMap<string, Buffer>;
}
interface Kept {
  readonly tags: Record<string, Buffer>;
  readonly blobs: Map<string, Buffer>;
}

export async function startRegistry({ tags, blobs }: Served): Promise<TestRegistry> {
  const served: Kept = { tags: { ...tags }, blobs: new Map(blobs) };
  const requests: string[] = [];
  const registry = { requests, interfere: (_: IncomingMessage, __: ServerResponse): boolean => false };
  const server = createServer((request, response) => {
    requests.push(
      `${request.method === "HEAD" ? "HEAD " : ""}${request.url}${request.headers.range === undefined ? "" : ` ${request.headers.range}`}`,
    );
    if (registry.interfere(request, response)) return;
    if (request.method === "PUT" || request.method === "POST") void take(served, request, response);
    else answer(served, request, response);
  });
  await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
  const close = (): Promise<void> =>
    new Promise((resolve) => {
      server.close(() => resolve());
      server.closeAllConnections();
    });
  return Object.assign(registry, { host: `127.0.0.1:${(server.address() as AddressInfo).port}`, close });
}

function answer({ tags, blobs }: Served, request: IncomingMessage, response: ServerResponse): void {
  const [, kind, name = ""] = /\/(manifests|blobs)\/([^/?]+)(?:\?ns=[^/]+)?$/.exec(request.url ?? "") ?? [];
  const bytes =
    (kind === "manifests" ? tags[name] : undefined) ?? blobs.get(name) ?? Object.values(tags).find((one) => sha256(one) === name);
  if (bytes === undefined) return void response.writeHead(404).end();
  const from = Number(/^bytes=(\d+)-$/.exec(request.headers.range ?? "")?.[1] ?? 0);
  const digest = kind === "manifests" ? { "docker-content-digest": sha256(bytes) } : {};
  response.writeHead(from > 0 ? 206 : 200, { "content-length": bytes.length - from, ...digest });
  response.end(request.method === "HEAD" ? undefined : bytes.subarray(from));
}

async function take({ tags, blobs }: Kept, request: IncomingMessage, response: ServerResponse): Promise<void> {
  const parts: Buffer[] = [];
  for await (const part of request) parts.push(part as Buffer);
  const bytes = Buffer.concat(parts);
  if (request.method === "POST") return void response.writeHead(202, { location: `${request.url}1?state=a` }).end();
  const digest = new URL(request.url ?? "", "http://registry").searchParams.get("digest");
  const isWhole = digest === null || digest === sha256(bytes);
  if (digest === null) tags[request.url?.split("/").at(-1) ?? ""] = bytes;
  else if (isWhole) blobs.set(digest, bytes);
  response.writeHead(isWhole ? 201 : 400).end();
}
