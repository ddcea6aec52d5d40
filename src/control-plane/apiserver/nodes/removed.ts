import { bindingName, NODE_BINDINGS, readBinding } from "../../../kube/meta/index.js";
import { type Soon, whenAvailable } from "../../../lib/host/index.js";
import type { Authenticated, Authenticator, CloseTrigger } from "../chain/index.js";
import type { ObjectReader } from "../resources/index.js";
import type { Cacher } from "../storage/index.js";
import { nodeOf } from "./identity.js";

// Revokes the client certificates of removed nodes. Each node name has a ConfigMap, called its binding, which lists the hashes of
// the public keys that may use the name, and records whether a node of that name was removed. To keep cached lookups
// synchronous, functions return `Soon<T>`, which is a value or a promise of one.

const CORE_GROUP = "";
const CONFIG_MAPS = `/registry/configmaps/${NODE_BINDINGS.namespace}/`;
const bindingStorageKey = (node: string): string => `${CONFIG_MAPS}${bindingName(node)}`;

/**
 * Returns a function that subscribes to one node's binding. All nodes share one cache subscription, so a change only
 * notifies that node's listeners.
 */
function subscribeToBindings(cacher: Cacher): (node: string, onChange: () => void) => () => void {
  const byKey = new Map<string, Set<() => void>>();
  const notify = (key: string): void => {
    for (const onChange of [...(byKey.get(key) ?? [])]) onChange();
  };
  // If the cache has to reload from the store, it misses changes. Any binding may have changed then, so all listeners are notified.
  const onCacheReload = (): void => [...byKey.keys()].forEach(notify);
  cacher.subscribe(CONFIG_MAPS, { change: ({ key }) => notify(key), broken: onCacheReload });
  return (node, onChange) => {
    const key = bindingStorageKey(node);
    const listeners = byKey.get(key) ?? new Set();
    byKey.set(key, listeners.add(onChange));
    return () => {
      const wasSubscribed = listeners.delete(onChange);
      if (wasSubscribed && listeners.size === 0) byKey.delete(key);
    };
  };
}

/** Rejects a node's certificates after `trimast remove`, even if another machine has taken its name, and closes its open streams. */
export function rejectRemovedNodes(certificates: Authenticator, reader: ObjectReader, cacher: Cacher): Authenticator {
  const isRevoked = (node: string, keyHash: string): Soon<boolean> => {
    const [{ namespace }, name] = [NODE_BINDINGS, bindingName(node)];
    // Check the cache first. Otherwise every request from a node without a binding would cause a read from the store.
    if (cacher.get(bindingStorageKey(node)) === undefined) return false;
    return whenAvailable(reader.get(CORE_GROUP, "configmaps", namespace, name), (object) => {
      const { wasRemoved, keys } = readBinding(object);
      return wasRemoved && !keys.includes(keyHash);
    });
  };
  const subscribe = subscribeToBindings(cacher);
  // A long-running request, such as a watch, is authenticated only once, so it must be closed when its key is revoked. The server
  // passes `closeStream` to the returned trigger, and gets back a function that unsubscribes.
  const onRevoked =
    (node: string, keyHash: string): CloseTrigger =>
    (closeStream) => {
      // Also close the stream if the binding cannot be read. The node's next request is authenticated again.
      const closeIfRevoked = (): void => {
        try {
          const result = whenAvailable(isRevoked(node, keyHash), (revoked) => (revoked ? closeStream() : undefined));
          if (result instanceof Promise) result.catch(closeStream);
        } catch {
          closeStream();
        }
      };
      const unsubscribe = subscribe(node, closeIfRevoked);
      // The node may have been removed since its request was authenticated.
      queueMicrotask(closeIfRevoked);
      return unsubscribe;
    };
  const rejectIfRevoked = (authenticated: Authenticated, keyHash: string): Soon<Authenticated> => {
    const node = authenticated.kind === "user" ? nodeOf(authenticated.user) : undefined;
    if (authenticated.kind !== "user" || node === undefined) return authenticated;
    const outcome = { ...authenticated, onRevoked: onRevoked(node, keyHash) };
    // Another API server may have just bound this key, so let the cache catch up with the store before rejecting the key.
    const checkAgain = async (): Promise<Authenticated> => {
      await cacher.current();
      return (await isRevoked(node, keyHash)) ? { kind: "refused", why: `the node ${node} was removed` } : outcome;
    };
    return whenAvailable(isRevoked(node, keyHash), (seemsRevoked) => (seemsRevoked ? checkAgain() : outcome));
  };
  return {
    authenticate: (request) =>
      whenAvailable(certificates.authenticate(request), (outcome) => rejectIfRevoked(outcome, request.certificate?.keyHash ?? "")),
  };
}
