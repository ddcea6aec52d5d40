import { constants } from "node:os";
import { TEMPORARY_CLUSTER_VARIABLE } from "../../cluster/settings/index.ts";
import { CommandFailure, type Environment, type LocalCluster, runEtcdctl } from "../../compat/etcdctl/index.ts";
import { ignoresHangup } from "../../lib/host/start/index.ts";
import { type ExitCode, toCliError } from "../errors.ts";
import { LOST_BYTES, LOST_BYTES_FIX } from "../kv/arguments.ts";
import { errorText, type Out } from "../out.ts";
import { PLAIN } from "../style.ts";
import { bytesOfArgument, isNamedEtcdctl, readHiddenLine } from "../terminal/index.ts";
import { directoryOf } from "../which-cluster.ts";

const STOP_SIGNALS = ["SIGINT", "SIGTERM"] as const;
/** These are etcdctl's exit codes for a general error and for bad arguments. */
const [FAILED, BAD_ARGUMENTS] = [1, 128];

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
    findTemporaryCluster,
    findCluster: isLink ? undefined : (choice) => findCluster(choice, args),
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

async function findTemporaryCluster(): Promise<LocalCluster | undefined> {
  if (!process.env[TEMPORARY_CLUSTER_VARIABLE]) return undefined;
  const { readTls } = await import("../../operations/store-tls/index.ts");
  const fileOf = (name: string) => ({ value: process.env[name] || undefined, from: name });
  const tls = readTls({ ca: fileOf("ETCD_CACERT"), cert: fileOf("ETCD_CERT"), key: fileOf("ETCD_KEY") });
  return {
    endpoints: (process.env["ETCD_ENDPOINTS"] ?? "").split(",").filter((url) => url !== ""),
    optionsFor: (endpoints) => ({ endpoints, ignoreProxy: true, ...(tls && { tls }) }),
  };
}

type Choice = Parameters<NonNullable<Environment["findCluster"]>>[0];

async function findCluster({ name, dataDir }: Choice, args: readonly string[]): Promise<LocalCluster | undefined> {
  const { createClientOptionsFactory, hasNoTarget, resolveStoreEndpoints } = await import("../store-target.ts");
  try {
    const directory = name === undefined ? dataDir : directoryOf(name);
    const flags = directory === undefined ? {} : { dataDir: directory };
    if (hasNoTarget(flags)) return undefined;
    return { endpoints: resolveStoreEndpoints(flags), optionsFor: createClientOptionsFactory(flags) };
  } catch (error) {
    throw new CommandFailure(FAILED, errorText(PLAIN, toCliError(error), ["etcdctl", ...args]));
  }
}
