import { useState } from "preact/hooks";
import { ActButton } from "../../parts/act-button.tsx";
import { createDraftStore } from "../../parts/drafts.ts";
import type { ObjectPlace } from "../address.ts";

export interface Draft {
  /** The object's text when the user began to edit it. */
  readonly baseText: string;
  readonly text: string;
}

/** Unsaved edits stay here while the user looks at the object's logs, or at other objects. */
export const drafts = createDraftStore<Draft>();
export const draftKey = ({ kind, namespace, name }: ObjectPlace): string => `${kind}/${namespace}/${name}`;

/** Shows the draft of an object that no longer exists, so that it can be copied. */
export function OrphanedDraft({ place }: { readonly place: ObjectPlace }) {
  const [draft, setDraft] = useState(drafts.get(draftKey(place)));
  const discard = async (): Promise<void> => {
    drafts.delete(draftKey(place));
    setDraft(undefined);
  };
  if (draft === undefined) return null;
  return (
    <div class="tall">
      <div class="tools">
        <span>Your unsaved changes are still here, to copy.</span>
        <ActButton act={discard}>Discard them</ActButton>
      </div>
      <textarea class="mono" aria-label="Your draft" readOnly rows={20} value={draft.text} />
    </div>
  );
}
