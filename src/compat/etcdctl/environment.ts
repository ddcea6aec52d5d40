import type { Bytes } from "../../lib/base/index.ts";
import type { RemoteOptions } from "../../store/etcd/rpc/client/index.ts";

export interface LocalCluster {
  readonly endpoints: readonly string[];
  /** Returns the certificates and guards for connections to some of the cluster's endpoints. */
  optionsFor(endpoints: readonly string[]): RemoteOptions;
}

/** Everything that a command takes from its process. */
export interface Environment {
  /** The name of the program, for help and messages. */
  readonly program: string;
  readonly variables: NodeJS.ProcessEnv;
  openInput(): AsyncIterable<Bytes>;
  /** Reads a line without showing it. It is missing if standard input is not a terminal. */
  readonly readHiddenLine?: (() => Promise<string>) | undefined;
  writeOutput(bytes: Bytes): void;
  /** Writes a line to standard error. */
  complain(text: string): void;
  /** From this call on, SIGINT and SIGTERM abort the returned signal instead of ending the process. */
  listenForStop(): AbortSignal;
  /** True if this process ignores SIGHUP, so that the commands which it runs must do so too. */
  readonly ignoresHangup?: boolean;
  /** Returns the cluster of `trimast run` or of a test, inside which it takes the place of etcdctl's default endpoint. */
  readonly findTemporaryCluster?: () => Promise<LocalCluster | undefined>;
  /** Finds the cluster for a command without endpoints. Without one, the command uses etcdctl's default endpoint. */
  readonly findCluster?:
    | ((choice: { readonly name: string | undefined; readonly dataDir: string | undefined }) => Promise<LocalCluster | undefined>)
    | undefined;
}
