import { useEffect, useRef, useState } from "preact/hooks";
import { PAGES } from "../pages.ts";
import { Icon } from "../parts/icon.tsx";
import { knownUnless, mapRead, REFRESH_MS, type Read, readValue, useRead } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { sleep } from "../parts/sleep.ts";
import { go, linkTo } from "../route.ts";
import { isTyping } from "./keys.ts";

interface Found {
  readonly title: string;
  readonly about: string;
  readonly href: string;
}
const SHOWN_MAX = 60;
/** Shorter texts are in too many names. */
const OBJECT_CHARS_MIN = 2;
const WAIT_MS = 150;

/** Ctrl-K and `/`: any page, kind, namespace or object by a part of its name. */
export function Palette() {
  const dialog = useRef<HTMLDialogElement>(null);
  const [isOpen, setOpen] = useState(false);
  const open = (): void => {
    if (dialog.current?.open === false) dialog.current.showModal();
    setOpen(true);
  };
  useEffect(() => {
    const press = (event: KeyboardEvent): void => {
      const isChord = (event.ctrlKey || event.metaKey) && event.key === "k";
      const isSlash = event.key === "/" && !event.ctrlKey && !event.metaKey && !event.altKey && !isTyping(event.target);
      if (!isChord && !isSlash) return;
      event.preventDefault();
      open();
    };
    addEventListener("keydown", press);
    return () => removeEventListener("keydown", press);
  }, []);
  return (
    <>
      <button type="button" class="find" onClick={open} title="Ctrl-K or /">
        <Icon name="find" />
        <span class="wide">
          Find <kbd>/</kbd>
        </span>
      </button>
      {/* biome-ignore lint/a11y/useKeyWithClickEvents: Escape closes a dialog by itself. */}
      <dialog class="palette" ref={dialog} aria-label="Find" onClose={() => setOpen(false)} onClick={closeIfOutside}>
        {isOpen && <Search close={() => dialog.current?.close()} />}
      </dialog>
    </>
  );
}

/** A click on the backdrop has the dialog as its target, but lies outside its box. */
function closeIfOutside({ currentTarget, target, clientX, clientY }: MouseEvent & { readonly currentTarget: HTMLDialogElement }): void {
  const { left, right, top, bottom } = currentTarget.getBoundingClientRect();
  if (target === currentTarget && (clientX < left || clientX > right || clientY < top || clientY > bottom)) currentTarget.close();
}

function Search({ close }: { readonly close: () => void }) {
  const [text, type] = useState("");
  const [at, move] = useState(0);
  const { found, read } = useFound(text.trim().toLowerCase());
  const list = useRef<HTMLDivElement>(null);
  const chosen = Math.min(at, found.length - 1);
  useEffect(() => list.current?.children[chosen]?.scrollIntoView({ block: "nearest" }), [chosen]);
  const follow = ({ href }: Found): void => {
    close();
    go(href);
  };
  const press = (event: KeyboardEvent): void => {
    const step = event.key === "ArrowDown" ? 1 : event.key === "ArrowUp" ? -1 : 0;
    const target = found[chosen];
    if (step !== 0) move((chosen + step + found.length) % Math.max(1, found.length));
    else if (event.key === "Enter" && target !== undefined) follow(target);
    else return;
    event.preventDefault();
  };
  return (
    <>
      <input
        type="text"
        role="combobox"
        aria-label="Pages, kinds, namespaces and objects"
        aria-expanded="true"
        aria-controls="found"
        aria-activedescendant={chosen < 0 ? undefined : `found-${chosen}`}
        placeholder="Pages, kinds, namespaces, objects"
        value={text}
        onInput={(e) => {
          type(e.currentTarget.value);
          move(0);
        }}
        onKeyDown={press}
        ref={(input) => input?.focus()}
      />
      <div class="found" id="found" role="listbox" aria-label="Found" ref={list}>
        {found.map((one, i) => (
          <div
            key={one.href}
            id={`found-${i}`}
            role="option"
            aria-selected={i === chosen}
            tabIndex={-1}
            onClick={() => follow(one)}
            onKeyDown={press}
          >
            <span>{one.title}</span> <span class="faint">{one.about}</span>
          </div>
        ))}
      </div>
      {found.length === 0 && <Reading read={mapRead(read, () => found)} none="Nothing has that in its name." />}
    </>
  );
}

/** Pages at once; what the cluster has, as it answers. */
function useFound(text: string): { readonly found: readonly Found[]; readonly read: Read<readonly Found[]> } {
  const [kinds, setKinds] = useState<readonly Found[]>([]);
  const [read] = useRead<readonly Found[]>(
    text,
    async (signal) => {
      if (text !== "") await sleep(WAIT_MS);
      signal.throwIfAborted();
      const { findKinds, findObjects } = await import("../explorer/find.ts");
      setKinds(await findKinds());
      if (text.length < OBJECT_CHARS_MIN) return knownUnless([], `Objects are searched from ${OBJECT_CHARS_MIN} letters on.`);
      return findObjects(text, signal);
    },
    REFRESH_MS.slow,
  );
  const objects = readValue(read) ?? [];
  const pages = PAGES.map(({ path, title, about }) => ({ title, about, href: linkTo(path) }));
  const words = text.split(/\s+/);
  const matching = [...pages, ...kinds].filter((one) => words.every((word) => `${one.title} ${one.about}`.toLowerCase().includes(word)));
  const first = (one: Found): number => (one.title.toLowerCase().startsWith(text) ? 0 : 1);
  const exact = objects.filter(({ title }) => title === text);
  const others = objects.filter(({ title }) => title !== text);
  return { read, found: [...matching.sort((a, b) => first(a) - first(b)), ...exact, ...others].slice(0, SHOWN_MAX) };
}
