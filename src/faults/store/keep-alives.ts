import { hexId, type LeaseId } from "../../lib/base/index.ts";
import { type CallContext, EtcdError } from "../../store/etcd/api/index.ts";
import { identifyUser, type StoreFaultDependencies, takeNoLeaderFault } from "./calls.ts";
import { describeStoreCall } from "./subjects.ts";
import { onNoLeader } from "./watch.ts";

interface KeepAliveStream {
  readonly leases: Set<LeaseId>;
  hasFailed: boolean;
}

/** Applies faults to lease keep-alive streams, and notes how each stream ends. A stream and its renewals share one context object. */
export class KeepAliveStreams {
  readonly #deps: StoreFaultDependencies;
  readonly #streams = new WeakMap<CallContext, KeepAliveStream>();

  constructor(deps: StoreFaultDependencies) {
    this.#deps = deps;
  }

  /** If the client requires a leader, a `no-leader` fault rejects or ends the stream. */
  open(context: CallContext, end: (error: Error) => void): { stop(): void } {
    const { api, injector } = this.#deps;
    const attributes = describeStoreCall({ user: identifyUser(this.#deps, context), context, instance: this.#deps.instance }, "renew");
    if (context.requireLeader && takeNoLeaderFault(injector, attributes)) throw new EtcdError("noLeader");

    const stream: KeepAliveStream = { leases: new Set(), hasFailed: false };
    if (injector.onNote !== undefined) this.#streams.set(context, stream);
    const fail = (error: Error): void => {
      stream.hasFailed = true;
      end(error);
    };
    const storeStream = api.openKeepAlive?.(context, fail);
    const stopListening = context.requireLeader ? onNoLeader(this.#deps, attributes, () => fail(new EtcdError("noLeader"))) : undefined;
    return {
      stop: () => {
        stopListening?.();
        storeStream?.stop();
        for (const id of stream.leases)
          injector.onNote?.(attributes, { kind: "keep-alive ended", lease: hexId(id), isByClient: !stream.hasFailed });
      },
    };
  }

  /** Assigns a renewal to its stream, which ends if the renewal fails. */
  async track<T>(context: CallContext, id: LeaseId, renewal: Promise<T>): Promise<T> {
    const stream = this.#streams.get(context);
    stream?.leases.add(id);
    try {
      return await renewal;
    } catch (error) {
      if (stream !== undefined) stream.hasFailed = true;
      throw error;
    }
  }
}
