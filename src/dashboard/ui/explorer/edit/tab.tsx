import { useEffect, useState } from "preact/hooks";
import { Refused } from "../../api.ts";
import { createDraftStore } from "../../parts/drafts.ts";
import { pathOf } from "../../parts/kinds.ts";
import { showNotice } from "../../parts/notices.tsx";
import { LOADING } from "../../parts/read.ts";
import { Reading } from "../../parts/reading.tsx";
import { useRights } from "../../parts/rights.ts";
import type { TabProps } from "../detail/pane.tsx";
import { type Problem, type Proposal, problemsIn, propose, readObject, save } from "./change.ts";
import { Review } from "./review.tsx";
import { Writing } from "./writing.tsx";
import { type Fields, readYaml, writeYaml } from "./yaml.ts";
import "./edit.css";

type Step =
  | { readonly kind: "writing"; readonly problems: readonly Problem[] }
  | { readonly kind: "busy" }
  | { readonly kind: "looking"; readonly proposal: Proposal };
const WRITING: Step = { kind: "writing", problems: [] };

/** What one began with. */
interface Base {
  readonly value: Fields;
  readonly text: string;
  readonly version: string;
}

/** The object as YAML, to read and to change. */
export function YamlTab({ kind, object }: TabProps) {
  const { name, namespace = "", resourceVersion = "" } = object.metadata;
  const edit = useEdit(pathOf(kind, namespace, name), name, resourceVersion);
  const rights = useRights({ update: { verb: "update", group: kind.group, resource: kind.plural, name, ...(namespace && { namespace }) } });
  const { base, text, step, isChanged } = edit;
  const problems = step.kind === "writing" ? step.problems : [];
  if (base === undefined) return <Reading read={problems[0] === undefined ? LOADING : { kind: "failed", why: problems[0].text }} />;
  if (step.kind === "looking") return <Review proposal={step.proposal} save={() => void edit.finish(step.proposal)} back={edit.back} />;
  const mayWrite = rights.has("update") && kind.verbs.has("update");
  return (
    <Writing kind={kind} text={text} isFixed={!mayWrite || step.kind === "busy"} problems={problems} change={edit.write}>
      {mayWrite && (
        <>
          <button type="button" class="main" disabled={!isChanged || step.kind === "busy"} onClick={() => void edit.check()}>
            Review changes
          </button>
          <button type="button" disabled={!isChanged} onClick={() => void edit.load().catch(edit.fail)}>
            Undo all
          </button>
        </>
      )}
      {isChanged && base.version !== resourceVersion && (
        <span class="faint">It has changed meanwhile. The review shows what saving would do.</span>
      )}
    </Writing>
  );
}

/** What was not saved yet, by the object's path: one may look at its logs, and come back. */
const drafts = createDraftStore<{ readonly base: Base; readonly text: string }>();

function useEdit(path: string, name: string, version: string) {
  const draft = drafts.get(path);
  const [base, setBase] = useState<Base | undefined>(draft?.base);
  const [text, setText] = useState(draft?.text ?? "");
  const [step, go] = useState<Step>(WRITING);
  const isChanged = base !== undefined && text !== base.text;
  const fail = (error: Error): void => go({ kind: "writing", problems: problemsIn(error, text) });
  const write = (next: string): void => {
    setText(next);
    if (base === undefined || next === base.text) drafts.delete(path);
    else drafts.set(path, { base, text: next });
  };
  const begin = (value: Fields): void => {
    const written = writeYaml(value);
    drafts.delete(path);
    setBase({ value, text: written, version });
    setText(written);
    go(WRITING);
  };
  const load = async (): Promise<void> => begin((await readObject(path)).shown);
  const check = async (): Promise<void> => {
    const mine = readYaml(text);
    if (mine.kind === "wrong") return go({ kind: "writing", problems: [{ line: mine.line, text: mine.message }] });
    go({ kind: "busy" });
    await propose(path, base?.value ?? {}, mine.value).then((proposal) => go({ kind: "looking", proposal }), fail);
  };
  const finish = async ({ body }: Proposal): Promise<void> => {
    go({ kind: "busy" });
    try {
      await save(path, body);
      showNotice(`${name} is saved`);
      await load();
    } catch (error) {
      // Somebody was faster: one looks again at what would change now.
      if (!(error instanceof Refused) || error.code !== 409) return fail(error as Error);
      showNotice(`Nothing was saved, because ${name} has changed since the review. Review it again.`, "bad");
      await check();
    }
  };
  // While nobody writes, the text is the object as it is now.
  useEffect(() => {
    if (isChanged || step.kind !== "writing") return;
    let isOver = false;
    // Somebody may have begun to write meanwhile.
    readObject(path).then(({ shown }) => isOver || drafts.has(path) || begin(shown), fail);
    return () => {
      isOver = true;
    };
  }, [path, version]);
  return { base, text, step, isChanged, write, load, fail, check, finish, back: () => go(WRITING) };
}
