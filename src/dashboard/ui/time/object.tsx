import { useEffect, useMemo, useRef, useState } from "preact/hooks";
import { hideSecretValues } from "../../../kube/secrets/index.ts";
import { encodeJson } from "../../../lib/base/json/index.ts";
import { type Change, differences, type ListKeys, type Value } from "../../server/history/index.ts";
import { Refused } from "../api.ts";
import { discover, groupOf, type Kind, kindNamed, pathOf } from "../parts/kinds.ts";
import { fieldIs } from "../parts/live.ts";
import { known, REFRESH_MS, type Read, useRead } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { explainer } from "../parts/schema.ts";
import { listAt } from "./at-revision.ts";
import { Differences } from "./differences.tsx";
import { describeTimeOf, loadedChanges } from "./history.ts";

/** The object on both sides of one change. A side is undefined if the object did not exist. */
interface Around {
  readonly kind: Kind;
  readonly before: Value | undefined;
  readonly after: Value | undefined;
  /** If set, the revision before the change is compacted, so `before` is unknown. */
  readonly isBeforeGone: boolean;
  readonly listKeys: ListKeys;
}

/** Shows what one change did to its object, and how the object differs now. Its other changes can be chosen too. */
export function ObjectThen({ change, close }: { readonly change: Change; readonly close: () => void }) {
  const place = useRef<HTMLDialogElement>(null);
  const [at, setAt] = useState(change.revision);
  const [read] = useRead(String(at), (signal) => readAround(change, at, signal));
  useEffect(() => place.current?.showModal(), []);
  const own = loadedChanges.value.filter(
    (c) =>
      c.kind === change.kind &&
      groupOf(c.apiVersion) === groupOf(change.apiVersion) &&
      c.namespace === change.namespace &&
      c.name === change.name,
  );
  return (
    <dialog ref={place} class="object" onClose={close} aria-labelledby="object-then">
      <header>
        <h2 id="object-then">
          {change.kind} {change.name}
        </h2>
        <button type="button" onClick={() => place.current?.close()}>
          Close
        </button>
      </header>
      <label>
        The change at{" "}
        <select value={at} onChange={(event) => setAt(Number(event.currentTarget.value))}>
          {own.map((c) => (
            <option key={c.revision} value={c.revision}>
              revision {c.revision}, {describeTimeOf(c.revision)}, {c.how} {c.by && `by ${c.by}`}
            </option>
          ))}
        </select>
      </label>
      <Reading read={read}>{(around) => <OneChange key={at} change={change} {...around} />}</Reading>
    </dialog>
  );
}

function OneChange({ change, kind, before, after, isBeforeGone, listKeys }: Around & { readonly change: Change }) {
  const [present] = useRead("now", async (signal) => known({ now: await objectAt(kind, change, undefined, signal) }), REFRESH_MS.slow);
  const hide = (value: Value, path = ""): Value => (kind.id === "secrets" ? hideSecretValues(value, path) : value);
  const compare = (older: Value, newer: Value) =>
    differences(older, newer, { listKeys }).map((d) => ({
      ...d,
      ...(d.before !== undefined && { before: hide(d.before, d.path) }),
      ...(d.after !== undefined && { after: hide(d.after, d.path) }),
    }));
  const changed = useMemo(() => (before === undefined || after === undefined ? undefined : compare(before, after)), []);
  const then = after ?? before;
  const gone = isBeforeGone && <p class="notice warn">The store has compacted the revision before this change, so its diff is unknown.</p>;
  if (then === undefined) return gone || <p>It was not there at that moment.</p>;
  return (
    <>
      {gone}
      {changed && <h3>{changed.length === 0 ? "This change touched only its managed fields" : "What this change did"}</h3>}
      {changed && <Differences differences={changed} sides={["Before", "After"]} />}
      <details open={after === undefined}>
        <summary>{after === undefined ? "What was deleted" : "The whole object then"}</summary>
        <pre>{encodeJson(hide(then), undefined, 2)}</pre>
      </details>
      <Reading read={present}>
        {({ now }) => {
          const since = now === undefined ? [] : compare(then, now);
          return (
            <>
              <h3>{now === undefined ? "It is gone now" : since.length === 0 ? "It has not changed since" : "What is different now"}</h3>
              <Differences differences={since} sides={["Then", "Now"]} />
            </>
          );
        }}
      </Reading>
    </>
  );
}

async function readAround(change: Change, revision: number, signal: AbortSignal): Promise<Read<Around>> {
  const find = (): Kind | undefined => kindNamed(groupOf(change.apiVersion), change.kind);
  const kind = find() ?? (await discover().then(find));
  if (kind === undefined) throw new Refused(404, `the API does not serve ${change.kind} any more`);
  let isBeforeGone = false;
  const [before, after, explain] = await Promise.all([
    objectAt(kind, change, revision - 1, signal).catch((error: Error) => {
      if (!(error instanceof Refused) || error.code !== 410) throw error;
      isBeforeGone = true;
      return undefined;
    }),
    objectAt(kind, change, revision, signal),
    // Without the schema, lists are compared by position, which is longer and still right.
    explainer(kind).catch(() => undefined),
  ]);
  return known({ kind, before, after, isBeforeGone, listKeys: (path) => explain?.(path)?.keys ?? [] });
}

/** Only a list can be read at a revision, so this reads a list of one. */
async function objectAt(kind: Kind, { namespace, name }: Change, revision: number | undefined, signal: AbortSignal) {
  const query = { fieldSelector: fieldIs("metadata.name", name) };
  const { items } = await listAt<{ readonly items?: readonly Value[] }>(pathOf(kind, namespace), query, revision, { signal });
  return items?.[0];
}
