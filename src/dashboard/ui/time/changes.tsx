import type { Change } from "../../server/history/index.ts";
import { summarizeSides } from "./values.ts";

const SHOWN_MAX = 200;

/** Newest first; choosing one shows its diff. */
export function Changes({ changes, choose }: { readonly changes: readonly Change[]; readonly choose: (change: Change) => void }) {
  const shown = changes.slice(-SHOWN_MAX).reverse();
  return (
    <section class="changes" aria-label="Changes">
      <h2>Changes</h2>
      {changes.length > SHOWN_MAX && (
        <p class="faint">
          The last {SHOWN_MAX} of {changes.length}. Filter them, or move the slider.
        </p>
      )}
      {changes.length === 0 && <p class="faint">None among the changes that were read.</p>}
      <p class="faint">Events, Leases and objects that are encrypted at rest are not listed.</p>
      <ol>
        {shown.map((c) => (
          <li key={c.revision + c.kind + c.name}>
            <button type="button" class="change" onClick={() => choose(c)}>
              <span class="when">{c.atMs > 0 ? new Date(c.atMs).toLocaleTimeString() : `rev. ${c.revision}`}</span>
              <span>
                <b class={TONES[c.how]}>{c.how}</b> {c.kind} <b>{c.name}</b> {c.by !== "" && <span class="faint">by {c.by}</span>}
                {c.what.map((d) => (
                  <span key={d.path} class="what mono">
                    {d.path}: {summarizeSides(d)}
                  </span>
                ))}
                {c.more > 0 && <span class="what faint">and {c.more} more</span>}
              </span>
            </button>
          </li>
        ))}
      </ol>
    </section>
  );
}
const TONES = { created: "good", changed: "", deleted: "bad" } as const;
