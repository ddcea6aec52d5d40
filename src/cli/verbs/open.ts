import { listLiveProcesses } from "../../cluster/directory/index.ts";
import { containerNodes, isPortOfOthers } from "../../cluster/processes/index.ts";
import { answeringAddresses } from "../../node/process/index.ts";
import { requireClusterFile, requireRunningKubeconfigPath } from "../../operations/observe/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { shellQuote } from "../hints.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";

export interface OpenFlags {
  readonly namespace?: string;
  readonly dataDir?: string;
}

/** Prints an address at which the service answers, for each of its ports. */
export async function open(what: string, flags: OpenFlags, out: Out): Promise<ExitCode> {
  const name = /^(?:services?|svc)\/(.+)$/.exec(what)?.[1];
  if (name === undefined) throw new CliError("TE0002", `${what}: write svc/NAME`, { fix: "trimast open svc/NAME [-n NAMESPACE]" });
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const cluster = requireClusterFile(dataDir);
  const namespace = flags.namespace ?? "default";
  // The process of a node leads a group with all that it started.
  const nodes = new Set(containerNodes(dataDir, cluster.spec).map(({ processName }) => processName));
  const groups = listLiveProcesses(cluster).flatMap(({ name, pid }) => (name !== undefined && nodes.has(name) ? [pid] : []));
  const isOthers = (port: number): boolean => groups.length > 0 && isPortOfOthers(port, groups);
  const asked = { namespace, name, isPortOfOthers: isOthers };
  const addresses = await answeringAddresses(requireRunningKubeconfigPath(dataDir), asked).catch((error: Error) => {
    throw new CliError("TE0503", error.message, { fix: `trimast kubectl get services -n ${shellQuote(namespace)}` });
  });
  if (addresses.length === 0) throw new CliError("TE0504", `${namespace}/${name} does not answer here`);
  for (const { name: port, url } of addresses) out.print(addresses.length > 1 && port !== "" ? `${port}  ${url}` : url);
  return EXIT.done;
}
