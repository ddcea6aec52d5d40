import { adminAccess, kubeconfigPath, parseDuration } from "../../cluster/index.js";
import { CliError, EXIT, type ExitCode, fixFor } from "../errors.js";
import { inDirectory } from "../hints.js";
import type { Out } from "../out.js";
import { dataDirOf } from "../resolve.js";
import { clusterIn } from "../view.js";

export interface NodeTokenFlags {
  readonly ttl: string;
  readonly command?: boolean;
  readonly dataDir?: string;
}

/** Prints the kubeconfig with which a kubelet joins. Only that goes to standard output, so that it can be written to a file. */
export async function nodeToken(flags: NodeTokenFlags, out: Out): Promise<ExitCode> {
  const ttlMs = parseDuration(flags.ttl);
  if (ttlMs === undefined || ttlMs <= 0)
    throw new CliError("TE0002", `--ttl ${flags.ttl}: it is a duration such as 30m or 24h`, { fix: "trimast node token --ttl 24h" });
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const { spec } = clusterIn(dataDir);
  const server = spec.front ?? adminAccess(dataDir, spec)?.server;
  if (server === undefined) throw new CliError("TE0001", `no API is served in ${dataDir}`, { fix: fixFor("noApi") });
  const { joinCommand, joinKubeconfig } = await import("../../node-process/index.js");
  const kubeconfig = await joinKubeconfig(kubeconfigPath(dataDir), ttlMs).catch((error: Error) => {
    throw new CliError("TE0113", `the API does not answer at ${server}: ${error.message}`, {
      fix: inDirectory("trimast status", dataDir),
    });
  });
  out.print(
    flags.command
      ? `${joinCommand(kubeconfig)} --runtime containers${spec.seccompDefault ? " --seccomp-default" : ""}`
      : kubeconfig.trimEnd(),
  );
  if (/^https:\/\/(127\.|localhost|\[::1\])/.test(server))
    out.complain(inDirectory("other machines do not reach this address: trimast down, then trimast up --listen ADDRESS", dataDir));
  return EXIT.done;
}
