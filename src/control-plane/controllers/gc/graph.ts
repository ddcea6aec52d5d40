import type { ApiObject, Resource } from "../../../kube/client/index.ts";
import type { OwnerReference } from "../../../kube/meta/index.ts";

export const FOREGROUND = "foregroundDeletion";
export const ORPHAN = "orphan";

/** What the collector knows of an object. */
export interface Node {
  readonly resource: Resource;
  readonly namespace: string;
  readonly name: string;
  readonly uid: string;
  readonly owners: readonly Readonly<OwnerReference>[];
  readonly isDeleting: boolean;
  readonly finalizers: readonly string[];
}
export const nodeOf = (resource: Resource, object: ApiObject): Node => ({
  resource,
  namespace: object.metadata.namespace ?? "",
  name: object.metadata.name,
  uid: object.metadata.uid,
  owners: object.metadata.ownerReferences ?? [],
  isDeleting: object.metadata.deletionTimestamp !== undefined,
  finalizers: object.metadata.finalizers ?? [],
});
/** Waits for its dependents to go. */
export const isForeground = (node: Node): boolean => node.isDeleting && node.finalizers.includes(FOREGROUND);
export const isOrphaning = (node: Node): boolean => node.isDeleting && node.finalizers.includes(ORPHAN);
export const blocks = (node: Node, owner: string): boolean => node.owners.some((o) => o.uid === owner && o.blockOwnerDeletion === true);

export interface Wanted {
  /** Uids of objects to check. */
  readonly look: readonly string[];
  /** Dependents whose owner may be in another namespace: their uid and the owner's. */
  readonly elsewhere: readonly { readonly node: Node; readonly owner: Readonly<OwnerReference> }[];
}

/** What a reference names, as far as it decides whether the reference is right. */
export type Identity = Pick<Node, "uid" | "name" | "namespace"> & { readonly resource: Pick<Resource, "group" | "kind"> };

/** Absent owners without dependents that are remembered, for dependents that come later. Source: kube-controller-manager's cache of them. */
const ABSENT_MAX = 500;

/** The owner references between all deletable objects of the cluster. */
export class OwnerGraph {
  readonly #nodes = new Map<string, Node>();
  readonly #dependents = new Map<string, Set<string>>();
  /** Objects that are certainly gone. Their kind may be gone too, so that no server can tell it any more. */
  readonly #absent = new Map<string, Identity>();
  /** Those without dependents, the oldest first. */
  readonly #idle = new Set<string>();

  get(uid: string): Node | undefined {
    return this.#nodes.get(uid);
  }
  dependents(uid: string): readonly Node[] {
    return [...(this.#dependents.get(uid) ?? [])].flatMap((u) => this.#nodes.get(u) ?? []);
  }

  /** True if the graph has all owners of this dependent, and none waits for it. A change of any of them has it checked again. */
  isKeptByOwners(node: Node): boolean {
    const keeps = (reference: Readonly<OwnerReference>): boolean => {
      const owner = this.#nodes.get(reference.uid);
      return owner !== undefined && !owner.isDeleting && matches(node, reference, owner);
    };
    return node.owners.length > 0 && node.owners.every(keeps);
  }

  /** The server said, or a watch showed, that such an object is gone. */
  setAbsent(identity: Identity): void {
    this.#absent.set(identity.uid, identity);
    if (!this.#dependents.has(identity.uid)) this.#idleNow(identity.uid);
  }
  /** The owner that a dependent names is certainly gone. */
  isAbsent(dependent: Node, reference: Readonly<OwnerReference>): boolean {
    const owner = this.#absent.get(reference.uid);
    return owner !== undefined && matches(dependent, reference, owner);
  }
  #idleNow(uid: string): void {
    this.#idle.delete(uid);
    this.#idle.add(uid);
    const [oldest] = this.#idle;
    if (this.#idle.size <= ABSENT_MAX || oldest === undefined) return;
    this.#idle.delete(oldest);
    this.#absent.delete(oldest);
  }

  /** An object is there, new or changed. */
  set(node: Node): Wanted {
    const old = this.#nodes.get(node.uid);
    this.#nodes.set(node.uid, node);
    // A store that was restored has it again.
    this.#absent.delete(node.uid);
    this.#idle.delete(node.uid);
    const look: string[] = [];
    const elsewhere: { node: Node; owner: Readonly<OwnerReference> }[] = [];
    for (const owner of node.owners) {
      this.#link(owner.uid, node.uid);
      const there = this.#nodes.get(owner.uid);
      if (old?.owners.some((o) => o.uid === owner.uid)) continue;
      // An unknown owner may never have existed; one in another namespace does not count.
      if (there === undefined || isForeground(there) || !matches(node, owner, there)) look.push(node.uid);
      if (there !== undefined && !isReachable(node, there)) elsewhere.push({ node, owner });
    }
    for (const owner of old?.owners ?? []) {
      const now = node.owners.find((o) => o.uid === owner.uid);
      if (now === undefined) this.#unlink(owner.uid, node.uid);
      // The dependent no longer blocks its owner's deletion.
      if (owner.blockOwnerDeletion && !now?.blockOwnerDeletion) look.push(owner.uid);
    }
    if (old === undefined) for (const dependent of this.dependents(node.uid)) this.#misplaced(dependent, node, look, elsewhere);
    // Check on every change, because a relist does not show that a finalizer was removed and added again.
    if (isForeground(node) || isOrphaning(node)) look.push(node.uid);
    if (isForeground(node) && !(old !== undefined && isForeground(old))) {
      for (const dependent of this.dependents(node.uid)) look.push(dependent.uid);
      for (const owner of node.owners) look.push(owner.uid);
    }
    return { look, elsewhere };
  }
  #misplaced(dependent: Node, owner: Node, look: string[], elsewhere: { node: Node; owner: Readonly<OwnerReference> }[]): void {
    for (const reference of dependent.owners) {
      if (reference.uid !== owner.uid || matches(dependent, reference, owner)) continue;
      look.push(dependent.uid);
      if (!isReachable(dependent, owner)) elsewhere.push({ node: dependent, owner: reference });
    }
  }

  /** An object is gone: its dependents may have to follow, its owners may have waited for it. */
  delete(uid: string): readonly string[] {
    const node = this.#nodes.get(uid);
    if (node === undefined) return [];
    this.#nodes.delete(uid);
    for (const owner of node.owners) this.#unlink(owner.uid, uid);
    const waiting = node.owners
      .map((o) => o.uid)
      .filter((owner) => {
        const there = this.#nodes.get(owner);
        return there !== undefined && isForeground(there);
      });
    return [...this.dependents(uid).map((d) => d.uid), ...waiting];
  }
  #link(owner: string, dependent: string): void {
    const set = this.#dependents.get(owner);
    if (set === undefined) this.#dependents.set(owner, new Set([dependent]));
    else set.add(dependent);
    this.#idle.delete(owner);
  }
  #unlink(owner: string, dependent: string): void {
    const set = this.#dependents.get(owner);
    set?.delete(dependent);
    if (set?.size !== 0) return;
    this.#dependents.delete(owner);
    if (this.#absent.has(owner)) this.#idleNow(owner);
  }
}

/** The reference names the object that has the uid, and one that this dependent may name. */
function matches(dependent: Node, reference: Readonly<OwnerReference>, owner: Identity): boolean {
  const sameKind = spellingsOf(owner.resource.kind).includes(reference.kind) && reference.name === owner.name;
  return sameKind && isReachable(dependent, owner) && groupOf(reference.apiVersion) === owner.resource.group;
}
const isReachable = (dependent: Node, owner: Identity): boolean => owner.namespace === "" || owner.namespace === dependent.namespace;
/** Kubernetes' REST mapper knows each kind by these two spellings, and by no other. */
export const spellingsOf = (kind: string): readonly string[] => [kind, kind.toLowerCase()];
export const groupOf = (apiVersion: string): string => (apiVersion.includes("/") ? (apiVersion.split("/")[0] ?? "") : "");
