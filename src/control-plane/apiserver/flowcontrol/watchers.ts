import type { RequestInfo } from "../chain/index.ts";

/** Selected by a node: each such watch hears of few pods, so it is left out. */
const ONE_NODE = /(?:^|,)spec\.nodeName==?[^,]/;

const keyOf = ({ group, resource }: RequestInfo, namespace: string, name: string): string => `${group}/${resource}/${namespace}/${name}`;

/** How many watches are open, by what they watch. */
export class Watchers {
  readonly #counts = new Map<string, number>();

  /** Returns the function to call when the watch ends. */
  opened(info: RequestInfo): () => void {
    if (info.resource === "pods" && ONE_NODE.test(info.query.get("fieldSelector") ?? "")) return () => {};
    const key = keyOf(info, info.namespace, info.name);
    this.#counts.set(key, (this.#counts.get(key) ?? 0) + 1);
    return () => {
      const left = (this.#counts.get(key) ?? 1) - 1;
      if (left === 0) this.#counts.delete(key);
      else this.#counts.set(key, left);
    };
  }
  /** Those that a write may concern. */
  of(info: RequestInfo): number {
    if (this.#counts.size === 0) return 0;
    const count = (namespace: string, name: string): number => this.#counts.get(keyOf(info, namespace, name)) ?? 0;
    const all = count("", "");
    const inNamespace = info.namespace === "" ? 0 : count(info.namespace, "");
    return all + inNamespace + (info.name === "" ? 0 : count(info.namespace, info.name));
  }
}
