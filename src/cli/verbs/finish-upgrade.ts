import { requireClusterFile } from "../../operations/observe/index.js";
import { raiseClusterVersion, type Versions } from "../../operations/upgrade/index.js";
import { promptForConfirmation } from "../confirm.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import type { Out } from "../out.js";
import { dataDirOf } from "../resolve.js";
import { createClientOptionsFactory, explicitEndpoints, resolveStoreEndpoints, type StoreFlags } from "../store-target.js";
import { ok, warn } from "../style.js";
import { parseDurationFlag } from "./faults.js";

export interface FinishUpgradeFlags extends StoreFlags {
  readonly output?: string;
  readonly yes?: boolean;
}

const NO_ROLLBACK_NOTICE = "release 0.3.0 and earlier ones can no longer open this cluster's data";

/**
 * Implements `trimast finish-upgrade`, which raises the cluster version once all members run the new release of Trimast. A rollback
 * to a release that does not support the new cluster version is then impossible, so the members save backups first.
 */
export async function finishUpgrade(flags: FinishUpgradeFlags, out: Out): Promise<ExitCode> {
  // Require explicit endpoints or a local cluster. The upgrade cannot be undone, and etcd's default address might belong
  // to another cluster.
  if (explicitEndpoints(flags) === undefined) requireClusterFile(dataDirOf(flags.dataDir, process.env));

  const endpoints = resolveStoreEndpoints(flags);
  const timeoutMs = parseDurationFlag(flags.timeout, "--timeout");
  const optionsFor = createClientOptionsFactory(flags);
  const clientOptionsPerMember = endpoints.map((endpoint) => optionsFor([endpoint]));
  const result = await raiseClusterVersion({
    members: clientOptionsPerMember,
    timeoutMs,
    confirm: async () => flags.yes === true || askForConfirmation(),
    // Every event other than a warning reports a backup that a member has saved.
    report: (event) => {
      if (event.kind === "warning") out.complain(warn(out.errorStyle, event.text));
      else if (flags.output !== "json") out.print(ok(out.style, `${event.name} saved ${event.path}`));
    },
  });
  if (result !== "declined") return printVersion(result, flags, out);
  out.complain(warn(out.errorStyle, "nothing was changed"));
  return EXIT.failed;
}

async function askForConfirmation(): Promise<boolean> {
  if (!process.stdin.isTTY) throw new CliError("TE0205", `after finish-upgrade, ${NO_ROLLBACK_NOTICE}`, { fix: "repeat it with --yes" });
  return promptForConfirmation(`afterwards ${NO_ROLLBACK_NOTICE}. Finish the upgrade?`);
}

function printVersion({ clusterVersion, raised }: Versions, flags: FinishUpgradeFlags, out: Out): ExitCode {
  const text = raised
    ? `the cluster's version is now ${clusterVersion}: ${NO_ROLLBACK_NOTICE}`
    : `the cluster's version is ${clusterVersion} already`;
  out.print(flags.output === "json" ? JSON.stringify({ clusterVersion, raised }) : ok(out.style, text));
  return EXIT.done;
}
