import type { KeyRingName, RingKey } from "../../cluster/pki/index.ts";
import { hexId, NO_BYTES, utf8, utf8Text } from "../../lib/base/index.ts";
import { type CallContext, type EtcdApi, prefixEnd, putRequest, type RequestOp, rangeRequest } from "../../store/etcd/api/index.ts";
import type { Phase, RotationKind } from "./phases.ts";
import type { Sealed } from "./sealed.ts";

// `trimast rotate` and the masters (control-plane processes) coordinate a key rotation through entries in the store. The command writes
// the current phase: "trust" the new key, "sign" with it, or "drop" the old one. Each master responds with a status report. A master
// that does not have the new private keys publishes a temporary public key, and the command delivers the new keys, encrypted to it.

export interface Rotation {
  readonly id: string;
  /** The cluster ID. A cluster restored from a backup has a different ID, and so ignores a rotation that was in progress. */
  readonly cluster: string;
  readonly kind: RotationKind;
  readonly phase: Phase;
  /** Identifies the keys to rotate to. It maps the name of each key file (such as "ca" or "sa") to the hash of its new public key. */
  readonly next: Readonly<Partial<Record<KeyRingName, string>>>;
}
/** The new keys by file name. They are encrypted separately for each master. */
export type NewKeys = Readonly<Partial<Record<KeyRingName, RingKey>>>;

/** A master's response to a phase. */
export type Report = { readonly phase: Phase } & (
  | { readonly kind: "confirmed" }
  | { readonly kind: "needsKeys"; readonly publicKey: string }
  | { readonly kind: "failed"; readonly problem: string }
);

/** The rotation's entries in the store, as read at one revision. */
export interface RotationState {
  /** The ID of the current cluster, in hexadecimal. */
  readonly clusterId: string;
  readonly rotation: Rotation | undefined;
  /** The revision of the rotation's last change, or 0 if there is no rotation. */
  readonly revision: number;
  /** Both maps are keyed by member ID. */
  readonly reports: ReadonlyMap<string, Report>;
  readonly encryptedKeys: ReadonlyMap<string, Sealed>;
  /** CA certificates that a master has renewed without changing their key, by the hash of that key. */
  readonly renewedCaPems: ReadonlyMap<string, string>;
}

/** The prefix is outside /registry, so these entries are not Kubernetes resources. */
export const KEYS_PREFIX = "/trimast.dev/keys/";
const ROTATION_KEY = `${KEYS_PREFIX}rotation`;
const ROTATION_CHILDREN_PREFIX = `${ROTATION_KEY}/`;
const REPORTS_PREFIX = `${ROTATION_CHILDREN_PREFIX}reports/`;
const DELIVERIES_PREFIX = `${ROTATION_CHILDREN_PREFIX}deliveries/`;
const RENEWED_PREFIX = `${KEYS_PREFIX}renewed/`;

const prefixRange = (prefix: string) => ({ key: utf8(prefix), rangeEnd: prefixEnd(utf8(prefix)) });
const put = (key: string, value: unknown) => putRequest({ key: utf8(key), value: utf8(JSON.stringify(value)) });
const deletePrefix = (prefix: string): RequestOp => ({ kind: "deleteRange", ...prefixRange(prefix), prevKv: false });

/** Reads the rotation from a member's local state, which needs no quorum but may be stale. */
export function peekRotation(
  valueAt: (key: string) => Uint8Array | undefined,
  clusterId: string,
): Pick<Rotation, "kind" | "phase"> | undefined {
  try {
    const value = valueAt(ROTATION_KEY);
    const rotation = value && (JSON.parse(utf8Text(value)) as Rotation);
    return rotation?.cluster === clusterId ? { kind: rotation.kind, phase: rotation.phase } : undefined;
  } catch {
    // Ignore a malformed value, because any store client can write this key.
    return undefined;
  }
}

/**
 * Reads and writes the rotation state. A write that takes `lastRead` is a compare-and-swap: it resolves with false if
 * the rotation has changed since that read.
 */
export class RotationStore {
  readonly #etcd: Pick<EtcdApi, "range" | "txn" | "put">;
  readonly #context: () => CallContext;
  constructor(etcd: Pick<EtcdApi, "range" | "txn" | "put">, context: () => CallContext) {
    this.#etcd = etcd;
    this.#context = context;
  }

  /** The read is linearizable, because a master that is replaying its log must not act on a past phase. */
  async read(): Promise<RotationState> {
    const { header, kvs } = await this.#etcd.range(this.#context(), rangeRequest(prefixRange(KEYS_PREFIX)));
    const entries = kvs.map(({ key, value, modRevision }) => ({ key: utf8Text(key), text: utf8Text(value), modRevision }));
    const valuesBelow = <T>(prefix: string): ReadonlyMap<string, T> =>
      new Map(entries.flatMap(({ key, text }) => (key.startsWith(prefix) ? [[key.slice(prefix.length), JSON.parse(text) as T]] : [])));
    const entry = entries.find(({ key }) => key === ROTATION_KEY);
    const rotation = entry && (JSON.parse(entry.text) as Rotation);
    const clusterId = hexId(header.clusterId);
    return {
      clusterId,
      rotation: rotation?.cluster === clusterId ? rotation : undefined,
      revision: entry?.modRevision ?? 0,
      reports: valuesBelow(REPORTS_PREFIX),
      encryptedKeys: valuesBelow(DELIVERIES_PREFIX),
      renewedCaPems: valuesBelow(RENEWED_PREFIX),
    };
  }

  begin(lastRead: RotationState, rotation: Rotation): Promise<boolean> {
    return this.#write(lastRead, [deletePrefix(ROTATION_CHILDREN_PREFIX), put(ROTATION_KEY, rotation)]);
  }
  advance(lastRead: RotationState, rotation: Rotation): Promise<boolean> {
    return this.#write(lastRead, [put(ROTATION_KEY, rotation)]);
  }
  finish(lastRead: RotationState): Promise<boolean> {
    return this.#write(lastRead, [deletePrefix(ROTATION_KEY)]);
  }
  report(lastRead: RotationState, member: string, report: Report): Promise<boolean> {
    return this.#write(lastRead, [put(REPORTS_PREFIX + member, report)]);
  }
  deliver(lastRead: RotationState, member: string, keys: Sealed): Promise<boolean> {
    return this.#write(lastRead, [put(DELIVERIES_PREFIX + member, keys)]);
  }
  async publishRenewedCa(id: string, certPem: string): Promise<void> {
    await this.#etcd.put(this.#context(), put(RENEWED_PREFIX + id, certPem));
  }

  async #write({ revision }: RotationState, success: readonly RequestOp[]): Promise<boolean> {
    const unchanged = { key: utf8(ROTATION_KEY), rangeEnd: NO_BYTES, result: "equal", target: { kind: "mod", number: revision } } as const;
    return (await this.#etcd.txn(this.#context(), { kind: "txn", compare: [unchanged], success, failure: [] })).succeeded;
  }
}
