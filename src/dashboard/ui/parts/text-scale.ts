import { signal } from "@preact/signals";

/** The size of the page's text, unless the user has chosen larger text in the browser. */
const USUAL_TEXT_PX = 14;

/** How many times its usual size the text has. What holds text and is laid out in pixels must grow by this factor. */
export const textScale = signal(1);

// An element is measured because the computed font size leaves out a zoom of the text alone, and reports no change.
const ruler = document.createElement("div");
ruler.style.cssText = "position: fixed; visibility: hidden; width: 1rem";
document.body.append(ruler);
const measure = (): void => {
  textScale.value = ruler.getBoundingClientRect().width / USUAL_TEXT_PX;
};
measure();
new ResizeObserver(measure).observe(ruler);

/** Converts a length at the usual size of text into whole pixels at its present size. */
export const scaledPx = (px: number): number => Math.round(px * textScale.value);
