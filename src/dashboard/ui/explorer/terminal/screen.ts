import { FitAddon } from "@xterm/addon-fit";
import { type ITheme, Terminal } from "@xterm/xterm";
import "@xterm/xterm/css/xterm.css";
import { scaledPx } from "../../parts/text-scale.ts";

const SCROLLBACK_ROWS = 2_000;
/** Limits the output that waits to be drawn. A WebSocket cannot be paused, so a flood beyond this is dropped. */
const PENDING_CHARS_MAX = 8 * 1024 * 1024;
const COLOUR_NAMES = ["Black", "Red", "Green", "Yellow", "Blue", "Magenta", "Cyan", "White"];
/** The names of the 16 ANSI colours in xterm.js. `parts/ansi.css` defines their values as the CSS variables --t-0 to --t-15. */
const ANSI_COLOURS = [...COLOUR_NAMES.map((name) => name.toLowerCase()), ...COLOUR_NAMES.map((name) => `bright${name}`)];

Terminal.strings.promptLabel = "Terminal: what you type goes to the container. Press Shift+Tab to leave the terminal.";

/** The xterm.js terminal for the dashboard's exec sessions. It owns its DOM element, so it keeps its content while no page shows it. */
export class Screen {
  readonly terminal = new Terminal({
    fontSize: scaledPx(13),
    scrollback: SCROLLBACK_ROWS,
    screenReaderMode: true,
    // A container's output must not open pages.
    linkHandler: { activate: () => {} },
  });
  readonly #fit = new FitAddon();
  readonly #element = document.createElement("div");
  #pendingChars = 0;

  constructor() {
    this.terminal.loadAddon(this.#fit);
    this.terminal.attachCustomKeyEventHandler((event) => !isBrowserKey(event, this.terminal.hasSelection()));
    // The page's shortcuts, such as Escape, are ordinary keys here.
    this.#element.addEventListener("keydown", (event) => event.stopPropagation());
    this.#element.addEventListener("paste", (event) => this.#paste(event), { capture: true });
  }

  write(output: string): void {
    if (this.#pendingChars > PENDING_CHARS_MAX) return;
    this.#pendingChars += output.length;
    this.terminal.write(output, () => {
      this.#pendingChars -= output.length;
    });
  }

  /** Shows the terminal in `parent`, at its size and in the page's colours, until the returned function is called. */
  mount(parent: HTMLElement): () => void {
    const scheme = matchMedia("(prefers-color-scheme: dark)");
    const applyTheme = (): void => {
      this.terminal.options.theme = readTheme(parent);
    };
    parent.append(this.#element);
    applyTheme();
    this.terminal.options.fontFamily = getComputedStyle(parent).fontFamily;
    if (this.terminal.element === undefined) this.terminal.open(this.#element);
    const observer = new ResizeObserver(() => this.#fit.fit());
    observer.observe(parent);
    scheme.addEventListener("change", applyTheme);
    return () => {
      scheme.removeEventListener("change", applyTheme);
      observer.disconnect();
      this.#element.remove();
    };
  }

  /** Removes escape characters, because pasted text could otherwise end a bracketed paste and run commands. */
  #paste(event: ClipboardEvent): void {
    event.preventDefault();
    event.stopPropagation();
    this.terminal.paste(event.clipboardData?.getData("text/plain").replaceAll("\u001b", "") ?? "");
  }
}

/** The browser handles the keys that leave the terminal and copy a selection. */
function isBrowserKey({ key, ctrlKey, shiftKey }: KeyboardEvent, hasSelection: boolean): boolean {
  return (key === "Tab" && shiftKey) || (ctrlKey && key === "c" && hasSelection);
}

/** xterm.js understands neither CSS variables nor `light-dark()`, so the browser resolves them on a temporary element. */
function readTheme(parent: HTMLElement): ITheme {
  const probeElement = parent.appendChild(document.createElement("span"));
  const resolve = (variable: string): string => {
    probeElement.style.color = `var(${variable})`;
    return getComputedStyle(probeElement).color;
  };
  const theme = {
    ...Object.fromEntries(ANSI_COLOURS.map((name, i) => [name, resolve(`--t-${i}`)])),
    // --ink is the page's text colour, and --paper is its background colour.
    foreground: resolve("--ink"),
    background: resolve("--paper"),
    cursor: resolve("--ink"),
    cursorAccent: resolve("--paper"),
    selectionBackground: resolve("--accent"),
  };
  probeElement.remove();
  return theme;
}
