import { useMemo, useState } from "preact/hooks";
import type { Fields } from "../../../server/history/index.ts";
import { ActButton } from "../../parts/act-button.tsx";
import { apiVersionOf, pathOf } from "../../parts/kinds.ts";
import { showNotice } from "../../parts/notices.tsx";
import { useRights } from "../../parts/rights.ts";
import type { TabProps } from "../detail/pane.tsx";
import { type Proposal, propose, save, toEditedText } from "./change.ts";
import { type Draft, draftKey, drafts } from "./drafts.tsx";
import { type Problem, problemsIn } from "./problems.ts";
import { Review } from "./review.tsx";
import { Writing } from "./writing.tsx";
import "./edit.css";

type Step =
  | { readonly kind: "writing"; readonly problems: readonly Problem[] }
  | { readonly kind: "busy" }
  | { readonly kind: "looking"; readonly proposal: Proposal };
const WRITING: Step = { kind: "writing", problems: [] };

/** The object as YAML, to read and to change. Until the user edits it, the text follows the object. */
export function YamlTab({ kind, object }: TabProps) {
  const { name, namespace = "" } = object.metadata;
  const edit = useEdit({ kind, object });
  const rights = useRights({ patch: { verb: "patch", group: kind.group, resource: kind.plural, name, ...(namespace && { namespace }) } });
  const { draft, undone, liveText, step } = edit;
  if (step.kind === "looking") return <Review proposal={step.proposal} save={() => edit.finish(step.proposal)} back={edit.back} />;
  const mayWrite = rights.has("patch") && kind.verbs.has("patch");
  const isIdle = draft === undefined || step.kind === "busy";
  return (
    <Writing
      kind={kind}
      text={draft?.text ?? liveText}
      isFixed={!mayWrite || step.kind === "busy"}
      problems={step.kind === "writing" ? step.problems : []}
      change={edit.write}
    >
      {mayWrite && (
        <>
          <ActButton class="main" disabled={isIdle} act={edit.check}>
            Review changes
          </ActButton>
          <ActButton disabled={isIdle && undone === undefined} act={edit.undoOrRedo}>
            {undone === undefined ? "Undo all" : "Restore my changes"}
          </ActButton>
        </>
      )}
      {draft !== undefined && draft.baseText !== liveText && (
        <span class="faint">It has changed meanwhile. The review shows what saving would do.</span>
      )}
    </Writing>
  );
}

function useEdit({ kind, object }: TabProps) {
  const { name, namespace = "" } = object.metadata;
  const [path, key] = [pathOf(kind, namespace, name), draftKey({ kind: kind.id, namespace, name })];
  // The items of a list lack these two fields.
  const liveText = useMemo(
    () => toEditedText({ apiVersion: apiVersionOf(kind), kind: kind.kind, ...(object as unknown as Fields) }),
    [kind, object],
  );
  const [draft, showDraft] = useState(drafts.get(key));
  const [undone, setUndone] = useState<Draft>();
  const [step, go] = useState<Step>(WRITING);
  const keep = (next: Draft | undefined): void => {
    if (next === undefined) drafts.delete(key);
    else drafts.set(key, next);
    showDraft(next);
    setUndone(undefined);
  };
  const write = (text: string): void => {
    const baseText = draft?.baseText ?? liveText;
    keep(text === baseText ? undefined : { baseText, text });
  };
  const undoOrRedo = async (): Promise<void> => {
    keep(undone);
    setUndone(draft);
    go(WRITING);
  };
  /** The text is read-only while a request about it is under way, and a failure leaves the draft as it is. */
  const withDraft = async (work: (fixed: Draft) => Promise<Step>): Promise<void> => {
    if (draft === undefined) return;
    go({ kind: "busy" });
    go(await work(draft).catch((error: Error): Step => ({ kind: "writing", problems: problemsIn(error, draft.text) })));
  };
  const review = async (fixed: Draft): Promise<Step> => ({ kind: "looking", proposal: await propose(path, fixed) });
  const finish = (proposal: Proposal): Promise<void> =>
    withDraft(async (fixed) => {
      if (!(await save(path, fixed, proposal))) {
        showNotice(`Nothing was saved, because ${name} has changed since the review. Review it again.`, "bad");
        return review(fixed);
      }
      showNotice(`${name} is saved`);
      keep(undefined);
      return WRITING;
    });
  return { draft, undone, liveText, step, write, undoOrRedo, check: () => withDraft(review), finish, back: () => go(WRITING) };
}
