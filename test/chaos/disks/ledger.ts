import type { CallContext } from "../../../src/store/etcd/api/index.ts";
import { RemoteEtcd } from "../../../src/store/etcd/rpc/client/index.ts";
import { violation } from "../../kit/violation.ts";
import { wait } from "../clients.ts";
import { prefixEnd, putOf, rangeOf, text } from "../requests.ts";
import { BrokenPromise, type Subject, waitFor } from "./subject.ts";

const WRITERS = 2;
const WRITER_PAUSE_MS = 60;
const CALL_MS_MAX = 2_000;
/** A burst is large enough to force a checkpoint, and has more entries than a leader retains for an absent follower. */
const BALLAST = { keys: 24, bytes: 128 * 1024, putsPerBurst: 36, putsAtOnce: 6 };

export const soon = (): CallContext => ({ deadlineMonotonicMs: performance.now() + CALL_MS_MAX });

/** Uses a new connection, which has no backoff from the time when the member was down. Returns undefined if the call fails. */
export async function ask<T>(endpoint: string, call: (api: RemoteEtcd) => Promise<T>): Promise<T | undefined> {
  const api = new RemoteEtcd({ endpoints: [endpoint] });
  try {
    return await call(api);
  } catch {
    return undefined;
  } finally {
    api.close();
  }
}

/** Runs writers and records their acknowledged writes. Unlike the other campaigns' history, it allows compaction to bound the store. */
export class Ledger {
  acknowledged = 0;
  readonly #members: readonly Subject[];
  /** The revision of each key's last acknowledged write. Small keys are written once, ballast again and again. */
  readonly #revisions = new Map<string, number>();
  readonly #writers: Promise<void>[];
  #ballastPuts = 0;
  #isStopped = false;

  constructor(members: readonly Subject[]) {
    this.#members = members;
    this.#writers = Array.from({ length: WRITERS }, (_, writer) => this.#write(writer));
  }

  async #write(writer: number): Promise<void> {
    const apis = this.#members.map(({ endpoint }) => new RemoteEtcd({ endpoints: [endpoint] }));
    for (let count = 0; !this.#isStopped; count++) {
      const at = (writer + count) % apis.length;
      // The outcome of a write that fails is unknown, and nothing is expected of it.
      if (this.#members[at]?.isRunning) await this.#put(apis[at] as RemoteEtcd, `small/${writer}/${count}`, `${count}`).catch(() => {});
      await wait(WRITER_PAUSE_MS);
    }
    for (const api of apis) api.close();
  }

  async #put(api: RemoteEtcd, key: string, value: string | Buffer): Promise<number> {
    const { revision } = (await api.put(soon(), putOf(key, value))).header;
    this.#revisions.set(key, Math.max(revision, this.#revisions.get(key) ?? 0));
    this.acknowledged++;
    return revision;
  }

  /** Makes every running member write a checkpoint and cut its log. The history before the burst is compacted. */
  async burst(): Promise<void> {
    const goal = this.#ballastPuts + BALLAST.putsPerBurst;
    let attempt = 0;
    await waitFor("a majority takes writes", async () => {
      const running = this.#members.filter((member) => member.isRunning);
      await ask(running[attempt++ % running.length]?.endpoint ?? "", async (api) => {
        const revision = await this.#put(api, "ballast/mark", "");
        await api.compact(soon(), { kind: "compact", revision, physical: false });
        for (; this.#ballastPuts < goal; this.#ballastPuts += BALLAST.putsAtOnce) {
          const numbers = Array.from({ length: BALLAST.putsAtOnce }, (_, n) => this.#ballastPuts + n);
          await Promise.all(numbers.map((n) => this.#put(api, `ballast/${n % BALLAST.keys}`, Buffer.alloc(BALLAST.bytes, `${n} `))));
        }
      });
      return this.#ballastPuts >= goal;
    });
  }

  /** Checks that `witness` has every acknowledged write, and that all members have the same hash. */
  async check(witness: Subject): Promise<void> {
    await waitFor("all members report their keys and hashes", async () => {
      const expected = new Map(this.#revisions);
      const everything = rangeOf("\0", { rangeEnd: prefixEnd(""), keysOnly: true });
      const answer = await ask(witness.endpoint, (api) => api.range(soon(), everything));
      if (answer === undefined) return false;
      const stored = new Map(answer.kvs.map((kv) => [text(kv.key), kv.modRevision]));
      for (const [key, revision] of expected) {
        const at = stored.get(key) ?? 0;
        if (key.startsWith("small/") ? at === revision : at >= revision) continue;
        throw witness.violation(`lost a write: ${key} was acknowledged at revision ${revision}, and is at ${at || "none"}`);
      }
      return this.#compareHashes(answer.header.revision);
    });
  }

  /** Returns false if they cannot be compared yet. */
  async #compareHashes(revision: number): Promise<boolean> {
    const answers = await Promise.all(this.#members.map(({ endpoint }) => ask(endpoint, (api) => api.hashKv(soon(), revision))));
    if (answers.includes(undefined) || new Set(answers.map((answer) => answer?.compactRevision)).size > 1) return false;
    const hashes = answers.map((answer) => answer?.hash);
    if (new Set(hashes).size > 1)
      throw new BrokenPromise(violation(`the members' hashes at revision ${revision} differ: ${hashes.join(", ")}`));
    return true;
  }

  async stop(): Promise<void> {
    this.#isStopped = true;
    await Promise.all(this.#writers);
  }
}
