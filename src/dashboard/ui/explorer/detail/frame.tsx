import type { ComponentChildren } from "preact";
import { useEffect, useRef } from "preact/hooks";
import { go, query, setQuery } from "../../route.ts";
import { linkToList } from "../address.ts";

interface FrameProps {
  readonly title: string;
  readonly about: string;
  readonly label: string;
  readonly children: ComponentChildren;
}

/** Around whatever is open beside the list. Escape closes it. */
export function Frame({ title, about, label, children }: FrameProps) {
  const head = useRef<HTMLHeadingElement>(null);
  const isWide = query.value.has("wide");
  useEffect(() => {
    // On a phone the list is gone, and the focus with it. Elsewhere it stays in the list, where the arrows go on.
    if (document.activeElement === document.body) head.current?.focus();
    const close = (event: KeyboardEvent): void => {
      const isElsewhere = event.target instanceof HTMLElement && event.target.closest("textarea, input, select, dialog") !== null;
      if (event.key === "Escape" && !isElsewhere && !event.defaultPrevented) go(linkToList());
    };
    addEventListener("keydown", close);
    return () => removeEventListener("keydown", close);
  }, []);
  return (
    <section class={`pane ${isWide ? "wide" : ""}`} aria-label={label}>
      <header>
        <div class="title">
          <h2 ref={head} tabIndex={-1}>
            {title}
          </h2>
          <span class="faint">{about}</span>
        </div>
        <button type="button" class="quiet widen" onClick={() => setQuery({ wide: isWide ? undefined : "1" })}>
          {isWide ? "Narrow" : "Widen"}
        </button>
        <a class="button quiet" href={linkToList()} aria-label="Close">
          ✕
        </a>
      </header>
      {children}
    </section>
  );
}
