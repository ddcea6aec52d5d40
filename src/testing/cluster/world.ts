import type { temporaryPki } from "../../cluster/pki/index.ts";
import type { ApiServerOptions } from "../../control-plane/apiserver/index.ts";
import type { Host } from "../../lib/host/index.ts";
import { createNodeClock, createNodeRandom } from "../../lib/host/node/index.ts";
import type { LoopsOptions } from "../../master/loops/index.ts";

/** The cluster's temporary CA, and the certificates and kubeconfigs that it issues. */
export type Keys = ReturnType<typeof temporaryPki>;

/**
 * A `World` is the environment in which an in-process test cluster runs: its external dependencies, such as its clock
 * and randomness, which are either real or simulated.
 */
export interface World extends Pick<Host, "clock" | "random">, Pick<ApiServerOptions, "ids" | "dial" | "localWebhook"> {
  readonly keys: Keys;
  readonly hasVirtualTime?: boolean;
  /** Overrides the leader-election timings of the built-in controllers and the scheduler. */
  readonly election?: LoopsOptions["election"];
  /** The directory for the files of child processes. It defaults to the system's temporary directory. */
  readonly tempDir?: string;
  /** Called for each request on the API server's socket. */
  readonly onApiRequest?: () => void;
  /**
   * If true, the API server and the test's own etcd client call the store as etcd's root user, so that they keep their
   * access if the program under test enables etcd's authentication. Fault injection then identifies the store's clients
   * by the port to which they connect, and never by their user name.
   */
  readonly bypassesStoreAuth?: boolean;
  /**
   * Keeps simulated time advancing while `work` is pending, and returns its result. Every promise that the test awaits is
   * wrapped in this function. With a real clock, it returns `work` unchanged.
   */
  readonly advanceTimeUntilSettled: <T>(work: Promise<T>) => Promise<T>;
}

export const realWorld = (keys: Keys): World => ({
  clock: createNodeClock(),
  random: createNodeRandom(),
  keys,
  advanceTimeUntilSettled: (work) => work,
});

/**
 * Returns the API server's TLS options. They are getters, so that the certificate is only generated when the first
 * socket is opened.
 */
export const toServerTls = ({ server, ca }: Keys) => ({
  get key() {
    return server.key;
  },
  get cert() {
    return server.cert;
  },
  ca,
});

export { type Duration, toMilliseconds } from "../../lib/base/index.ts";
