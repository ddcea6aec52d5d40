import { signal } from "@preact/signals";

/** What was done and what failed. The shell shows these notices on every page. */

const SHOWN_MS = 6_000;
/** Each tone has this limit, so that successes do not push a failure out. */
const NOTICES_MAX = 5;

interface Notice {
  readonly id: number;
  readonly text: string;
  readonly tone: "good" | "bad" | "";
}
const notices = signal<readonly Notice[]>([]);
let next = 1;

const remove = (id: number): void => {
  notices.value = notices.value.filter((notice) => notice.id !== id);
};

export function showNotice(text: string, tone: Notice["tone"] = "good"): void {
  const id = next++;
  const oldest = notices.value.filter((notice) => notice.tone === tone).at(-NOTICES_MAX);
  notices.value = [...notices.value.filter((notice) => notice !== oldest), { id, text, tone }];
  // Who reads slowly must not lose what went wrong.
  if (tone !== "bad") setTimeout(() => remove(id), SHOWN_MS);
}

export function Notices() {
  return (
    <div class="notices" role="status">
      {notices.value.map((notice) => (
        <p key={notice.id} class={notice.tone}>
          <span>{notice.text}</span>
          <button type="button" onClick={() => remove(notice.id)}>
            Close
          </button>
        </p>
      ))}
    </div>
  );
}
