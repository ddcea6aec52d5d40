import type { KubeObject } from "../../../kube/meta/index.ts";
import { asBuffer, type Bytes, latin1 } from "../../../lib/base/index.ts";
import { decodeFirstBytes, metadataStart, uidEnd } from "./head.ts";

/**
 * The stored value is the JSON of the storage version's normal form, without its resourceVersion, which is the store's revision. The first
 * byte identifies the format: "{" is JSON; Kubernetes' protobuf begins with "k8s\0". The beginning of our JSON is known, so the revision
 * can be inserted without decoding: a read costs one copy.
 */
type StoredFormat = "json" | "protobuf" | "encrypted" | "unknown";
export function formatOf(value: Bytes): StoredFormat {
  if (value[0] === 0x7b) return "json";
  if (value[0] !== 0x6b || value[1] !== 0x38 || value[2] !== 0x73) return "unknown";
  return value[3] === 0 ? "protobuf" : encryptedBy(value) === undefined ? "unknown" : "encrypted";
}
/** Up to the name of the key. */
const ENCRYPTED = /^k8s:enc:[a-z]+:v\d+:[^:]{1,256}:/;
const ENCRYPTED_HEAD_BYTES = 512;
/** What an encrypted value begins with: its provider and key. undefined: it is not encrypted. */
export const encryptedBy = (value: Bytes): string | undefined => ENCRYPTED.exec(latin1(value.subarray(0, ENCRYPTED_HEAD_BYTES)))?.[0];

/**
 * Ends the JSON of objects that have today's fields and defaults: they are handed out as they are. Others were written by Kubernetes, or by a
 * release that had fewer defaults. The mark must not change: a master of the previous release would decode the objects of the next one, and
 * drop the fields that it does not know. A kind with a new default is therefore listed in `COMPLETED_ON_READING` (registry/objects.ts).
 */
export const COMPLETE = " ";
export const isComplete = (value: Bytes): boolean => value[0] === 0x7b && value[value.length - 1] === 0x20;

const OPEN = Buffer.from("{");

/** Returns the object's JSON as a client sees it, or undefined if the bytes do not begin as Trimast writes them and must be decoded. */
export function withRevision(value: Bytes, revision: number): Bytes | undefined {
  const pieces = piecesFrom(value, revision, () => 0);
  return pieces && Buffer.concat(pieces);
}
/** The same for a text that is complete. */
export const textWithRevision = (text: string, revision: number): string | undefined => textFrom(text, revision, () => 0);
/** The same as an item of a list: without kind and apiVersion. */
export function itemText(text: string, revision: number): string | undefined {
  const rest = textFrom(text, revision, metadataStart);
  return rest && `{${rest}`;
}
type Begin = (head: string) => number | undefined;
function textFrom(text: string, revision: number, begin: Begin): string | undefined {
  const after = uidEnd(text);
  if (after === undefined) return undefined;
  return `${text.slice(begin(text), after)},"resourceVersion":"${revision}"${text.slice(after, -COMPLETE.length)}`;
}
/**
 * Like `withRevision`, but for an item of a list: without kind and apiVersion, and in pieces, so that building the list copies each byte
 * only once.
 */
export function itemPieces(value: Bytes, revision: number): readonly Bytes[] | undefined {
  const pieces = piecesFrom(value, revision, metadataStart);
  return pieces && [OPEN, ...pieces];
}
function piecesFrom(value: Bytes, revision: number, begin: Begin): readonly Bytes[] | undefined {
  const bytes = asBuffer(value);
  const head = decodeFirstBytes(value);
  const after = uidEnd(head);
  if (after === undefined) return undefined;
  return [
    bytes.subarray(begin(head), after),
    Buffer.from(`,"resourceVersion":"${revision}"`),
    bytes.subarray(after, isComplete(value) ? value.length - COMPLETE.length : value.length),
  ];
}

/** A copy that has the revision; the rest is shared. */
export const atRevision = (object: KubeObject, revision: number): KubeObject => ({
  ...object,
  metadata: { ...object.metadata, resourceVersion: String(revision) },
});
/** A copy without what the store itself keeps. */
export function withoutRevision(object: KubeObject): KubeObject {
  const { resourceVersion: _, ...metadata } = object.metadata;
  return { ...object, metadata };
}
