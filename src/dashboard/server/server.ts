import type { ApiRequest, ApiResponse } from "../../control-plane/apiserver/index.js";
import type { HttpResponse, IncomingRequest } from "../../lib/http/types.js";
import { judgePage } from "../../lib/wire/http/index.js";
import { refusal } from "./answers.js";
import { Door, type DoorParts } from "./door/index.js";
import { type FeedParts, Feeds } from "./feeds/index.js";
import { Pages } from "./pages.js";

export interface DashboardParts extends Omit<DoorParts, "ask">, Omit<FeedParts, "ask"> {
  /** The files of the built page, by their relative paths. */
  readonly pageFiles: ReadonlyMap<string, Buffer>;
  /** Where browsers find it. */
  readonly port: number;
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

  constructor(parts: DashboardParts) {
    this.#parts = parts;
    this.#door = new Door(parts);
    this.#feeds = new Feeds(parts);
    this.#pages = new Pages(parts.pageFiles);
  }

  handle = async (request: IncomingRequest): Promise<HttpResponse> => {
    const verdict = judgePage(
      { host: request.header("host"), origin: request.header("origin") },
      { hosts: [], origins: [], loopbackPages: false },
    );
    if (verdict.kind === "refused") return refusal(verdict.status, verdict.message);
    const path = request.url.split("?", 1)[0] as string;
    if (path === "/session") return this.#session(request);
    const page = request.method === "GET" || request.method === "HEAD" ? this.#pages.get(path) : undefined;
    if (page !== undefined) return page;
    const pass = this.#door.pass(request, this.#parts.port);
    if (pass === undefined) return refusal(401, "open the dashboard with a new link: trimast dashboard");
    if (path === "/feed") return this.#feeds.open(request, pass);
    return OF_API.test(path) ? this.#parts.ask(pass(request)) : refusal(404, "there is no such page");
  };

  async #session(request: IncomingRequest): Promise<HttpResponse> {
    if (request.method === "POST") return this.#door.signIn(request, this.#parts.port);
    if (request.method === "DELETE") return this.#door.signOut(this.#parts.port);
    return refusal(405, "POST signs in, DELETE signs out");
  }

  close(): void {
    this.#feeds.close();
  }
}
