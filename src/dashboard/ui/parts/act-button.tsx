import { signal } from "@preact/signals";
import type { ButtonHTMLAttributes, ComponentChildren } from "preact";
import { useEffect, useLayoutEffect, useState } from "preact/hooks";
import { NEEDS_CONFIRMATION } from "../../server/feed/index.ts";
import { Refused } from "../api.ts";
import { quorum } from "../shell/quorum.ts";
import { showNotice } from "./notices.tsx";
import { readValue } from "./read.ts";
import { useRights } from "./rights.ts";

/** Only one button at a time waits for its second press. */
const awaited = signal<{ readonly id: string; readonly warning: string } | undefined>(undefined);
let nextId = 1;

interface ActButtonProps extends Pick<ButtonHTMLAttributes<HTMLButtonElement>, "class" | "title" | "aria-label"> {
  /** Runs the action. Its result or error is shown as a notice, unless the error requests a confirmation. */
  readonly act: (isConfirmed: boolean) => Promise<unknown>;
  /** With this, the first press only shows the warning. */
  readonly warning?: string | undefined;
  /** The button is disabled if the user may not post to this path. */
  readonly postsTo?: string | undefined;
  readonly disabled?: boolean;
  readonly children: ComponentChildren;
}

/**
 * Every act that cannot be undone goes through this button. It ignores the second half of a double click and a key that is held down,
 * which would repeat the act, confirm an unread warning, or hit the button that has taken the first one's place.
 */
export function ActButton({ act, warning, postsTo, disabled = false, title, children, ...attributes }: ActButtonProps) {
  const [id] = useState(() => `act-${nextId++}`);
  const [isBusy, setBusy] = useState(false);
  const rights = useRights<"post">(postsTo === undefined ? {} : { post: { verb: "post", path: postsTo } });
  // Without a quorum the access review may fail, and the buttons must still work then.
  const isForbidden = postsTo !== undefined && rights.read.kind === "known" && !rights.has("post");
  const shownWarning = awaited.value?.id === id ? awaited.value.warning : undefined;
  useKeptFocus(id);
  const press = async ({ detail: clickCount }: MouseEvent): Promise<void> => {
    if (clickCount > 1 || isBusy) return;
    const isConfirmed = shownWarning !== undefined;
    awaited.value = isConfirmed || warning === undefined ? undefined : { id, warning };
    if (awaited.value !== undefined) return;
    setBusy(true);
    try {
      const outcome = await act(isConfirmed);
      if (typeof outcome === "string") showNotice(outcome);
    } catch (error) {
      if (error instanceof Refused && error.reason === NEEDS_CONFIRMATION) awaited.value = { id, warning: error.message };
      else showNotice((error as Error).message, "bad");
    }
    setBusy(false);
  };
  return (
    <>
      <button
        {...attributes}
        id={id}
        type="button"
        title={isForbidden ? `You may not post to ${postsTo}` : title}
        disabled={disabled || isForbidden}
        aria-disabled={isBusy || undefined}
        onClick={press}
        onKeyDown={(event) => event.repeat && event.key === "Enter" && event.preventDefault()}
      >
        {children}
      </button>
      {shownWarning !== undefined && <Warning id={id} text={shownWarning} />}
    </>
  );
}

function Warning({ id, text }: { readonly id: string; readonly text: string }) {
  const mastersUp = readValue(quorum.value)?.up;
  // A warning is about the cluster as it was, so it confirms nothing once that has changed.
  useEffect(
    () => () => {
      if (awaited.peek()?.id === id) awaited.value = undefined;
    },
    [id, mastersUp],
  );
  return (
    <p role="alert" class="notice warn confirm">
      {text}
      <br />
      Press the button again to confirm.
    </p>
  );
}

/** An act often removes its own button. The focus then goes to the nearest part of the page that is left, instead of being lost. */
function useKeptFocus(id: string): void {
  useLayoutEffect(
    () => () => {
      const button = document.getElementById(id);
      if (button === null || button !== document.activeElement) return;
      const ancestors: HTMLElement[] = [];
      for (let part = button.parentElement; part !== null; part = part.parentElement) ancestors.push(part);
      queueMicrotask(() => {
        const part = ancestors.find((each) => each.isConnected && each.matches("section, details, main"));
        if (part === undefined || document.activeElement !== document.body) return;
        if (!part.hasAttribute("tabindex")) part.tabIndex = -1;
        part.focus({ preventScroll: true });
      });
    },
    [id],
  );
}
