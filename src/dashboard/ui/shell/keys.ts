import { useEffect } from "preact/hooks";
import { PAGES } from "../pages.ts";
import { go, linkTo } from "../route.ts";

const G_MS = 1_500;
export const isTyping = (target: EventTarget | null): boolean =>
  target instanceof HTMLElement && (target.isContentEditable || /^(INPUT|TEXTAREA|SELECT)$/.test(target.tagName));

/** `g` and a page's key open it. */
export function useKeys(): void {
  useEffect(() => {
    let gMs = 0;
    const press = (event: KeyboardEvent): void => {
      if (event.ctrlKey || event.metaKey || event.altKey || isTyping(event.target)) return;
      const page = PAGES.find((p) => p.key === event.key);
      if (page !== undefined && event.timeStamp - gMs < G_MS) {
        event.preventDefault();
        go(linkTo(page.path));
      }
      gMs = event.key === "g" ? event.timeStamp : 0;
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  }, []);
}
