import { bindingName, NODE_BINDINGS, readBinding } from "../../../kube/meta/index.ts";
import { type Soon, whenAvailable } from "../../../lib/host/index.ts";
import type { Authenticated, Authenticator, CloseTrigger } from "../chain/index.ts";
import type { ObjectReader } from "../resources/index.ts";
import type { Cacher } from "../storage/index.ts";
import { nodeOf } from "./identity.ts";

// Revokes the client certificates of removed nodes. Each node name has a ConfigMap, called its binding. The binding lists the hashes of
// the public keys that may use the name, and records whether a node of that name was removed. After such a removal, every certificate for
// the name counts as revoked unless the hash of its public key (`keyHash`) is listed.
//
// Bindings are looked up in the API server's watch cache (`Cacher`). To keep those lookups synchronous, functions return `Soon<T>`, which
// is a value or a promise of one. `whenAvailable` is the equivalent of `then` for that type.

const CORE_GROUP = "";
const CONFIG_MAPS = `/registry/configmaps/${NODE_BINDINGS.namespace}/`;
const bindingStorageKey = (node: string): string => `${CONFIG_MAPS}${bindingName(node)}`;

/** Rejects a node's certificates after `trimast remove`, even if another machine has taken its name, and closes its open streams. */
export function rejectRemovedNodes(certificates: Authenticator, reader: ObjectReader, cacher: Cacher): Authenticator {
  const revocations = new NodeRevocations(reader, cacher);
  return {
    authenticate: (request) =>
      whenAvailable(certificates.authenticate(request), (outcome) =>
        revocations.rejectIfRevoked(outcome, request.certificate?.keyHash ?? ""),
      ),
  };
}

class NodeRevocations {
  readonly #reader: ObjectReader;
  readonly #cacher: Cacher;
  /** All nodes share one cache subscription, and a change notifies only the listeners of the binding that changed. */
  readonly #listenersByStorageKey = new Map<string, Set<() => void>>();

  constructor(reader: ObjectReader, cacher: Cacher) {
    this.#reader = reader;
    this.#cacher = cacher;
    // If the cache's watch breaks and changes are missed, any binding may have changed.
    cacher.subscribe(CONFIG_MAPS, { change: ({ key }) => this.#notify(key), broken: () => this.#notifyAll() });
  }

  rejectIfRevoked(outcome: Authenticated, keyHash: string): Soon<Authenticated> {
    if (outcome.kind !== "user") return outcome;
    const node = nodeOf(outcome.user);
    if (node === undefined) return outcome;

    // A long-running request, such as a watch, is authenticated only once, so it must be closed if its certificate is revoked later.
    const onRevoked: CloseTrigger = (closeStream) => this.#closeWhenRevoked(node, keyHash, closeStream);
    const accepted = { ...outcome, onRevoked };

    // Another API server may have just added this hash to the binding, so let the cache catch up with the store before rejecting.
    const checkAgain = async (): Promise<Authenticated> => {
      await this.#cacher.current();
      return (await this.#isRevoked(node, keyHash)) ? { kind: "refused", why: `the node ${node} was removed` } : accepted;
    };
    return whenAvailable(this.#isRevoked(node, keyHash), (seemsRevoked) => (seemsRevoked ? checkAgain() : accepted));
  }

  #isRevoked(node: string, keyHash: string): Soon<boolean> {
    // Check the cache first. Otherwise every request from a node without a binding would cause a read from the store.
    if (this.#cacher.get(bindingStorageKey(node)) === undefined) return false;
    return whenAvailable(this.#reader.get(CORE_GROUP, "configmaps", NODE_BINDINGS.namespace, bindingName(node)), (configMap) => {
      const { wasRemoved, keys: allowedKeyHashes } = readBinding(configMap);
      return wasRemoved && !allowedKeyHashes.includes(keyHash);
    });
  }

  /** Returns a function that unsubscribes. */
  #closeWhenRevoked(node: string, keyHash: string, closeStream: () => void): () => void {
    // The stream is also closed if the binding cannot be read. The node's next request is authenticated again.
    const closeIfRevoked = (): void => {
      try {
        const result = whenAvailable(this.#isRevoked(node, keyHash), (isRevoked) => (isRevoked ? closeStream() : undefined));
        if (result instanceof Promise) result.catch(closeStream);
      } catch {
        closeStream();
      }
    };
    const unsubscribe = this.#subscribe(bindingStorageKey(node), closeIfRevoked);
    // The node may have been removed since its request was authenticated.
    queueMicrotask(closeIfRevoked);
    return unsubscribe;
  }

  #subscribe(storageKey: string, listener: () => void): () => void {
    const listeners = this.#listenersByStorageKey.get(storageKey) ?? new Set();
    listeners.add(listener);
    this.#listenersByStorageKey.set(storageKey, listeners);
    return () => {
      const wasSubscribed = listeners.delete(listener);
      if (wasSubscribed && listeners.size === 0) this.#listenersByStorageKey.delete(storageKey);
    };
  }

  #notify(storageKey: string): void {
    for (const listener of [...(this.#listenersByStorageKey.get(storageKey) ?? [])]) listener();
  }

  #notifyAll(): void {
    for (const storageKey of [...this.#listenersByStorageKey.keys()]) this.#notify(storageKey);
  }
}
