// Writes to each member through its published port, and checks that every member has every acknowledged write.
import assert from "node:assert/strict";
import { request } from "node:http";
import { setTimeout as sleep } from "node:timers/promises";

const WRITE_MS_MAX = 2_000;
const READ_MS_MAX = 20_000;
const base64 = (text: string): string => Buffer.from(text).toString("base64");

interface GatewayResponse {
  readonly header: { readonly revision: string; readonly member_id: string };
  readonly kvs?: readonly { readonly key: string; readonly mod_revision: string }[];
  readonly leader?: string;
  readonly hash?: number;
}

/** Calls the JSON gateway, and rejects unless the call has succeeded. */
export function call(port: number, path: string, body: object, timeoutMs = READ_MS_MAX): Promise<GatewayResponse> {
  return new Promise((resolve, reject) => {
    const options = { host: "127.0.0.1", port, path: `/v3/${path}`, method: "POST", agent: false, signal: AbortSignal.timeout(timeoutMs) };
    const outgoing = request(options, (response) => {
      response
        .toArray()
        .then((parts) => Buffer.concat(parts).toString())
        .then((text) => (response.statusCode === 200 ? resolve(JSON.parse(text)) : reject(new Error(text))))
        .catch(reject);
    });
    outgoing.on("error", reject).end(JSON.stringify(body));
  });
}

/** Resolves with the write's revision, or with undefined if its outcome is unknown. */
export const put = (port: number, key: string, value = "x"): Promise<string | undefined> =>
  call(port, "kv/put", { key: base64(key), value: base64(value) }, WRITE_MS_MAX).then(
    ({ header }) => header.revision,
    () => undefined,
  );

export class VerifiedWrites {
  readonly #ports: readonly number[];
  /** The revision of each acknowledged key. */
  readonly #revisions = new Map<string, string>();
  #serial = 0;

  constructor(ports: readonly number[]) {
    this.#ports = ports;
  }
  get count(): number {
    return this.#revisions.size;
  }

  async write(port: number, prefix: string, value?: string): Promise<boolean> {
    const key = `${prefix}/${this.#serial++}`;
    const revision = await put(port, key, value);
    if (revision !== undefined) this.#revisions.set(key, revision);
    return revision !== undefined;
  }

  /** Writes to every member while `action` runs, and then checks those writes. */
  async during(prefix: string, action: () => Promise<void>): Promise<void> {
    let isOver = false;
    const writers = this.#ports.map(async (port) => {
      while (!isOver) await Promise.all([this.write(port, prefix), sleep(100)]);
    });
    await action().finally(() => {
      isOver = true;
      return Promise.all(writers);
    });
    await this.check(prefix);
  }

  /** Each member must have each acknowledged key below `prefix` at its revision, and all must have the same history. */
  async check(prefix: string): Promise<void> {
    const expected = [...this.#revisions].filter(([key]) => key.startsWith(`${prefix}/`));
    assert.notEqual(expected.length, 0, `no write below ${prefix} was acknowledged`);
    const range = { key: base64(`${prefix}/`), range_end: base64(`${prefix}0`), keys_only: true };
    const hashes = new Set<number | undefined>();
    let revision: string | undefined;
    for (const port of this.#ports) {
      const { header, kvs = [] } = await call(port, "kv/range", range);
      const stored = new Map(kvs.map((kv) => [Buffer.from(kv.key, "base64").toString(), kv.mod_revision]));
      const lost = expected.filter(([key, acknowledged]) => stored.get(key) !== acknowledged);
      assert.deepEqual(lost, [], `the member at port ${port} has lost acknowledged writes`);
      revision ??= header.revision;
      hashes.add((await call(port, "maintenance/hashkv", { revision })).hash);
    }
    assert.equal(hashes.size, 1, `the members' hashes differ at revision ${revision}`);
  }
}
