import type { ApiRequest } from "../../control-plane/apiserver/index.ts";

const POD_PATH = /^\/api\/v1\/namespaces\/([^/]+)\/pods\/([^/?]+)/;

/**
 * Remembers the pods that were deleted through the API's socket, because only such a client can be kubectl, for which a StatefulSet's pod
 * must take a second to terminate. All other pods end immediately, so that rollouts and scale-downs fit into the deadlines of tests, and
 * `trimast try` does not mistake their pauses for rest.
 */
export class AwaitedPods {
  readonly #keys = new Set<string>();

  noteRequest({ method, url }: ApiRequest): void {
    const match = method === "DELETE" ? POD_PATH.exec(url) : null;
    if (match !== null) this.#keys.add(`${match[1]}/${match[2]}`);
  }
  /** Returns whether the pod is awaited. It then forgets the key, because the pod's successor has the same one. */
  take(key: string): boolean {
    return this.#keys.delete(key);
  }
}
