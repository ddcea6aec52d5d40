import { bigintIfAltered, parseJson } from "../../../lib/base/json/index.ts";
import { fetchJson, NO_MASTER, Refused } from "../api.ts";
import { feed } from "../feed.ts";
import { isTemporary } from "./read.ts";

/** Objects of the API that stay up to date: listed in pieces, then watched, whichever master answers. */

/** Objects in one piece of a list: the first ones show at once, however many there are. */
const PIECE_OBJECTS = { first: 500, later: 2_000 } as const;
const AGAIN_MS = 1_000;

export interface Listed {
  readonly metadata?: { readonly resourceVersion?: string; readonly continue?: string };
}
export interface Change<T> {
  readonly type: "ADDED" | "MODIFIED" | "DELETED";
  readonly object: T;
}
export interface LiveTaker<L, T> {
  /** A piece of the list. The first one replaces all that came before. */
  readonly listed: (piece: L, place: { readonly isFirst: boolean; readonly isLast: boolean }) => void;
  readonly changed: (changes: readonly Change<T>[]) => void;
  /** Nothing comes: refused, or no master answers (tried again). */
  readonly failed: (error: Error) => void;
}
export interface LiveOptions {
  readonly accept?: string;
  readonly fieldSelector?: string;
  readonly labelSelector?: string;
}

/** Follows the list at `path`; what it returns ends that. */
export function followList<L extends Listed, T extends Listed>(path: string, options: LiveOptions, taker: LiveTaker<L, T>): () => void {
  const live = new Live(path, options, taker);
  void live.begin();
  return () => live.end();
}

class Live<L extends Listed, T extends Listed> {
  readonly #path: string;
  readonly #options: LiveOptions;
  readonly #taker: LiveTaker<L, T>;
  #listing = new AbortController();
  #unfollow: () => void = () => {};
  #timer = 0;

  constructor(path: string, options: LiveOptions, taker: LiveTaker<L, T>) {
    this.#path = path;
    this.#options = options;
    this.#taker = taker;
  }

  async begin(): Promise<void> {
    this.end();
    this.#listing = new AbortController();
    const { signal } = this.#listing;
    try {
      const version = await this.#list(signal);
      if (!signal.aborted) this.#watch(version);
    } catch (error) {
      if (!signal.aborted) this.#failed(error as Error);
    }
  }
  end(): void {
    clearTimeout(this.#timer);
    this.#listing.abort();
    this.#unfollow();
  }

  async #list(signal: AbortSignal): Promise<string> {
    const { accept } = this.#options;
    for (let next: string | undefined, isFirst = true; ; isFirst = false) {
      const url = this.#url({ limit: String(isFirst ? PIECE_OBJECTS.first : PIECE_OBJECTS.later), continue: next });
      const piece = await fetchJson<L>(url, { signal, ...(accept === undefined ? {} : { accept }) });
      next = piece.metadata?.continue || undefined;
      if (signal.aborted) return "";
      this.#taker.listed(piece, { isFirst, isLast: next === undefined });
      if (next === undefined) return piece.metadata?.resourceVersion ?? "";
    }
  }

  #watch(from: string): void {
    const { accept } = this.#options;
    const lines = new Lines();
    let version = from;
    const beganMs = performance.now();
    const path = this.#url({ watch: "1", allowWatchBookmarks: "true", resourceVersion: from });
    this.#unfollow = feed.follow(
      "get",
      { path, ...(accept === undefined ? {} : { accept }) },
      {
        data: (bytes) => {
          const events = lines
            .push(bytes)
            .map((line) => parseJson(line, bigintIfAltered) as Change<T> | { readonly type: "BOOKMARK" | "ERROR"; readonly object: T });
          // The history that it needs is gone, or the master is ending: a new list is right in every case.
          if (events.some(({ type }) => type === "ERROR")) return void this.begin();
          version = events.at(-1)?.object.metadata?.resourceVersion ?? version;
          const changes = events.filter((event): event is Change<T> => event.type !== "BOOKMARK");
          if (changes.length > 0) this.#taker.changed(changes);
        },
        end: (code, message) => {
          if (code >= 400) return code === 410 ? void this.begin() : this.#failed(new Refused(code, message));
          // Masters end watches after a while; one that is ending itself, at once.
          const waitMs = performance.now() - beganMs < AGAIN_MS ? AGAIN_MS : 0;
          this.#timer = window.setTimeout(() => this.#watch(version), waitMs);
        },
        lost: () => this.#taker.failed(new Error(NO_MASTER)),
        moved: () => void this.begin(),
      },
    );
  }

  #failed(error: Error): void {
    const isExpired = error instanceof Refused && error.code === 410;
    if (!isExpired) this.#taker.failed(error);
    if (isExpired || isTemporary(error)) this.#timer = window.setTimeout(() => void this.begin(), AGAIN_MS);
  }

  #url(more: Readonly<Record<string, string | undefined>>): string {
    const { fieldSelector, labelSelector } = this.#options;
    // Browsers are sent JSON with line breaks and spaces otherwise.
    return withQuery(this.#path, { fieldSelector, labelSelector, ...more, pretty: "false" });
  }
}

/** Returns a term of a field selector. Some names, such as those of roles, may contain the selector's own separators. */
export const fieldIs = (field: string, value: string): string => `${field}=${value.replace(/[\\,=]/g, "\\$&")}`;

export function withQuery(path: string, values: Readonly<Record<string, string | undefined>>): string {
  const query = new URLSearchParams();
  for (const [name, value] of Object.entries(values)) if (value) query.set(name, value);
  return query.size === 0 ? path : `${path}?${query}`;
}

/** Objects and lines of logs are far shorter; what is longer is cut. */
const LINE_CHARS_MAX = 8 * 1024 ** 2;

/** Whole lines of text that arrives in pieces of bytes. */
export class Lines {
  readonly #decoder = new TextDecoder();
  #rest = "";
  push(bytes: Uint8Array): readonly string[] {
    const lines = (this.#rest + this.#decoder.decode(bytes, { stream: true })).split("\n");
    if ((lines.at(-1)?.length ?? 0) < LINE_CHARS_MAX) this.#rest = lines.pop() ?? "";
    else this.#rest = "";
    return lines.filter((line) => line !== "");
  }
}
