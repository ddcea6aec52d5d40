import { useState } from "preact/hooks";
import { ActButton } from "../../parts/act-button.tsx";
import { createDraftStore } from "../../parts/drafts.ts";
import { apiVersionOf, type Kind } from "../../parts/kinds.ts";
import { showNotice } from "../../parts/notices.tsx";
import { go } from "../../route.ts";
import { filters, linkToList } from "../address.ts";
import { create, type Sent } from "./create.ts";
import type { Problem } from "./problems.ts";
import { Writing } from "./writing.tsx";
import "./edit.css";

/** The unsaved text for each kind, with the objects in it that have been created. */
const drafts = createDraftStore<{ readonly text: string; readonly sent: Sent }>();

/** Objects from YAML: written here, or pasted. */
export function New({ kind }: { readonly kind: Kind }) {
  const namespace = filters.value.namespace || "default";
  const [text, setText] = useState(() => drafts.get(kind.id)?.text ?? draftOf(kind, namespace));
  const [sent] = useState<Sent>(() => drafts.get(kind.id)?.sent ?? new Map());
  const write = (next: string): void => {
    setText(next);
    if (next.trim() === "" || next === draftOf(kind, namespace)) drafts.delete(kind.id);
    else drafts.set(kind.id, { text: next, sent });
  };
  const [problems, setProblems] = useState<readonly Problem[]>([]);
  const [isBusy, setBusy] = useState(false);
  const send = async (): Promise<void> => {
    setBusy(true);
    const { done, problems: found } = await create(text, namespace, sent);
    setBusy(false);
    setProblems(found);
    if (done.length > 0) showNotice(`Created: ${done.join(", ")}`);
    if (found.length > 0) return;
    drafts.delete(kind.id);
    go(linkToList());
  };
  return (
    <Writing kind={kind} text={text} isFixed={isBusy} problems={problems} change={write}>
      <ActButton class="main" act={send}>
        Create
      </ActButton>
      <span class="faint">One object or many, divided by lines of three dashes.</span>
    </Writing>
  );
}

const draftOf = (kind: Kind, namespace: string): string =>
  [
    `apiVersion: ${apiVersionOf(kind)}`,
    `kind: ${kind.kind}`,
    "metadata:",
    "  name: ",
    ...(kind.isNamespaced ? [`  namespace: ${namespace}`] : []),
    "",
  ].join("\n");
