import { BackoffJudge, RETRIES_MAX } from "../conduct/index.ts";
import { formatShortDuration, toRequestKey } from "../table/index.ts";
import { type EntryOf, type Report, toScopeKey } from "./entries.ts";
import { toClientKey } from "./finding.ts";
import { ERROR_SPACING_MS, REFUSALS_MAX, REFUSALS_MS, RETRY_MS } from "./limits.ts";

interface StoredWrite extends Pick<EntryOf<"stored">, "atMs"> {
  readonly path: string;
  readonly digest: number | undefined;
  /** The client's previous write had the same value, so an equal value under another key is no sign of a retry. */
  readonly hasUsualValue: boolean;
}

/** Detects retries that come too fast, that cannot succeed, or that store a write twice. */
export class RetryChecks {
  readonly #report: Report;
  readonly #backoff = new BackoffJudge();
  readonly #refusals = new Map<string, { readonly after: number; readonly firstMs: number; count: number }>();
  readonly #lastWrites = new Map<string, StoredWrite>();
  readonly #unansweredWrites = new Map<string, StoredWrite>();

  constructor(report: Report) {
    this.#report = report;
  }

  /**
   * Each request is counted separately, because several loops that all pause can together fail as often as one that does not. Several
   * loops may also send the same request, so even a fast burst is only observed.
   */
  addError(client: EntryOf<"call" | "watch opened">): void {
    const key = `${toClientKey(client)}\n${toRequestKey(client)}`;
    const burst = this.#backoff.addFailure(key, client.atMs, ERROR_SPACING_MS);
    // All streams and leases of a client look alike, because their calls name no key.
    if (burst === undefined || (client.resource === "" && !burst.isProven)) return;
    this.#backoff.forget(key);
    this.#report({
      kind: "no backoff",
      level: "observation",
      client,
      text: `sent ${RETRIES_MAX} failing requests within ${formatShortDuration(burst.durationMs)}`,
    });
  }

  /** Adds a watch that was ended because its history is gone. */
  addExpiredWatch(watch: EntryOf<"watch opened">, atMs: number): void {
    const { after, resource } = watch;
    if (after === undefined) return;
    this.addError({ ...watch, atMs });
    const key = toScopeKey(watch);
    const existing = this.#refusals.get(key);
    const refusals = existing?.after === after ? existing : { after, firstMs: atMs, count: 0 };
    this.#refusals.set(key, refusals);
    if (++refusals.count < REFUSALS_MAX || atMs - refusals.firstMs < REFUSALS_MS) return;
    this.#refusals.delete(key);
    const text = `tried ${refusals.count} times to watch ${resource} after revision ${after}, which was refused as too old`;
    this.#report({ kind: "ignored compaction", level: "failure", client: watch, text });
  }
  /** In a quiet store, a client that reads again gets the same revision as before. */
  addRead(read: EntryOf<"read">): void {
    const prefix = `${toClientKey(read)}\n${read.resource}\n`;
    for (const key of this.#refusals.keys()) if (key.startsWith(prefix)) this.#refusals.delete(key);
  }

  addStoredWrite(write: EntryOf<"stored">): void {
    const { digest, atMs, side } = write;
    const key = toClientKey(write);
    const path = [write.resource, write.name].filter(Boolean).join("/");
    this.#lastWrites.set(key, { path, digest, atMs, hasUsualValue: side === "store" && this.#lastWrites.get(key)?.digest === digest });

    const first = this.#unansweredWrites.get(key);
    if (digest === undefined || first?.digest !== digest || atMs - first.atMs > RETRY_MS) return;
    if (first.path !== path && (first.hasUsualValue || write.lease !== undefined)) return;
    this.#unansweredWrites.delete(key);
    const text = `stored ${first.path} again${first.path === path ? "" : ` as ${path}`} after the response was lost`;
    this.#report({ kind: "duplicate write", level: "observation", client: write, text });
  }
  /** Marks the client's last stored write as one whose response was lost. */
  addLostResponse(hit: EntryOf<"fault">): void {
    const write = this.#lastWrites.get(toClientKey(hit));
    if (write !== undefined) this.#unansweredWrites.set(toClientKey(hit), write);
  }
}
