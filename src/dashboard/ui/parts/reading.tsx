import type { ComponentChildren } from "preact";
import type { Read } from "./read.ts";

interface ReadingProps<T> {
  readonly read: Read<T>;
  /** This is shown instead of an empty list, but only if the list is known to be complete. */
  readonly none?: ComponentChildren;
  readonly children?: (value: T) => ComponentChildren;
}

/** Shows what was read, or why it is unknown. Every view goes through this, so none can report "nothing" after a failure. */
export function Reading<T>({ read, none, children }: ReadingProps<T>) {
  if (read.kind === "loading") return <p class="faint">Loading …</p>;
  if (!("value" in read))
    return (
      <p role="alert" class="notice warn">
        <b>{read.kind === "forbidden" ? "Not permitted:" : "Unknown:"}</b> {read.why}
      </p>
    );
  const isEmpty = Array.isArray(read.value) && read.value.length === 0;
  return (
    <>
      {read.kind === "partial" && (
        <p role="status" class="notice warn">
          <b>Incomplete:</b> {read.why}
        </p>
      )}
      {isEmpty && none !== undefined ? read.kind === "known" && <p class="none faint">{none}</p> : children?.(read.value)}
      {read.readAtMs !== undefined && <p class="faint">As of {new Date(read.readAtMs).toLocaleTimeString()}</p>}
    </>
  );
}
