import type { ClientEvent, RequestAttributes } from "../table/index.ts";

// A note is a detail of a client's call that only `trimast run --chaos` needs. Unlike a `ClientEvent`, it goes to the journal files
// alone, and never to a report or a listener.

export type NoteDetails =
  | CallDetails
  | { readonly kind: "serializable read"; readonly revision: number }
  | StoredDetails
  /** The client requested the deletion of keys in the store. `isStored` is false if nothing was deleted. */
  | { readonly kind: "deletion"; readonly isStored: boolean }
  /** A master refused a connection because of its Unix user. */
  | { readonly kind: "refused user"; readonly reason: string }
  | { readonly kind: "lease revocation"; readonly lease: string }
  | { readonly kind: "keep-alive ended"; readonly lease: string; readonly isByClient: boolean };

/** A call has ended, even if its client no longer waited. */
interface CallDetails {
  readonly kind: "call";
  /** The response was 429, 5xx or a gRPC equivalent. */
  readonly isError: boolean;
}

interface StoredDetails {
  readonly kind: "stored";
  readonly revision: number;
  /** A hash of the written value. It is absent if the request has none, as in a deletion. */
  readonly digest?: number;
  /** The write is an etcd transaction with a comparison. */
  readonly isGuarded?: boolean;
  /** The etcd lease to which the key was attached. */
  readonly lease?: string;
  /** The duration of a written Kubernetes Lease, which is 0 if the Lease has no holder. */
  readonly leaseSeconds?: number;
}

export type ClientNote = RequestAttributes & NoteDetails & { readonly atMs: number };

const NOTE_KINDS: Readonly<Record<NoteDetails["kind"], true>> = {
  call: true,
  "serializable read": true,
  stored: true,
  deletion: true,
  "refused user": true,
  "lease revocation": true,
  "keep-alive ended": true,
};
export const isNote = (line: ClientEvent | ClientNote): line is ClientNote => line.kind in NOTE_KINDS;

const FNV_OFFSET = 0x811c9dc5;
const FNV_PRIME = 0x01000193;

/** Hashes a value with FNV-1a, so that equal values can be recognized although the journals hold none. */
export const digestValue = (value: Uint8Array): number => value.reduce((hash, byte) => Math.imul(hash ^ byte, FNV_PRIME), FNV_OFFSET);
