import { readClusterFile } from "../../cluster/directory/index.ts";
import { readFlagOrEnv } from "../../cluster/settings/index.ts";
import { type RejoinEvent, rejoinMaster } from "../../operations/rejoin/index.ts";
import { parseDurationFlag } from "../duration-flag.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { addNpxIfNeeded, shellQuote } from "../hints.ts";
import { KV_TIMEOUT_MS } from "../limits.ts";
import type { Out } from "../out.ts";
import { resolveNonServiceDataDir } from "../resolve.ts";
import { resolveMasterSettings } from "../settings.ts";
import { printStartEvents } from "../start-events.ts";
import { explicitEndpoints, readStoreCredentials, type StoreFlags } from "../store-target.ts";
import { ok } from "../style.ts";

export interface RejoinFlags extends StoreFlags {
  readonly config?: string;
}

/**
 * Implements `trimast rejoin`, which replaces a stopped master's store member with a new, empty one, like `etcdctl
 * member remove` followed by `member add`. The old data is moved aside.
 */
export async function rejoin(name: string, flags: RejoinFlags, out: Out): Promise<ExitCode> {
  const dataDir = resolveNonServiceDataDir(flags.dataDir, process.env);
  const hasConfigFile = readFlagOrEnv(flags.config, "config", process.env) !== undefined;
  const { isStarted } = await rejoinMaster({
    dataDir,
    name,
    // This is the cluster spec from the --config file. Resolve it as the master will at startup, so that a file that would drop
    // a security setting is rejected before the member is replaced.
    configuredSpec: hasConfigFile ? (await resolveMasterSettings(flags, readClusterFile(dataDir))).spec : undefined,
    endpoints: explicitEndpoints(flags),
    tls: flags,
    user: readStoreCredentials(flags),
    timeoutMs: parseDurationFlag(flags.timeout, "--timeout") ?? KV_TIMEOUT_MS,
    report: (event) => printEvent(event, { name, dataDir }, out),
  });
  if (isStarted) return EXIT.done;
  const config = flags.config === undefined ? "" : ` --config ${shellQuote(flags.config)}`;
  out.print(
    `    next: start its service, or ${addNpxIfNeeded("trimast master")} --name ${name} --data-dir ${shellQuote(dataDir)}${config}`,
  );
  return EXIT.done;
}

function printEvent(event: RejoinEvent, { name, dataDir }: { readonly name: string; readonly dataDir: string }, out: Out): void {
  const print = (line: string): void => out.print(ok(out.style, line));
  switch (event.kind) {
    case "otherMasterStarted":
      return print(`${event.name} started`);
    case "rejoined":
      if (event.removedId !== undefined) print(`removed member ${event.removedId}`);
      if (event.setAside !== undefined) print(`the earlier data of ${name} is kept in ${event.setAside}`);
      return print(`${name} is member ${event.id} of cluster ${event.clusterId}`);
    default:
      return printStartEvents(dataDir, out)(event);
  }
}
