import { useEffect, useRef, useState } from "preact/hooks";
import type { Kind } from "../../parts/kinds.ts";
import { followList, type Listed } from "../../parts/live.ts";
import { go, query, setQuery } from "../../route.ts";
import { filters, linkToKind } from "../address.ts";
import { type Section, titleOf } from "../menu.ts";

/** Which kind, which namespace, which labels, which text. */
export function Filters({ kind, menu }: { readonly kind: Kind; readonly menu: readonly Section[] }) {
  const { namespace, labels, text } = filters.value;
  return (
    <search class="filters">
      <select class="narrow" aria-label="Kind" value={kind.id} onChange={(e) => go(linkToKind(e.currentTarget.value))}>
        {menu.map(({ title, kinds }) => (
          <optgroup key={title} label={title}>
            {kinds.map((k) => (
              <option key={k.id} value={k.id}>
                {titleOf(k)}
              </option>
            ))}
          </optgroup>
        ))}
      </select>
      {kind.isNamespaced && <Namespace chosen={namespace} />}
      <Typed name="text" label="Filter" hint="Filter" value={text} />
      <Typed name="labels" label="Label selector" hint="Labels: app=web, tier!=db" value={labels} waitMs={500} />
    </search>
  );
}

/** The list follows while one types, but does not ask for each letter. */
function Typed({
  name,
  label,
  hint,
  value,
  waitMs = 0,
}: {
  readonly name: string;
  readonly label: string;
  readonly hint: string;
  readonly value: string;
  readonly waitMs?: number;
}) {
  const [typed, type] = useState(value);
  const written = useRef(value);
  useEffect(() => {
    // Only a change from elsewhere replaces the text. The field's own value arrives after further letters may have been typed.
    const current = query.peek().get(name) ?? "";
    if (current !== written.current) type(current);
    written.current = current;
  }, [value]);
  useEffect(() => {
    if (typed === written.current) return;
    const timer = setTimeout(() => {
      written.current = typed;
      setQuery({ [name]: typed });
    }, waitMs);
    return () => clearTimeout(timer);
  }, [typed]);
  return (
    <input type="search" name={name} aria-label={label} placeholder={hint} value={typed} onInput={(e) => type(e.currentTarget.value)} />
  );
}

interface Named extends Listed {
  readonly metadata?: Listed["metadata"] & { readonly name?: string };
}
interface NamedList extends Listed {
  readonly items?: readonly Named[];
}
const METADATA = "application/json;as=PartialObjectMetadataList;v=v1;g=meta.k8s.io";

function Namespace({ chosen }: { readonly chosen: string }) {
  const [names, setNames] = useState<readonly string[]>();
  useEffect(() => {
    const known = new Set<string>();
    const show = (): void => setNames([...known].sort());
    return followList<NamedList, Named>(
      "/api/v1/namespaces",
      { accept: METADATA },
      {
        listed: ({ items = [] }, { isFirst }) => {
          if (isFirst) known.clear();
          for (const { metadata } of items) known.add(metadata?.name ?? "");
          show();
        },
        changed: (changes) => {
          for (const { type, object } of changes) known[type === "DELETED" ? "delete" : "add"](object.metadata?.name ?? "");
          show();
        },
        failed: () => setNames(undefined),
      },
    );
  }, []);
  // Who may not list them knows the name of their own.
  if (names === undefined) return <Typed name="ns" label="Namespace" hint="Namespace" value={chosen} waitMs={500} />;
  const all = names.includes(chosen) || chosen === "" ? names : [chosen, ...names];
  return (
    <select aria-label="Namespace" value={chosen} onChange={(e) => setQuery({ ns: e.currentTarget.value })}>
      <option value="">All namespaces</option>
      {all.map((name) => (
        <option key={name} value={name}>
          {name}
        </option>
      ))}
    </select>
  );
}
