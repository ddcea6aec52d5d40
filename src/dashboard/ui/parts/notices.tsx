import { signal } from "@preact/signals";
import { useEffect, useState } from "preact/hooks";

/** What was done, what failed, and what is about to be done and can still be taken back. The shell shows them on every page. */

const TAKE_BACK_MS = 6_000;
const SHOWN_MS = 6_000;
const NOTICES_MAX = 5;

interface Notice {
  readonly id: number;
  readonly text: string;
  readonly tone: "good" | "bad" | "";
  /** Until then it can be taken back. */
  readonly untilMs?: number;
}
const notices = signal<readonly Notice[]>([]);
let next = 1;

function add(notice: Omit<Notice, "id">): number {
  const id = next++;
  notices.value = [...notices.value.slice(1 - NOTICES_MAX), { ...notice, id }];
  return id;
}
const remove = (id: number): void => {
  notices.value = notices.value.filter((notice) => notice.id !== id);
};

export function showNotice(text: string, tone: Notice["tone"] = "good"): void {
  const id = add({ text, tone });
  // Who reads slowly must not lose what went wrong.
  if (tone !== "bad") setTimeout(() => remove(id), SHOWN_MS);
}

/** Does it in a few seconds, unless somebody takes it back. Nothing happens if the page is closed before. */
export function doSoon(text: string, act: () => Promise<string>): void {
  const id = add({ text, tone: "", untilMs: Date.now() + TAKE_BACK_MS });
  setTimeout(() => {
    if (!notices.value.some((notice) => notice.id === id)) return;
    remove(id);
    act().then(showNotice, (error: Error) => showNotice(error.message, "bad"));
  }, TAKE_BACK_MS);
}

export function Notices() {
  return (
    <div class="notices" role="status">
      {notices.value.map((notice) => (
        <p key={notice.id} class={notice.tone}>
          <span>
            {notice.text}
            {notice.untilMs !== undefined && <Seconds untilMs={notice.untilMs} />}
          </span>
          <button type="button" onClick={() => remove(notice.id)}>
            {notice.untilMs === undefined ? "Close" : "Cancel"}
          </button>
        </p>
      ))}
    </div>
  );
}
/** Not read out: each second would be. */
function Seconds({ untilMs }: { readonly untilMs: number }) {
  const [left, setLeft] = useState(TAKE_BACK_MS);
  useEffect(() => {
    const timer = setInterval(() => setLeft(untilMs - Date.now()), 200);
    return () => clearInterval(timer);
  }, [untilMs]);
  return <span aria-hidden="true"> in {Math.max(0, Math.ceil(left / 1_000))} s</span>;
}
