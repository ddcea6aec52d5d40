import { useEffect, useRef } from "preact/hooks";
import { ActButton } from "../../parts/act-button.tsx";
import { DiffLines } from "../../parts/diff-lines.tsx";
import type { Proposal } from "./change.ts";

interface ReviewProps {
  readonly proposal: Proposal;
  readonly save: () => Promise<void>;
  readonly back: () => void;
}

/** What would change, before it does. */
export function Review({ proposal: { lines, conflicts }, save, back }: ReviewProps) {
  const tools = useRef<HTMLDivElement>(null);
  useEffect(() => tools.current?.querySelector<HTMLElement>("button:enabled")?.focus(), []);
  return (
    <div class="tall">
      <div class="tools" ref={tools}>
        <ActButton class="main" disabled={lines.length === 0} act={save}>
          Save
        </ActButton>
        <button type="button" onClick={back}>
          Back
        </button>
        <span class="faint">{lines.length === 0 ? "Nothing would change." : "The server accepts it. This would change:"}</span>
      </div>
      {conflicts.length > 0 && <p class="warn">Somebody else changed these too; yours replace theirs: {conflicts.join(", ")}</p>}
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, by keyboard too. */}
      <section class="diff mono" aria-label="Changes" tabIndex={0}>
        <DiffLines lines={lines} />
      </section>
    </div>
  );
}
