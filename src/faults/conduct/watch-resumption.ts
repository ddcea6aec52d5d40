import { type ClientEvent, isSameResource } from "../table/index.ts";
import type { EventOf, MisconductDetails } from "./misconduct.ts";
import { judgeResumption } from "./resume-point.ts";

type EndedWatch = EventOf<"watch ended">;
type OpenedWatch = EventOf<"watch opened">;

/** Follows one client's Kubernetes and etcd watches, and detects those that it resumes at the wrong revision. */
export class WatchResumptionCheck {
  /** The watches that the server ended, and that the client has yet to resume. */
  #endedWatches: EndedWatch[] = [];

  record(event: ClientEvent): void {
    if (event.kind === "watch ended" && event.how !== "by the client") this.#endedWatches.push(event);
    // A client that reads the resource again starts over, and need not resume where it stopped.
    if (event.kind === "read")
      this.#endedWatches = this.#endedWatches.filter((ended) => !isSameResource(event.side, ended.resource, event.resource));
  }

  /** Checks a new watch against the ended watch that it resumes, if there is one, and then forgets the ended watch. */
  check(opened: OpenedWatch): MisconductDetails | undefined {
    const candidates = this.#endedWatches.filter((ended) => hasSameParameters(ended, opened));
    const findMistake = (ended: EndedWatch) => describeMistake(ended, opened);

    // If several identical watches ended, give the client the benefit of the doubt.
    const resumed = candidates.find((ended) => findMistake(ended) === undefined) ?? candidates[0];
    if (resumed === undefined) return undefined;
    this.#endedWatches = this.#endedWatches.filter((ended) => ended !== resumed);
    return findMistake(resumed);
  }
}

const hasSameParameters = (ended: EndedWatch, opened: OpenedWatch): boolean =>
  ended.side === opened.side && ended.resource === opened.resource && ended.selection === opened.selection;

function describeMistake({ how, sent = 0, unsent }: EndedWatch, opened: OpenedWatch): MisconductDetails | undefined {
  const { side, resource, after } = opened;
  // After a connection reset, it is unknown which events reached the client.
  const lastEventRevision = how === "cleanly" ? sent : 0;
  // Without a revision, a Kubernetes watch first sends all existing objects, whereas an etcd watch sends only future changes.
  const initial = opened.initial ?? (after === undefined && side === "api" ? "unmarked" : undefined);
  const kind = judgeResumption({ after, initial, lastEventRevision, caughtUpRevision: (unsent ?? Number.POSITIVE_INFINITY) - 1 });
  if (kind === "repeats") {
    const text = `resumed its watch of ${resource} after revision ${after}, though it had been sent ${sent}`;
    return { rule: "resumed too early", text: `${text}: it gets old events again` };
  }
  // The record does not show whether the withheld event was a deletion, so it cannot prove "skips deletions".
  if (kind !== "skips" || unsent === undefined) return undefined;

  const from = after === undefined ? "at the present" : `after revision ${after}`;
  const text = `resumed its watch of ${resource} ${from} without reading again, and missed the change at ${unsent}`;
  return { rule: "resumed too late", text };
}
