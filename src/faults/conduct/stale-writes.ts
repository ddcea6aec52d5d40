import type { ClientEvent, ObjectVersion } from "../table/index.ts";
import { type EventOf, formatObjectPath, type MisconductDetails } from "./misconduct.ts";

/** Tracks the object versions that one client has seen, and detects its unconditional updates and deletions of newer versions. */
export class StaleWriteCheck {
  /** The newest version of each object that the client has received or written. */
  readonly #seenVersions = new Map<string, ObjectVersion>();
  /** Maps each resource to the revision of the client's newest list. */
  readonly #listRevisions = new Map<string, number>();

  record(event: ClientEvent): void {
    const { resource } = event;
    if (event.kind === "write") this.#recordVersions(resource, event.changed);
    // A "sent" event is a watch's delivery. `shown` holds the versions that the client received.
    if (event.kind === "read" || event.kind === "sent") this.#recordVersions(resource, event.shown);

    const isList = event.kind === "read" && event.revision !== undefined;
    if (isList) this.#listRevisions.set(resource, Math.max(event.revision, this.#listRevisions.get(resource) ?? 0));
  }

  check(write: EventOf<"write">): MisconductDetails | undefined {
    const { replaced, resource, name, verb } = write;
    // The replaced version is recorded only for deletions, and for updates without a resourceVersion.
    if (replaced === undefined) return undefined;
    // If the client has never seen the object, or last saw it deleted, the write cannot be based on a stale copy.
    const lastSeen = this.#seenVersions.get(`${resource} ${name}`);
    if (lastSeen === undefined || lastSeen.isGone) return undefined;

    // A client that has listed the resource counts as knowing all its objects as of that list's revision.
    const knownRevision = Math.max(lastSeen.revision, this.#listRevisions.get(resource) ?? 0);
    const object = formatObjectPath(write);
    if (verb === "delete" && knownRevision < replaced.createdAt) {
      const text = `deleted ${object}, which was recreated at revision ${replaced.createdAt}; it had only seen the earlier object`;
      return { rule: "deleted unseen", text: `${text}, and sent no UID as a precondition` };
    }
    if (verb === "update" && knownRevision < replaced.revision) {
      const text = `overwrote version ${replaced.revision} of ${object} without a resourceVersion`;
      return { rule: "overwrote unseen", text: `${text}; it knew only version ${lastSeen.revision}` };
    }
    return undefined;
  }

  #recordVersions(resource: string, versions: readonly ObjectVersion[]): void {
    for (const version of versions) {
      const key = `${resource} ${version.name}`;
      if (version.revision >= (this.#seenVersions.get(key)?.revision ?? 0)) this.#seenVersions.set(key, version);
    }
  }
}
