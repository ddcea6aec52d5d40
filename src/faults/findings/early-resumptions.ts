import { type EntryOf, type Report, toScopeKey } from "./entries.js";
import { EARLY_RESUMPTIONS_MIN } from "./limits.js";

interface Counts {
  readonly watch: EntryOf<"watch opened">;
  early: number;
  exact: number;
}

/**
 * Detects clients that resume at the revision of their last event, instead of after it. One such resumption proves nothing, because the
 * last event that a master sent may not have arrived.
 */
export class EarlyResumptionCheck {
  readonly #lastSentRevisions = new Map<string, number | undefined>();
  readonly #counts = new Map<string, Counts>();

  addDelivery(watch: EntryOf<"watch opened">, { shown }: EntryOf<"sent">): void {
    this.#lastSentRevisions.set(toScopeKey(watch), shown.at(-1)?.revision);
  }

  addOpening(watch: EntryOf<"watch opened">): void {
    const key = toScopeKey(watch);
    const lastSent = this.#lastSentRevisions.get(key);
    if (lastSent === undefined) return;
    this.#lastSentRevisions.delete(key);
    const counts = this.#counts.get(key) ?? { watch, early: 0, exact: 0 };
    this.#counts.set(key, counts);
    if (watch.after === lastSent - 1) counts.early++;
    if (watch.after === lastSent) counts.exact++;
  }

  conclude(report: Report): void {
    for (const { watch, early, exact } of this.#counts.values()) {
      const text = `asked for its last event again in ${early} resumptions of ${watch.resource}`;
      if (early >= EARLY_RESUMPTIONS_MIN && early > exact) report({ kind: "resumes early", level: "warning", client: watch, text });
    }
  }
}
