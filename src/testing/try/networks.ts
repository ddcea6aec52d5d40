import { readFileSync } from "node:fs";
import { type Dial, dialTcp } from "../../lib/http/index.ts";
import { NetworkNamespace } from "./network.ts";

// With `--isolate`, `trimast try` runs the controller under test and the user's test script (the "steps") in network
// namespaces, so that parallel runs can use the same fixed ports. Tests of leader election start a second replica of the
// controller, which needs its own namespace.

/** Returns the URL of the API server in the environment's kubeconfig. */
export const readServerUrl = ({ KUBECONFIG = "" }: NodeJS.ProcessEnv): URL =>
  new URL(/server: (\S+)/.exec(readFileSync(KUBECONFIG, "utf8"))?.[1] ?? "");

const listClusterPorts = (env: NodeJS.ProcessEnv): readonly number[] =>
  [readServerUrl(env), ...(env["ETCD_ENDPOINTS"] ?? "").split(",")].map((url) => Number(new URL(url).port));

/** Holds a run's network namespaces: one for the controller and the steps, and one for a second replica. Each is created on first use. */
export class NetworkNamespaces {
  readonly #byName = new Map<"first" | "second", NetworkNamespace>();

  /** Returns the command prefix that runs a command in that replica's namespace, with the cluster in `env` reachable. */
  enter(name: "first" | "second", env: NodeJS.ProcessEnv): Promise<readonly string[]> {
    const network = this.#byName.get(name) ?? new NetworkNamespace();
    this.#byName.set(name, network);
    return network.prepareCommandPrefix(listClusterPorts(env));
  }

  /**
   * Connects to a webhook, which the controller may serve on the loopback address inside its namespace. A second replica is preferred,
   * because the first may be paused.
   */
  readonly dial: Dial = (target, signal) => {
    const [first, second] = [this.#byName.get("first"), this.#byName.get("second")];
    if (first === undefined || !["127.0.0.1", "localhost"].includes(target.host)) return dialTcp(target, signal);
    return second?.dial(target.port).catch(() => first.dial(target.port)) ?? first.dial(target.port);
  };
  async close(): Promise<void> {
    await Promise.all([...this.#byName.values()].map((network) => network.close()));
  }
}
