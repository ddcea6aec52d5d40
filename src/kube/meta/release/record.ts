import { findRelease, KUBERNETES_MAJOR, type KubernetesRelease, SERVED_RELEASES } from "./releases.ts";

/** The store holds the served release under this key, so that backups, clones and all API servers of a cluster agree on it. */
export const RELEASE_RECORD_KEY = "/registry/trimast/release";
/** Every cluster has this key, so it shows whether a store has been used for Kubernetes. */
export const DEFAULT_NAMESPACE_KEY = "/registry/namespaces/default";
/** Trimast 0.10.0 and earlier releases served this minor release, and stored no record of it. */
export const UNRECORDED_MINOR = 36;

export interface ReleaseRecord {
  readonly minor: number;
  /** A user selected this minor release, so `finish-upgrade` keeps it. */
  readonly isChosen: boolean;
}

export class ReleaseRefused extends Error {
  override readonly name = "ReleaseRefused";
}

export const formatReleaseRecord = ({ minor, isChosen }: ReleaseRecord): string => `{"minor":${minor},"isChosen":${isChosen}}`;

/** Returns undefined if the text is damaged. */
export function parseReleaseRecord(text: string): ReleaseRecord | undefined {
  const [, minor, isChosen] = /^\{"minor":(\d+),"isChosen":(true|false)\}$/.exec(text) ?? [];
  return minor === undefined ? undefined : { minor: Number(minor), isChosen: isChosen === "true" };
}

export function releaseOfMinor(minor: number): KubernetesRelease {
  const name = `${KUBERNETES_MAJOR}.${minor}`;
  const release = findRelease(name);
  if (release !== undefined) return release;
  const served = SERVED_RELEASES.map((other) => other.name).join(" and ");
  throw new ReleaseRefused(`the cluster serves Kubernetes ${name}, and this release of Trimast has only ${served}`);
}

export interface ReleaseFacts {
  readonly record: ReleaseRecord | undefined;
  /** The store has objects that Trimast may have written. Objects that Kubernetes wrote do not count, because they may be of any release. */
  readonly hasOwnObjects: boolean;
  /** The release that the user has selected, if any. */
  readonly chosen: KubernetesRelease | undefined;
  /** Not all masters are known to support a later release than this one. */
  readonly newest: KubernetesRelease;
}

/** Decides which release a starting API server serves, and which record it must store first. Throws `ReleaseRefused` if there is none. */
export function decideRelease({ record, hasOwnObjects, chosen, newest }: ReleaseFacts): {
  readonly release: KubernetesRelease;
  readonly store?: ReleaseRecord;
} {
  const current = record?.minor ?? (hasOwnObjects ? UNRECORDED_MINOR : undefined);
  if (chosen === undefined) {
    if (current !== undefined) return { release: releaseOfMinor(current) };
    return { release: newest, ...(newest.minor !== UNRECORDED_MINOR && { store: { minor: newest.minor, isChosen: false } }) };
  }
  if (current !== undefined && chosen.minor < current)
    throw new ReleaseRefused(
      `the cluster serves Kubernetes ${releaseOfMinor(current).name}, and cannot go back to ${chosen.name}, which would lose its newer objects and fields: leave out that setting`,
    );
  if (chosen.minor !== current && chosen.minor > newest.minor)
    throw new ReleaseRefused(`the cluster can serve Kubernetes ${chosen.name} only after \`trimast finish-upgrade\``);
  const isStored = record?.isChosen === true && record.minor === chosen.minor;
  return { release: chosen, ...(!isStored && { store: { minor: chosen.minor, isChosen: true } }) };
}
