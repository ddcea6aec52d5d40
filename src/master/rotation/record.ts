import type { RingKey, RingName } from "../../cluster/pki/index.js";
import { hexId, NO_BYTES, utf8, utf8Text } from "../../lib/base/index.js";
import { type CallContext, type EtcdApi, prefixEnd, putRequest, type RequestOp, rangeRequest } from "../../store/etcd/api/index.js";
import type { Kind, Phase } from "./phases.js";
import type { Sealed } from "./sealed.js";

// `trimast rotate` and the masters coordinate a key rotation through keys in the store. The command writes the current
// phase, and each master writes a report. A master that lacks the new private keys publishes a temporary public key,
// and the command writes a "delivery": the new keys, encrypted (sealed) for that master.

export interface Rotation {
  readonly id: string;
  /** A restored cluster has another id, and ignores a rotation that its backup contains. */
  readonly cluster: string;
  readonly kind: Kind;
  readonly phase: Phase;
  /** Hashes of the new public keys. */
  readonly next: Readonly<Partial<Record<RingName, string>>>;
}
/** The new keys, which are sealed for each master. */
export type NewKeys = Readonly<Partial<Record<RingName, RingKey>>>;

/** A master's response to a phase. */
export type Report = { readonly phase: Phase } & (
  | { readonly kind: "confirmed" }
  | { readonly kind: "needsKeys"; readonly publicKey: string }
  | { readonly kind: "failed"; readonly problem: string }
);

/** The rotation's keys in the store, as read at one revision. */
export interface Recorded {
  readonly cluster: string;
  readonly rotation: Rotation | undefined;
  /** The revision of the rotation's last change, or 0 if there is no rotation. */
  readonly revision: number;
  /** Both maps are keyed by member ID. */
  readonly reports: ReadonlyMap<string, Report>;
  readonly deliveries: ReadonlyMap<string, Sealed>;
  /** PEMs of renewed CA certificates, by the hash of their key. */
  readonly renewed: ReadonlyMap<string, string>;
}

/** The prefix is outside /registry, so these keys are not Kubernetes resources. */
export const KEYS_PREFIX = "/trimast.dev/keys/";
const ROTATION = `${KEYS_PREFIX}rotation`;
const PARTS = `${ROTATION}/`;
const REPORTS = `${PARTS}reports/`;
const DELIVERIES = `${PARTS}deliveries/`;
const RENEWED = `${KEYS_PREFIX}renewed/`;

const prefixRange = (prefix: string) => ({ key: utf8(prefix), rangeEnd: prefixEnd(utf8(prefix)) });
const put = (key: string, value: unknown) => putRequest({ key: utf8(key), value: utf8(JSON.stringify(value)) });
const remove = (prefix: string): RequestOp => ({ kind: "deleteRange", ...prefixRange(prefix), prevKv: false });

/** Reads a member's local copy, which needs no quorum but may be stale. */
export function peekRotation(
  valueAt: (key: string) => Uint8Array | undefined,
  cluster: string,
): Pick<Rotation, "kind" | "phase"> | undefined {
  try {
    const value = valueAt(ROTATION);
    const rotation = value && (JSON.parse(utf8Text(value)) as Rotation);
    return rotation?.cluster === cluster ? { kind: rotation.kind, phase: rotation.phase } : undefined;
  } catch {
    // Any client of the store can write the key.
    return undefined;
  }
}

/**
 * Reads and writes the rotation state. A write that takes `lastRead` is a compare-and-swap: it resolves with false if
 * the rotation has changed since that read.
 */
export class KeyRecord {
  readonly #etcd: Pick<EtcdApi, "range" | "txn" | "put">;
  readonly #context: () => CallContext;
  constructor(etcd: Pick<EtcdApi, "range" | "txn" | "put">, context: () => CallContext) {
    this.#etcd = etcd;
    this.#context = context;
  }

  /** The read is linearizable, because a master that is replaying its log must not act on a past phase. */
  async read(): Promise<Recorded> {
    const { header, kvs } = await this.#etcd.range(this.#context(), rangeRequest(prefixRange(KEYS_PREFIX)));
    const entries = kvs.map(({ key, value, modRevision }) => ({ key: utf8Text(key), text: utf8Text(value), modRevision }));
    const valuesBelow = <T>(prefix: string): ReadonlyMap<string, T> =>
      new Map(entries.flatMap(({ key, text }) => (key.startsWith(prefix) ? [[key.slice(prefix.length), JSON.parse(text) as T]] : [])));
    const entry = entries.find(({ key }) => key === ROTATION);
    const rotation = entry && (JSON.parse(entry.text) as Rotation);
    const cluster = hexId(header.clusterId);
    return {
      cluster,
      rotation: rotation?.cluster === cluster ? rotation : undefined,
      revision: entry?.modRevision ?? 0,
      reports: valuesBelow(REPORTS),
      deliveries: valuesBelow(DELIVERIES),
      renewed: valuesBelow(RENEWED),
    };
  }

  begin(seen: Recorded, rotation: Rotation): Promise<boolean> {
    return this.#write(seen, [remove(PARTS), put(ROTATION, rotation)]);
  }
  advance(seen: Recorded, rotation: Rotation): Promise<boolean> {
    return this.#write(seen, [put(ROTATION, rotation)]);
  }
  finish(seen: Recorded): Promise<boolean> {
    return this.#write(seen, [remove(ROTATION)]);
  }
  report(seen: Recorded, member: string, report: Report): Promise<boolean> {
    return this.#write(seen, [put(REPORTS + member, report)]);
  }
  deliver(seen: Recorded, member: string, keys: Sealed): Promise<boolean> {
    return this.#write(seen, [put(DELIVERIES + member, keys)]);
  }
  async shareRenewed(id: string, certPem: string): Promise<void> {
    await this.#etcd.put(this.#context(), put(RENEWED + id, certPem));
  }

  async #write({ revision }: Recorded, success: readonly RequestOp[]): Promise<boolean> {
    const unchanged = { key: utf8(ROTATION), rangeEnd: NO_BYTES, result: "equal", target: { kind: "mod", number: revision } } as const;
    return (await this.#etcd.txn(this.#context(), { kind: "txn", compare: [unchanged], success, failure: [] })).succeeded;
  }
}
