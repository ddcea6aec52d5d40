import { mkdtempSync, rmSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { expect } from "vitest";
import { listUnrelatedFiles, MEMBER_FOLDER } from "../../../src/cluster/directory/index.ts";
import { memberId } from "../../../src/lib/base/index.ts";
import { SILENT } from "../../../src/lib/host/index.ts";
import type { HttpResponse, IncomingRequest } from "../../../src/lib/http/types.ts";
import { openInMemory } from "../../../src/master/memory/index.ts";
import { Catalog } from "../../../src/node/registry/catalog/index.ts";
import { Registry, type RegistryOptions } from "../../../src/node/registry/index.ts";
import type { EtcdApi } from "../../../src/store/etcd/api/index.ts";
import { MovableClock } from "../../kit/movable-clock.ts";

export interface TestMaster {
  readonly name: string;
  readonly url: string;
  readonly registry: Registry;
  readonly directory: string;
  /** Its registry is gone for all clients. */
  kill(): Promise<void>;
}

/** The registries of several masters over one store, without TLS and users. */
export class TestRegistries {
  readonly clock = new MovableClock();
  readonly masters: TestMaster[] = [];
  readonly #base = mkdtempSync(join(tmpdir(), "trimast-registry-"));
  readonly #stops: (() => Promise<unknown>)[] = [];
  catalog!: Catalog;
  /** As the API server's authorizers; a master, and whoever names no user, may do all. */
  mayRequest: (user: string | undefined, method: string, path: string) => boolean = () => true;

  static async start(names: readonly string[], options: Pick<RegistryOptions, "mirrorOf"> = {}): Promise<TestRegistries> {
    const all = new TestRegistries();
    const store = await openInMemory();
    all.#stops.push(() => store.stop());
    const members = names.map((name, i) => ({ id: memberId(BigInt(i + 1)), name, peerUrls: [], clientUrls: [], isLearner: false }));
    const etcd: EtcdApi = Object.assign(store.api, { memberList: async () => ({ header: {} as never, members }) });
    all.catalog = new Catalog(etcd, all.clock);
    for (const name of names) all.masters.push(await all.#open({ ...options, name, etcd }));
    return all;
  }
  async #open(options: Pick<RegistryOptions, "etcd" | "mirrorOf" | "name">): Promise<TestMaster> {
    const { name } = options;
    const directory = join(this.#base, name, "images");
    const registry = await Registry.open({ ...options, clock: this.clock, log: SILENT, directory, tls: {} });
    const server = createServer((request, response) => {
      const mayRequest = async (method: string, path: string): Promise<boolean> =>
        this.mayRequest(request.headers["x-user"]?.toString(), method, path);
      const asked = incoming(request);
      const answered = async (): Promise<HttpResponse> =>
        (await mayRequest(asked.method, asked.url.split("?")[0] ?? "")) ? registry.handle(asked, mayRequest) : FORBIDDEN;
      answered().then(
        (answer) => send(answer, request, response),
        (error: Error) => response.writeHead(500).end(error.message),
      );
    });
    await new Promise<void>((resolve) => server.listen(0, "127.0.0.1", resolve));
    const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`;
    await this.catalog.register(name, url);
    const kill = (): Promise<void> => {
      registry.close();
      return closed(server);
    };
    this.#stops.unshift(kill);
    return { name, url, registry, directory, kill };
  }
  async stop(): Promise<void> {
    for (const stop of this.#stops) await stop();
    const unlisted = listUnrelatedFiles(this.#base, { files: /^$/, folders: [[/./, MEMBER_FOLDER]] });
    rmSync(this.#base, { recursive: true, force: true });
    expect(unlisted, "files of the registry that reset would leave").toEqual([]);
  }
}

const FORBIDDEN: HttpResponse = { kind: "bytes", code: 403, headers: new Map(), body: [] };

const closed = (server: Server): Promise<void> =>
  new Promise((resolve) => {
    server.close(() => resolve());
    server.closeAllConnections();
  });

function incoming(request: IncomingMessage): IncomingRequest {
  return {
    method: request.method ?? "GET",
    url: request.url ?? "/",
    header: (name) => request.headers[name]?.toString(),
    headerNames: () => Object.keys(request.headers),
    body: async () => {
      const parts: Buffer[] = [];
      for await (const part of request) parts.push(part as Buffer);
      return Buffer.concat(parts);
    },
    certificate: undefined,
    remoteAddress: "",
    signal: new AbortController().signal,
    raw: { headers: request.rawHeaders, body: request },
  };
}
function send(answer: HttpResponse, request: IncomingMessage, response: ServerResponse): void {
  for (const [name, value] of answer.headers) response.setHeader(name, value);
  response.statusCode = answer.code;
  if (answer.kind === "bytes") return void response.end(request.method === "HEAD" ? undefined : Buffer.concat(answer.body));
  const handlers = answer.start({ write: (bytes) => response.write(bytes), end: () => void response.end(), queuedBytes: 0 });
  response.on("drain", () => handlers.drained());
}
