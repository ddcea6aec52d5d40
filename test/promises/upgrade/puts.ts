import { RemoteEtcd } from "../../../src/store/etcd/rpc/client/index.ts";
import { wait } from "../../chaos/clients.ts";
import { insist } from "../../chaos/loops/workload.ts";
import { prefixEnd, putOf, rangeOf, text } from "../../chaos/requests.ts";

const PUT_MS_MAX = 5_000;

/** Puts each key once, at a master that answers. */
export class Puts {
  readonly prefix = "in-use/";
  readonly acknowledged: string[] = [];
  /** Reasons of puts without an answer, or with another one than success. */
  readonly failed: string[] = [];
  /** Longest time between two that succeeded. */
  pauseMs = 0;
  readonly #apis: readonly RemoteEtcd[];
  constructor(endpoints: readonly string[]) {
    this.#apis = endpoints.map((endpoint) => new RemoteEtcd({ endpoints: [endpoint] }));
  }

  async run(signal: AbortSignal, everyMs: number): Promise<void> {
    let last = performance.now();
    for (let [i, at] = [0, 0]; !signal.aborted; i++) {
      const key = `${this.prefix}${i}`;
      try {
        await this.#apis[at]?.put({ deadlineMonotonicMs: performance.now() + PUT_MS_MAX }, putOf(key, key));
        this.acknowledged.push(key);
        this.pauseMs = Math.max(this.pauseMs, performance.now() - last);
        last = performance.now();
      } catch (error) {
        this.failed.push((error as Error).message);
        at = (at + 1) % this.#apis.length;
      }
      await wait(everyMs);
    }
  }

  /** Every key that is there, oldest first. */
  stored(): Promise<readonly string[]> {
    return insist("read all keys", async () => {
      const request = rangeOf(this.prefix, { rangeEnd: prefixEnd(this.prefix) });
      const { kvs = [] } = (await this.#apis[0]?.range({}, request)) ?? {};
      return [...kvs].sort((a, b) => a.modRevision - b.modRevision).map((kv) => text(kv.key));
    });
  }
  close(): void {
    for (const api of this.#apis) api.close();
  }
}
