import type { Clock, Disposers } from "../../../lib/host/index.ts";
import { pause } from "../../../lib/host/index.ts";
import { type EtcdApi, isUnavailable, rangeRequest } from "../../../store/etcd/api/index.ts";
import { RemoteEtcd, type RemoteOptions } from "../../../store/etcd/rpc/client/index.ts";

const AGAIN_MS = 250;
/** As long as a store may take that is started together with its API. */
const STORE_WAIT_MS_MAX = 60_000;
const PROBE = { key: Buffer.from("health"), keysOnly: true } as const;

/** No store took a call in time. */
export class StoreAway extends Error {
  override readonly name = "StoreAway";
}

export interface StoreWait {
  readonly etcd: Pick<EtcdApi, "range">;
  readonly clock: Clock;
  /** For the messages. */
  readonly endpoints: readonly string[];
  readonly msMax: number;
  /** Called once, when the store does not answer at the first try. */
  readonly waits?: ((why: string) => void) | undefined;
}
/** Resolves when the store answers; a refusal is an answer, too. Rejects with the last reason why there was none. */
export async function untilStoreAnswers({ etcd, clock, endpoints, msMax, waits }: StoreWait): Promise<void> {
  const over = new AbortController();
  const timer = clock.after(msMax, () => over.abort());
  let why: string | undefined;
  while (!over.signal.aborted) {
    try {
      await etcd.range({ signal: over.signal }, rangeRequest(PROBE));
      break;
    } catch (error) {
      if (over.signal.aborted) break;
      if (!isUnavailable(error)) break;
      if (why === undefined) waits?.(reasonOf(error));
      why = reasonOf(error);
      await pause(clock, AGAIN_MS, over.signal);
    }
  }
  timer.cancel();
  if (over.signal.aborted) throw new StoreAway(`no store at ${endpoints.join(", ")} within ${msMax / 1_000} s: ${why ?? "no answer"}`);
}

/** Connects to a remote store, which may be started later than its API. */
export async function connectStore(store: RemoteOptions, wait: Pick<StoreWait, "clock" | "waits">, disposers: Disposers): Promise<EtcdApi> {
  const etcd = new RemoteEtcd(store);
  disposers.defer(() => etcd.close());
  await untilStoreAnswers({ ...wait, etcd, endpoints: store.endpoints, msMax: STORE_WAIT_MS_MAX });
  return etcd;
}

/** What the system said, without the words that grpc-js puts around it. */
function reasonOf(error: Error): string {
  const said = error.message.split("Last error: ").at(-1) ?? "";
  return (said.split(" Resolution note:")[0] ?? "").replace("Error: ", "").replace(/\.$/, "");
}
