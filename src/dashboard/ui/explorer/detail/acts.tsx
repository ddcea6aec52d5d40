import { useState } from "preact/hooks";
import { encodeJson } from "../../../../lib/base/json/index.ts";
import { fetchApi } from "../../api.ts";
import { ActButton } from "../../parts/act-button.tsx";
import { pathOf } from "../../parts/kinds.ts";
import { showNotice } from "../../parts/notices.tsx";
import { useJson } from "../../parts/read.ts";
import { Reading } from "../../parts/reading.tsx";
import { type Right, useRights } from "../../parts/rights.ts";
import { deedsOf, patch } from "./deeds.ts";
import type { TabProps } from "./pane.tsx";

/** What can be done to an object besides editing it. What the user may not do is not offered. */

export function Acts({ kind, object }: TabProps) {
  const { name, namespace = "", uid, deletionTimestamp } = object.metadata;
  const [open, setOpen] = useState<"scale" | "delete">();
  const on: Omit<Right, "verb"> = { group: kind.group, resource: kind.plural, name, ...(namespace && { namespace }) };
  const deeds = deedsOf(kind, object);
  const rights = useRights<string>({
    scale: { verb: "patch", subresource: "scale", ...on },
    delete: { verb: "delete", ...on },
    ...Object.fromEntries(deeds.map(({ text, right }) => [text, right])),
  });
  const path = pathOf(kind, namespace, name);
  const scales = kind.subresources.has("scale") && rights.has("scale");
  const toggle = (part: "scale" | "delete") => (): void => setOpen(open === part ? undefined : part);
  const scale = (replicas: number): void => {
    setOpen(undefined);
    patch(`${path}/scale`, { spec: { replicas } }).then(
      () => showNotice(`${name} is scaled to ${replicas}`),
      (error: Error) => showNotice(error.message, "bad"),
    );
  };
  const remove = async (propagationPolicy: string): Promise<string> => {
    setOpen(undefined);
    const body = encodeJson({ kind: "DeleteOptions", apiVersion: "v1", propagationPolicy, preconditions: { uid } });
    // With `keepalive`, a reload of the page does not cancel the deletion.
    await fetchApi(path, { method: "DELETE", body, keepalive: true });
    return `${kind.kind} ${name}: deletion has begun`;
  };
  return (
    <div class="acts">
      {scales && (
        <button type="button" aria-expanded={open === "scale"} onClick={toggle("scale")}>
          Scale
        </button>
      )}
      {deeds
        .filter(({ text }) => rights.has(text))
        .map((deed) => (
          <ActButton key={deed.text} title={deed.about} warning={deed.warning} act={deed.run}>
            {deed.text}
          </ActButton>
        ))}
      {kind.verbs.has("delete") && rights.has("delete") && deletionTimestamp === undefined && (
        <button type="button" class="bad" aria-expanded={open === "delete"} onClick={toggle("delete")}>
          Delete
        </button>
      )}
      {open === "scale" && scales && <Scale path={`${path}/scale`} scale={scale} />}
      {open === "delete" && <Delete remove={remove} />}
    </div>
  );
}

/** A custom resource may keep its replicas in any field, so only the subresource knows their number. */
function Scale({ path, scale }: { readonly path: string; readonly scale: (replicas: number) => void }) {
  const [read] = useJson<{ readonly spec?: { readonly replicas?: number } }>(path);
  return <Reading read={read}>{({ spec }) => <ScaleForm now={spec?.replicas ?? 0} scale={scale} />}</Reading>;
}

function ScaleForm({ now, scale }: { readonly now: number; readonly scale: (replicas: number) => void }) {
  const [wanted, want] = useState(now);
  const submit = (event: Event): void => {
    event.preventDefault();
    scale(wanted);
  };
  return (
    <form class="ask" onSubmit={submit}>
      <label>
        Replicas <input type="number" min={0} step={1} required value={wanted} onInput={(e) => want(e.currentTarget.valueAsNumber)} />
      </label>
      <button type="submit" disabled={!Number.isInteger(wanted) || wanted < 0}>
        Apply
      </button>
    </form>
  );
}

const POLICIES = [
  ["Background", "now, and what it owns afterwards"],
  ["Foreground", "when all that it owns is gone"],
  ["Orphan", "alone, and keep what it owns"],
] as const;

function Delete({ remove }: { readonly remove: (policy: string) => Promise<string> }) {
  const [policy, choose] = useState<string>("Background");
  return (
    <fieldset class="ask">
      <legend class="unseen">Delete</legend>
      {POLICIES.map(([name, about]) => (
        <label key={name}>
          <input type="radio" name="policy" value={name} checked={policy === name} onChange={() => choose(name)} /> Delete it {about}
        </label>
      ))}
      <ActButton class="bad" act={() => remove(policy)}>
        Delete it
      </ActButton>
    </fieldset>
  );
}
