import type { ComponentChildren } from "preact";
import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import type { Kind } from "../../parts/kinds.ts";
import { type Explain, explainer } from "../../parts/schema.ts";
import { Editor, insert, lineHeightPx } from "./editor.tsx";
import { Helper } from "./helper.tsx";
import { pathAt } from "./place.ts";
import type { Problem } from "./problems.ts";

interface WritingProps {
  readonly kind: Kind;
  readonly text: string;
  readonly isFixed: boolean;
  readonly problems: readonly Problem[];
  readonly change: (text: string) => void;
  readonly children: ComponentChildren;
}
export function Writing({ kind, text, isFixed, problems, change, children }: WritingProps) {
  const field = useRef<HTMLTextAreaElement>(null);
  const [line, move] = useState(0);
  const [explain, setExplain] = useState<Explain>();
  useEffect(() => {
    explainer(kind).then(
      (known) => setExplain(() => known),
      // Without a schema one can still write.
      () => {},
    );
  }, [kind]);
  const lines = useMemo(() => text.split("\n"), [text]);
  const goTo = (to: number): void => {
    const element = field.current;
    if (element === null) return;
    const start = lines.slice(0, to - 1).join("\n").length + (to > 1 ? 1 : 0);
    element.focus();
    element.setSelectionRange(start, start + (lines[to - 1]?.length ?? 0));
    element.scrollTop = Math.max(0, (to - 5) * lineHeightPx());
  };
  return (
    <div class="tall">
      <div class="tools">{children}</div>
      {problems.length > 0 && (
        <ul class="problems" role="alert">
          {problems.map((problem) => (
            <li key={problem.text}>
              <button type="button" onClick={() => goTo(problem.line)}>
                Line {problem.line}
              </button>{" "}
              {problem.text}
            </li>
          ))}
        </ul>
      )}
      <Editor text={text} isFixed={isFixed} wrong={new Set(problems.map((p) => p.line))} change={change} moved={move} field={field} />
      {explain && (
        <Helper
          path={pathAt(lines, line)}
          explain={explain}
          add={isFixed ? undefined : (name) => add(field.current, name, lines[line] ?? "")}
        />
      )}
    </div>
  );
}

/** Another field on a line of its own, after the one with the cursor. */
function add(field: HTMLTextAreaElement | null, name: string, line: string): void {
  if (field === null) return;
  const end = field.value.indexOf("\n", field.selectionStart);
  field.setSelectionRange(end < 0 ? field.value.length : end, end < 0 ? field.value.length : end);
  const indent = (/^ *(?:- +)*/.exec(line)?.[0] ?? "").length;
  const opens = /: *$/.test(line) ? 2 : 0;
  insert(field, line.trim() === "" ? `${name}: ` : `\n${" ".repeat(indent + opens)}${name}: `);
}
