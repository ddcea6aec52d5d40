import { useEffect, useMemo, useRef } from "preact/hooks";
import { discovery, followKinds, type Kind, kinds } from "../parts/kinds.ts";
import { mapRead } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { useFill } from "../parts/windowed.ts";
import { isNewShown, kindShown, linkToKind, objectShown } from "./address.ts";
import { NewPane, Pane } from "./detail/pane.tsx";
import { draftKey, OrphanedDraft } from "./edit/drafts.tsx";
import { Filters } from "./list/filters.tsx";
import { List } from "./list/list.tsx";
import { menuOf, type Section, titleOf } from "./menu.ts";
import "./explorer.css";

/** All objects of all kinds, as the server prints them, and all that can be done with one. */
export function Page() {
  const box = useRef<HTMLDivElement>(null);
  useEffect(followKinds, []);
  useFill(box, 420);
  const menu = useMemo(() => menuOf(kinds.value), [kinds.value]);
  const kind = kindShown.value;
  const isNew = isNewShown.value;
  const open = isNew ? undefined : objectShown.value;
  return (
    <div class={open || isNew ? "explorer open" : "explorer"} ref={box}>
      <Menu menu={menu} chosen={kind} />
      {kind === undefined ? (
        <section class="list" aria-label="Objects">
          <h1>Objects</h1>
          <Reading read={mapRead(discovery.value, () => [])} none="There is no such kind here." />
          {open && <OrphanedDraft key={draftKey(open)} place={open} />}
        </section>
      ) : (
        <>
          <section class="list" aria-label={titleOf(kind)}>
            <List kind={kind}>
              <Filters kind={kind} menu={menu} />
            </List>
          </section>
          {isNew && <NewPane key={kind.id} kind={kind} />}
          {open && <Pane key={`${open.kind}/${open.namespace}/${open.name}`} kind={kind} place={open} />}
        </>
      )}
    </div>
  );
}

function Menu({ menu, chosen }: { readonly menu: readonly Section[]; readonly chosen: Kind | undefined }) {
  return (
    <nav class="kinds" aria-label="Kinds">
      {menu.map(({ title, kinds: inside }) => (
        <details key={title} open={title !== "More" || inside.some((kind) => kind === chosen)}>
          <summary>{title}</summary>
          {inside.map((kind) => (
            <a key={kind.id} href={linkToKind(kind.id)} aria-current={kind === chosen ? "true" : undefined} title={kind.id}>
              {titleOf(kind)}
            </a>
          ))}
        </details>
      ))}
    </nav>
  );
}
