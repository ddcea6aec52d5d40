import { type ClientEvent, concernsLeaseOrEvent, isWriteError, toRequestKey } from "../table/index.ts";
import type { Baseline, Write } from "./baseline.ts";

// Tracks the failed writes of the controller that `trimast try` tests. A controller with a recent failure may be backing
// off before a retry, so it must not be considered idle yet.

/**
 * Returns whether a later write replaces the failed one, so that no retry is expected. A failed creation has no name,
 * so any later write to the same resource counts.
 */
function supersedes(later: Write, failed: Write): boolean {
  if (later.user !== failed.user || later.resource !== failed.resource) return false;
  return failed.name === "" || failed.name === later.name || later.changed.some(({ name }) => name === failed.name);
}

/** Tracks rejected or failed writes that no successful write has superseded yet. The client may be about to retry them. */
export class UnresolvedFailures {
  readonly #unresolved = new Map<string, { readonly write: Write; readonly atMs: number }>();

  add(event: ClientEvent, atMs: number): void {
    // Writes of Kubernetes Leases and Events are ignored, because they are not part of the controller's work.
    if (event.kind !== "write" || concernsLeaseOrEvent(event)) return;
    if (isWriteError(event)) this.#unresolved.set(`${event.user} ${toRequestKey(event)}`, { write: event, atMs });
    else for (const [key, { write }] of this.#unresolved) if (supersedes(event, write)) this.#unresolved.delete(key);
  }
  /** Returns the requests whose last failure was after `sinceMs`. */
  since(sinceMs: number): readonly string[] {
    return [...this.#unresolved.values()].filter(({ atMs }) => atMs > sinceMs).map(({ write }) => toRequestKey(write));
  }
}

/**
 * Returns the requests that remained failed in this test step of every run without faults, such as creating an existing object.
 * Such failures are normal for this controller, so the test does not wait for it to retry them.
 */
export function findExpectedFailures({ runs }: Pick<Baseline, "runs">, step: number): readonly string[] {
  const [first = [], ...others] = runs.map((run) => {
    const failures = new UnresolvedFailures();
    for (const event of run[step]?.events ?? []) failures.add(event, 0);
    return failures.since(Number.NEGATIVE_INFINITY);
  });
  return first.filter((request) => others.every((requests) => requests.includes(request)));
}
