import { useLayoutEffect, useRef } from "preact/hooks";
import { scaledPx } from "../../parts/text-scale.ts";
import { useWindow } from "../../parts/windowed.ts";
import { tokensIn } from "./tokens.ts";

const LINE_PX = 20;
export const lineHeightPx = (): number => scaledPx(LINE_PX);

export interface EditorProps {
  readonly text: string;
  readonly isFixed: boolean;
  /** Lines with something wrong, from 1. */
  readonly wrong: ReadonlySet<number>;
  readonly change: (text: string) => void;
  /** The cursor is in another line, from 0. */
  readonly moved: (line: number) => void;
  readonly field: { current: HTMLTextAreaElement | null };
}

/** An ordinary field for text, with the same text in colours behind it. */
export function Editor({ text, isFixed, wrong, change, moved, field }: EditorProps) {
  const lines = text.split("\n");
  const { first, end } = useWindow(field, lines.length, lineHeightPx());
  const behind = useRef<HTMLDivElement>(null);
  const follow = (): void => {
    const { scrollTop = 0, scrollLeft = 0 } = field.current ?? {};
    if (behind.current) behind.current.style.transform = `translate(${-scrollLeft}px, ${-scrollTop}px)`;
  };
  useLayoutEffect(follow);
  const look = (): void => {
    const { value = "", selectionStart = 0 } = field.current ?? {};
    moved(value.slice(0, selectionStart).split("\n").length - 1);
  };
  const press = (event: KeyboardEvent): void => {
    if (event.key !== "Enter" || event.ctrlKey || event.metaKey || field.current === null) return;
    // The next line begins where this one does.
    const { value, selectionStart } = field.current;
    const line = value.slice(value.lastIndexOf("\n", selectionStart - 1) + 1, selectionStart);
    event.preventDefault();
    insert(field.current, `\n${/^ */.exec(line)?.[0] ?? ""}${/^ *- /.test(line) ? "  " : ""}`);
  };
  return (
    <div class="editor mono" style={{ "--line-height": `${lineHeightPx()}px` }}>
      <div class="behind" aria-hidden="true">
        <div ref={behind}>
          <div style={{ height: `${first * lineHeightPx()}px` }} />
          {lines.slice(first, end).map((line, i) => (
            <div key={first + i} class={wrong.has(first + i + 1) ? "line wrong" : "line"}>
              <i>{first + i + 1}</i>
              {tokensIn(line).map(({ kind, text: part }, at) => (
                <span key={at} class={kind}>
                  {part}
                </span>
              ))}
            </div>
          ))}
        </div>
      </div>
      <textarea
        ref={field}
        aria-label="YAML"
        spellcheck={false}
        autocomplete="off"
        autocapitalize="off"
        wrap="off"
        readOnly={isFixed}
        value={text}
        onInput={(e) => change(e.currentTarget.value)}
        onKeyDown={press}
        onScroll={follow}
        onSelect={look}
        onKeyUp={look}
        onClick={look}
      />
    </div>
  );
}

/** As if it were typed, so that the browser can take it back. */
export function insert(field: HTMLTextAreaElement, text: string): void {
  field.focus();
  if (document.execCommand("insertText", false, text)) return;
  field.setRangeText(text, field.selectionStart, field.selectionEnd, "end");
  field.dispatchEvent(new Event("input", { bubbles: true }));
}
