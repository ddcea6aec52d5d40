import type { ComponentType } from "preact";
import type { Kind } from "../../parts/kinds.ts";
import { Lazy } from "../../parts/lazy.tsx";
import { readValue } from "../../parts/read.ts";
import { Reading } from "../../parts/reading.tsx";
import { useRights } from "../../parts/rights.ts";
import { linkTo } from "../../route.ts";
import { linkToObject, type ObjectPlace, type Tab, tabShown } from "../address.ts";
import { OrphanedDraft } from "../edit/drafts.tsx";
import { type KubeObject, podsOf, useObject } from "../object.ts";
import { Acts } from "./acts.tsx";
import { Frame } from "./frame.tsx";
import { Overview } from "./overview.tsx";

export interface TabProps {
  readonly kind: Kind;
  readonly object: KubeObject;
}
interface TabRow {
  readonly tab: Tab;
  readonly title: string;
  readonly load: () => Promise<ComponentType<TabProps>>;
}
const ROWS: readonly TabRow[] = [
  { tab: "overview", title: "Overview", load: async () => Overview },
  { tab: "yaml", title: "YAML", load: async () => (await import("../edit/tab.tsx")).YamlTab },
  { tab: "logs", title: "Logs", load: async () => (await import("../logs/tab.tsx")).LogsTab },
  { tab: "terminal", title: "Terminal", load: async () => (await import("../terminal/tab.tsx")).TerminalTab },
];

/** One object, beside the list or over it. */
export function Pane({ kind, place }: { readonly kind: Kind; readonly place: ObjectPlace }) {
  const followed = useObject(kind, place.namespace, place.name);
  return (
    <Frame title={place.name} about={`${kind.kind}${place.namespace && ` in ${place.namespace}`}`} label={`${kind.kind} ${place.name}`}>
      <Reading read={followed} none={`There is no ${kind.kind} of this name.`}>
        {([one]) => one && <Open kind={kind} place={place} {...one} />}
      </Reading>
      {followed.kind !== "loading" && !readValue(followed)?.length && <OrphanedDraft place={place} />}
    </Frame>
  );
}
/** Objects that are not there yet. */
export function NewPane({ kind }: { readonly kind: Kind }) {
  return (
    <Frame title={`New ${kind.kind}`} about="or anything else" label={`New ${kind.kind}`}>
      <Lazy name="new" load={loadNew} props={{ kind }} />
    </Frame>
  );
}
const loadNew = async (): Promise<ComponentType<{ readonly kind: Kind }>> => (await import("../edit/new.tsx")).New;

function Open({ kind, place, object, isGone }: TabProps & { readonly place: ObjectPlace; readonly isGone: boolean }) {
  const { namespace } = object.metadata;
  const inside = namespace === undefined ? {} : { namespace };
  const rights = useRights({
    logs: { verb: "get", group: "", resource: "pods", subresource: "log", ...inside },
    terminal: { verb: "create", group: "", resource: "pods", subresource: "exec", ...inside },
  });
  const hasPods = podsOf(kind, object) !== undefined;
  const offered = ROWS.filter(({ tab }) => (tab !== "logs" && tab !== "terminal") || (hasPods && rights.has(tab)));
  const row = ROWS.find(({ tab }) => tab === tabShown.value) ?? (ROWS[0] as TabRow);
  return (
    <>
      {isGone ? (
        <p class="warn" role="status">
          It was deleted. This is what it was.
        </p>
      ) : (
        <Acts kind={kind} object={object} />
      )}
      {!isGone && object.metadata.deletionTimestamp !== undefined && (
        <p class="notice warn">
          <b>Terminating.</b> It was deleted, but is still there. <a href={linkTo("why")}>See why</a>
        </p>
      )}
      <nav class="tabs" aria-label={`Parts of ${place.name}`}>
        {offered.map(({ tab, title }) => (
          <a key={tab} href={linkToObject(place, tab)} aria-current={tab === row.tab ? "page" : undefined}>
            {title}
          </a>
        ))}
      </nav>
      <Lazy name={row.tab} load={row.load} props={{ kind, object }} />
    </>
  );
}
