import { useLayoutEffect, useState } from "preact/hooks";

/** Rows of one height, of which only those in sight are made. */

/** Above and below what is in sight: room for a turn of the wheel. */
const MARGIN_ROWS = 24;
/** The window moves by this much: not with every row that one scrolls. */
const STEP_ROWS = 8;

interface Box {
  readonly current: HTMLElement | null;
}
export interface Windowed {
  /** Rows [first, end) are made. */
  readonly first: number;
  readonly end: number;
}

export function useWindow(box: Box, count: number, rowPx: number): Windowed {
  const [sight, see] = useState({ first: 0, rows: 40 });
  useLayoutEffect(() => {
    const element = box.current;
    if (element === null) return;
    const look = (): void => {
      const first = Math.floor(element.scrollTop / rowPx / STEP_ROWS) * STEP_ROWS;
      const rows = Math.ceil(element.clientHeight / rowPx);
      see((old) => (old.first === first && old.rows === rows ? old : { first, rows }));
    };
    const observer = new ResizeObserver(look);
    observer.observe(element);
    element.addEventListener("scroll", look, { passive: true });
    return () => {
      observer.disconnect();
      element.removeEventListener("scroll", look);
    };
  }, [box, rowPx]);
  const first = Math.max(0, Math.min(sight.first, count - sight.rows) - MARGIN_ROWS);
  return { first, end: Math.min(count, first + sight.rows + 2 * MARGIN_ROWS) };
}

/** Makes an element reach down to the end of the window, whatever is above it. */
export function useFill(box: Box, lowestPx: number, belowPx = 16): void {
  useLayoutEffect(() => {
    const fill = (): void => {
      const element = box.current;
      if (element === null) return;
      const top = element.getBoundingClientRect().top + scrollY;
      element.style.height = `${Math.max(lowestPx, innerHeight - top - belowPx)}px`;
    };
    fill();
    addEventListener("resize", fill);
    // What is above may wrap.
    const observer = new ResizeObserver(fill);
    if (box.current?.parentElement) observer.observe(box.current.parentElement);
    return () => {
      removeEventListener("resize", fill);
      observer.disconnect();
    };
  }, [box, lowestPx, belowPx]);
}

/** Returns the box's width in pixels, or 0 until it is laid out. */
export function useWidth(box: { readonly current: HTMLElement | null }): number {
  const [width, setWidth] = useState(0);
  useLayoutEffect(() => {
    if (box.current === null) return;
    const observer = new ResizeObserver(([entry]) => setWidth(Math.floor(entry?.contentRect.width ?? 0)));
    observer.observe(box.current);
    return () => observer.disconnect();
  }, [box]);
  return width;
}
