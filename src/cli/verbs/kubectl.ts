import { readClusterFile } from "../../cluster/directory/index.ts";
import { apiAddress } from "../../cluster/pki/index.ts";
import { parseHostAndPort } from "../../lib/base/index.ts";
import { buildNoProxyVariables } from "../../lib/host/proxy/index.ts";
import { existingKubeconfig, requireRunningKubeconfigPath } from "../../operations/observe/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { dataDirOf } from "../resolve.ts";
import { runKubectl } from "../terminal/index.ts";

/** These commands of kubectl change nothing at a server, and work while the cluster is stopped. */
const NEED_NO_SERVER: ReadonlySet<string> = new Set(["config", "version", "completion", "kustomize", "plugin", "help", "--help", "-h", ""]);

function apiHostsOf(dataDir: string): readonly string[] {
  try {
    const spec = readClusterFile(dataDir)?.spec;
    const urls = spec?.masters.flatMap((master) => [apiAddress(spec, master), apiAddress({}, master)]) ?? [];
    return urls.flatMap((url) => (url === undefined ? [] : [parseHostAndPort(url).host]));
  } catch {
    // The commands that need no server also work with an unreadable cluster.json. The others have reported it by now.
    return [];
  }
}

/** The kubectl on the path with this cluster's kubeconfig; everything else goes through as it is. */
export async function kubectl(args: readonly string[], flags: { readonly dataDir?: string }): Promise<ExitCode> {
  const dataDir = dataDirOf(flags.dataDir, process.env);
  const kubeconfig = existingKubeconfig(dataDir);
  if (!NEED_NO_SERVER.has(args[0] ?? "")) requireRunningKubeconfigPath(dataDir);
  const env = { ...buildNoProxyVariables(apiHostsOf(dataDir), process.env), KUBECONFIG: kubeconfig };
  const code = await runKubectl(args, env).catch((error: Error) => {
    throw new CliError("TE0003", "there is no kubectl on the path", {
      cause: error,
      fix: "https://kubernetes.io/docs/tasks/tools, or any client with KUBECONFIG set to the file kubeconfig in the data directory",
    });
  });
  return (code ?? EXIT.failed) as ExitCode;
}
