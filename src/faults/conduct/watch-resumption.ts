import { type ClientEvent, isSameResource } from "../table/index.js";
import type { EventOf, MisconductDetails } from "./misconduct.js";

type EndedWatch = EventOf<"watch ended">;
type OpenedWatch = EventOf<"watch opened">;

/**
 * Follows one client's Kubernetes and etcd watches, and detects those that it resumes at the wrong revision. Suppose that a watch sent
 * revision 10, and ended before it could send 14. Resuming `after` 9 is too early, and repeats an event. Resuming `after` 14 is too late.
 */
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
    const findMistake = (ended: EndedWatch) => checkTooEarly(ended, opened) ?? checkTooLate(ended, opened);

    // If several identical watches ended, give the client the benefit of the doubt.
    const resumed = candidates.find((ended) => findMistake(ended) === undefined) ?? candidates[0];
    if (resumed === undefined) return undefined;
    this.#endedWatches = this.#endedWatches.filter((ended) => ended !== resumed);
    return findMistake(resumed);
  }
}

const hasSameParameters = (ended: EndedWatch, opened: OpenedWatch): boolean =>
  ended.side === opened.side && ended.resource === opened.resource && ended.selection === opened.selection;

function checkTooEarly({ how, sent: lastSentRevision }: EndedWatch, { resource, after }: OpenedWatch): MisconductDetails | undefined {
  // After a connection reset, it is unknown which events reached the client.
  if (how !== "cleanly") return undefined;
  if (after === undefined || lastSentRevision === undefined || after >= lastSentRevision) return undefined;

  const text = `resumed its watch of ${resource} after revision ${after}, though it had been sent ${lastSentRevision}`;
  return { rule: "resumed too early", text: `${text}: it gets old events again` };
}

function checkTooLate({ unsent: firstUnsentRevision }: EndedWatch, { side, resource, after }: OpenedWatch): MisconductDetails | undefined {
  if (firstUnsentRevision === undefined) return undefined;
  // Without a revision, a Kubernetes watch first sends all existing objects, whereas an etcd watch sends only future changes.
  if (after === undefined && side === "api") return undefined;
  if (after !== undefined && after < firstUnsentRevision) return undefined;

  const from = after === undefined ? "at the present" : `after revision ${after}`;
  const text = `resumed its watch of ${resource} ${from} without reading again, and missed the change at ${firstUnsentRevision}`;
  return { rule: "resumed too late", text };
}
