import type { DiffLine } from "./text-diff.ts";
import "./diff-lines.css";

const SIGNS = { same: " ", old: "-", new: "+", gap: "⋯" } as const;
const SPOKEN = { same: "", old: "removed: ", new: "added: ", gap: "" } as const;

/** Shows the lines of a diff. It belongs into an element with the class `diff`. */
export const DiffLines = ({ lines }: { readonly lines: readonly DiffLine[] }) => (
  <>
    {lines.map(({ kind, text }, i) => (
      <div key={i} class={kind}>
        <span aria-hidden="true">{SIGNS[kind]} </span>
        {SPOKEN[kind] && <span class="unseen">{SPOKEN[kind]}</span>}
        {text}
      </div>
    ))}
  </>
);
