import { useState } from "preact/hooks";
import type { Kind } from "../../parts/kinds.js";
import { showNotice } from "../../parts/notices.jsx";
import { go } from "../../route.js";
import { filters, linkToList } from "../address.js";
import type { Problem } from "./change.js";
import { apply } from "./create.js";
import { Writing } from "./writing.jsx";
import "./edit.css";

/** Objects from YAML: written here, or pasted. */
export function New({ kind }: { readonly kind: Kind }) {
  const namespace = filters.value.namespace || "default";
  const [text, write] = useState(() => draftOf(kind, namespace));
  const [problems, setProblems] = useState<readonly Problem[]>([]);
  const [isBusy, setBusy] = useState(false);
  const send = async (): Promise<void> => {
    setBusy(true);
    const { done, problems: found } = await apply(text, namespace);
    setBusy(false);
    setProblems(found);
    if (done.length > 0) showNotice(`Applied: ${done.join(", ")}`);
    if (found.length === 0) go(linkToList());
  };
  return (
    <Writing kind={kind} text={text} isFixed={false} problems={problems} change={write}>
      <button type="button" class="main" disabled={isBusy} onClick={() => void send()}>
        Apply
      </button>
      <span class="faint">One object or many, divided by lines of three dashes.</span>
    </Writing>
  );
}

const draftOf = ({ group, version, kind, isNamespaced }: Kind, namespace: string): string =>
  [
    `apiVersion: ${group === "" ? version : `${group}/${version}`}`,
    `kind: ${kind}`,
    "metadata:",
    "  name: ",
    ...(isNamespaced ? [`  namespace: ${namespace}`] : []),
    "",
  ].join("\n");
