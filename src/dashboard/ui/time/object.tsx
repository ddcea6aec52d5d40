import { useEffect, useRef, useState } from "preact/hooks";
import { hideSecretValues } from "../../../kube/secrets/index.ts";
import { encodeJson } from "../../../lib/base/json/index.ts";
import { type Change, differences, type Value } from "../../server/history/index.ts";
import { groupOf, knownKinds, pathOf } from "../parts/kinds.ts";
import { known, useRead } from "../parts/read.ts";
import { Reading } from "../parts/reading.tsx";
import { listAt } from "./at-revision.ts";
import { describeTimeOf, loadedChanges } from "./history.ts";

interface Found {
  readonly then: Value | undefined;
  readonly now: Value | undefined;
}

/** One object at a moment beside what it is now, with everybody who has written it. */
export function ObjectThen({ change, close }: { readonly change: Change; readonly close: () => void }) {
  const place = useRef<HTMLDialogElement>(null);
  const [at, setAt] = useState(change.revision);
  const [read] = useRead<Found>(String(at), async (signal) => {
    const [then, now] = await Promise.all([objectAt(change, at, signal), objectAt(change, undefined, signal)]);
    return known({ then, now });
  });
  useEffect(() => place.current?.showModal(), []);
  const own = loadedChanges.value.filter((c) => c.kind === change.kind && c.namespace === change.namespace && c.name === change.name);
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
        As it was at{" "}
        <select value={at} onChange={(event) => setAt(Number(event.currentTarget.value))}>
          {own.map((c) => (
            <option key={c.revision} value={c.revision}>
              revision {c.revision}, {describeTimeOf(c.revision)}, {c.how} {c.by && `by ${c.by}`}
            </option>
          ))}
        </select>
      </label>
      <Reading read={read}>{(found) => <Sides {...found} isSecret={change.kind === "Secret"} />}</Reading>
    </dialog>
  );
}

function Sides({ then, now, isSecret }: Found & { readonly isSecret: boolean }) {
  const show = (value: Value | undefined, path: string): Value | undefined => (isSecret ? hideSecretValues(value, path) : value);
  if (then === undefined) return <p>It was not there at that moment.</p>;
  const all = now === undefined ? [] : differences(then, now);
  return (
    <>
      <h3>{now === undefined ? "It is gone now" : all.length === 0 ? "It is the same now" : "What is different now"}</h3>
      {all.length > 0 && (
        <div class="scroll">
          <table>
            <thead>
              <tr>
                <th>Field</th>
                <th>Then</th>
                <th>Now</th>
              </tr>
            </thead>
            <tbody>
              {all.map((d) => (
                <tr key={d.path}>
                  <th scope="row" class="mono">
                    {d.path}
                  </th>
                  <Side value={show(d.before, d.path)} tone="bad" />
                  <Side value={show(d.after, d.path)} tone="good" />
                </tr>
              ))}
            </tbody>
          </table>
        </div>
      )}
      <details>
        <summary>The whole object then</summary>
        <pre>{encodeJson(show(then, ""), undefined, 2)}</pre>
      </details>
    </>
  );
}
const Side = ({ value, tone }: { readonly value: Value | undefined; readonly tone: "bad" | "good" }) => (
  <td class={`mono ${tone}`}>{value === undefined ? "" : encodeJson(value)}</td>
);

/** A read names a revision only for lists, so it is a list of one. */
async function objectAt(
  { apiVersion, kind, namespace, name }: Change,
  revision: number | undefined,
  signal: AbortSignal,
): Promise<Value | undefined> {
  const served = (await knownKinds()).find((k) => k.kind === kind && k.group === groupOf(apiVersion));
  if (served === undefined) throw new Error(`the API does not serve ${kind} any more`);
  const { items } = await listAt<{ readonly items?: readonly Value[] }>(
    pathOf(served, namespace),
    { fieldSelector: `metadata.name=${name}` },
    revision,
    { signal },
  );
  return items?.[0];
}
