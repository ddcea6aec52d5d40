import { bindingName, NODE_BINDINGS, readBinding } from "../../../kube/meta/index.js";
import { onceThere, type Soon } from "../../../lib/host/index.js";
import type { Authenticated, Authenticator } from "../chain/index.js";
import type { ObjectReader } from "../resources/index.js";
import type { Cacher } from "../storage/index.js";
import { nodeOf } from "./identity.js";

/** Refuses the certificates of a node after `trimast remove`, also when another machine has taken its name. */
export function withoutRemovedNodes(certificates: Authenticator, reader: ObjectReader, cacher: Cacher): Authenticator {
  const isRevoked = (node: string, keyHash: string): Soon<boolean> => {
    const [{ namespace }, name] = [NODE_BINDINGS, bindingName(node)];
    // On a miss the reader would go to the store, for each request of a node without a binding.
    if (cacher.get(`/registry/configmaps/${namespace}/${name}`) === undefined) return false;
    return onceThere(reader.get("", "configmaps", namespace, name), (object) => {
      const { wasRemoved, keys } = readBinding(object);
      return wasRemoved && !keys.includes(keyHash);
    });
  };
  const check = (outcome: Authenticated, keyHash: string): Soon<Authenticated> => {
    const node = outcome.kind === "user" ? nodeOf(outcome.user) : undefined;
    if (node === undefined) return outcome;
    // Another master may have bound this key a moment ago.
    const checkAgain = async (): Promise<Authenticated> => {
      await cacher.current();
      return (await isRevoked(node, keyHash)) ? { kind: "refused", why: `the node ${node} was removed` } : outcome;
    };
    return onceThere(isRevoked(node, keyHash), (seemsRevoked) => (seemsRevoked ? checkAgain() : outcome));
  };
  return {
    authenticate: (request) =>
      onceThere(certificates.authenticate(request), (outcome) => check(outcome, request.certificate?.keyHash ?? "")),
  };
}
