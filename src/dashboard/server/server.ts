import type { ApiRequest, ApiResponse } from "../../control-plane/apiserver/index.ts";
import type { Clock } from "../../lib/host/index.ts";
import type { HttpResponse, IncomingRequest } from "../../lib/http/types.ts";
import { judgePage } from "../../lib/wire/http/index.ts";
import { jsonAnswer, refusal } from "./answers.ts";
import { Door, type DoorParts } from "./door/index.ts";
import { type FeedParts, Feeds } from "./feeds/index.ts";
import { Manifests } from "./manifests.ts";
import { Pages } from "./pages.ts";
import { endWithSession } from "./session-streams.ts";

export interface DashboardParts extends Omit<DoorParts, "ask">, Omit<FeedParts, "ask" | "accessOf"> {
  /** The files of the built page, by their relative paths. */
  readonly pageFiles: ReadonlyMap<string, Buffer>;
  /** Where browsers find it. */
  readonly port: number;
  readonly clock: Pick<Clock, "monotonicMs" | "soon">;
  readonly ask: (request: ApiRequest) => Promise<ApiResponse>;
}

/** What a session may ask of the API through the page's port. Everything else is the page's own. */
const OF_API = /^\/(?:apis?|openapi|version|livez|readyz|metrics|trimast)(?:\/|$)/;

/** The dashboard on a port of its own, as one function from request to response. */
export class Dashboard {
  readonly #parts: DashboardParts;
  readonly #door: Door;
  readonly #feeds: Feeds;
  readonly #pages: Pages;
  readonly #manifests: Manifests;

  constructor(parts: DashboardParts) {
    this.#parts = parts;
    this.#door = new Door(parts);
    this.#feeds = new Feeds(parts);
    this.#pages = new Pages(parts.pageFiles);
    this.#manifests = new Manifests(parts.clock);
  }

  handle = async (request: IncomingRequest): Promise<HttpResponse> => {
    const verdict = judgePage(
      { host: request.header("host"), origin: request.header("origin") },
      { hosts: [], origins: [], loopbackPages: false },
    );
    if (verdict.kind === "refused") return refusal(verdict.status, verdict.message);
    const path = request.url.split("?", 1)[0] as string;
    if (path === "/session" && request.method !== "GET") return this.#session(request);
    const page = request.method === "GET" || request.method === "HEAD" ? this.#pages.get(path) : undefined;
    if (page !== undefined) return page;
    if (path === "/" && this.#parts.pageFiles.size === 0)
      return refusal(503, "the page is not built: run npm run build, and restart the masters");
    const { port } = this.#parts;
    const pass = await this.#door.pass(request, port).catch((error: Error) => error);
    if (pass instanceof Error) return refusal(503, `this master cannot check the session now: ${pass.message}`);
    if (typeof pass !== "function") return refusal(401, pass.why);
    if (path === "/session") return jsonAnswer(200, {});
    if (path === "/manifests") return this.#manifests.parse(request);
    if (path !== "/feed" && !OF_API.test(path)) return refusal(404, "there is no such page");
    const response = path === "/feed" ? this.#feeds.open(request, pass) : await this.#parts.ask(pass(request));
    const isValid = async (): Promise<boolean> => {
      if (typeof (await this.#door.pass(request, port)) !== "function") return false;
      // The feed needs no right of its own, and checks those of its topics.
      return path === "/feed" || (await this.#parts.accessOf(pass(request))) === "allowed";
    };
    return response.kind === "stream" ? endWithSession(request, response, () => isValid().catch(() => false)) : response;
  };

  async #session(request: IncomingRequest): Promise<HttpResponse> {
    if (request.method === "POST") return this.#door.signIn(request, this.#parts.port);
    if (request.method === "DELETE") return this.#door.signOut(request, this.#parts.port);
    return refusal(405, "GET checks the session, POST signs in, DELETE signs out");
  }

  close(): void {
    this.#feeds.close();
  }
}
