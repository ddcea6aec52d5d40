import { constants } from "node:os";
import { type Environment, runEtcdctl } from "../../compat/etcdctl/index.ts";
import { ignoresHangup } from "../../lib/host/start/index.ts";
import type { ExitCode } from "../exit-codes.ts";
import type { Out } from "../out.ts";
import { bytesOfArgument, isNamedEtcdctl, LOST_BYTES, LOST_BYTES_FIX, readHiddenLine } from "../terminal/index.ts";

const STOP_SIGNALS = ["SIGINT", "SIGTERM"] as const;
/** This is etcdctl's exit code for bad arguments. */
const BAD_ARGUMENTS = 128;

/** A command that names its endpoints does not load the code for Trimast's clusters. */
const loadClusters = () => import("./etcdctl-clusters.ts");

/** Runs etcdctl's command line. Under the name `etcdctl` it knows no cluster of Trimast but a temporary one. */
export async function etcdctl(args: readonly string[], out: Out): Promise<ExitCode> {
  const words = args.map(bytesOfArgument).filter((word) => word !== undefined);
  if (words.length < args.length) {
    out.complain(`Error: ${LOST_BYTES}; ${LOST_BYTES_FIX}`);
    return BAD_ARGUMENTS as ExitCode;
  }
  const isLink = isNamedEtcdctl();
  const environment: Environment = {
    program: isLink ? "etcdctl" : "trimast etcdctl",
    variables: process.env,
    openInput: () => process.stdin,
    get readHiddenLine() {
      return process.stdin.isTTY ? readHiddenLine : undefined;
    },
    writeOutput: (bytes) => out.printData(bytes),
    complain: (text) => out.complain(text),
    listenForStop: handleStopSignals(),
    ignoresHangup: ignoresHangup(),
    findTemporaryCluster: async () => (await loadClusters()).findTemporaryCluster(),
    findCluster: isLink ? undefined : async (choice) => (await loadClusters()).findCluster(choice, args),
  };
  return (await runEtcdctl(words, environment)) as ExitCode;
}

function handleStopSignals(): Environment["listenForStop"] {
  const exit = (signal: NodeJS.Signals): never => process.exit(128 + constants.signals[signal]);
  // The first process of a container gets only the signals that it handles.
  if (process.pid === 1) for (const signal of STOP_SIGNALS) process.on(signal, exit);
  return () => {
    const stop = new AbortController();
    for (const signal of STOP_SIGNALS) process.on(signal, () => stop.abort()).off(signal, exit);
    return stop.signal;
  };
}
