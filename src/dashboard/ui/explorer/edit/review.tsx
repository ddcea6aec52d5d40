import { useEffect, useRef } from "preact/hooks";
import type { Proposal } from "./change.ts";

interface ReviewProps {
  readonly proposal: Proposal;
  readonly save: () => void;
  readonly back: () => void;
}
const SIGNS = { same: " ", old: "-", new: "+", gap: "⋯" } as const;
const SPOKEN = { same: "", old: "removed: ", new: "added: ", gap: "" } as const;

/** What would change, before it does. */
export function Review({ proposal: { lines, conflicts }, save, back }: ReviewProps) {
  const first = useRef<HTMLButtonElement>(null);
  useEffect(() => first.current?.focus(), []);
  return (
    <div class="tall">
      <div class="tools">
        <button type="button" class="main" ref={first} disabled={lines.length === 0} onClick={save}>
          Save
        </button>
        <button type="button" onClick={back}>
          Back
        </button>
        <span class="faint">{lines.length === 0 ? "Nothing would change." : "The server accepts it. This would change:"}</span>
      </div>
      {conflicts.length > 0 && <p class="warn">Somebody else changed these too; yours replace theirs: {conflicts.join(", ")}</p>}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, by keyboard too. */}
      <section class="diff mono" aria-label="Changes" tabIndex={0}>
        {lines.map(({ kind, text }, i) => (
          <div key={i} class={kind}>
            <span aria-hidden="true">{SIGNS[kind]} </span>
            {SPOKEN[kind] && <span class="unseen">{SPOKEN[kind]}</span>}
            {text}
          </div>
        ))}
      </section>
    </div>
  );
}
