import { VERSION } from "../../cluster/settings/index.ts";
import { LATEST_RELEASE } from "../../kube/meta/release/index.ts";
import { observeWholeCluster, requireClusterFile } from "../../operations/observe/index.ts";
import { raiseClusterVersion, type Versions } from "../../operations/upgrade/index.ts";
import { promptForConfirmation } from "../confirm.ts";
import { parseDurationFlag } from "../duration-flag.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import { createClientOptionsFactory, explicitEndpoints, resolveStoreEndpoints, type StoreFlags } from "../store-target.ts";
import { ok, warn } from "../style.ts";

export interface FinishUpgradeFlags extends StoreFlags {
  readonly output?: string;
  readonly yes?: boolean;
}

const NO_ROLLBACK_NOTICE = "release 0.10.0 and earlier ones can no longer open this cluster's data";

/**
 * Implements `trimast finish-upgrade`, which raises the cluster version once all members run the new release of Trimast. A rollback
 * to a release that does not support the new cluster version is then impossible, so the members save backups first.
 */
export async function finishUpgrade(flags: FinishUpgradeFlags, out: Out): Promise<ExitCode> {
  // Require explicit endpoints or a local cluster. The upgrade cannot be undone, and etcd's default address might belong
  // to another cluster.
  const dataDir = explicitEndpoints(flags) === undefined ? dataDirOf(flags.dataDir, process.env) : undefined;
  if (dataDir !== undefined) requireClusterFile(dataDir);

  const endpoints = resolveStoreEndpoints(flags);
  const timeoutMs = parseDurationFlag(flags.timeout, "--timeout");
  const optionsFor = createClientOptionsFactory(flags);
  const clientOptionsPerMember = endpoints.map((endpoint) => optionsFor([endpoint]));
  const result = await raiseClusterVersion({
    members: clientOptionsPerMember,
    timeoutMs,
    confirm: async ({ kubernetesIsBehind }) => {
      if (kubernetesIsBehind) await warnAboutOldNodes(dataDir, out);
      return flags.yes === true || askForConfirmation();
    },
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

/** An old node keeps working, but refuses the pods that use a volume source of the new release of Kubernetes. */
async function warnAboutOldNodes(dataDir: string | undefined, out: Out): Promise<void> {
  const { observeNodes } = await import("../../operations/observe/api/index.ts");
  const nodes = dataDir === undefined ? undefined : await observeNodes(dataDir, await observeWholeCluster(dataDir));
  const names = nodes?.real.filter(({ release }) => release !== null && release !== VERSION).map(({ name }) => name);
  if (names?.length === 0) return;
  const subject =
    names === undefined ? "it is unknown which nodes run an earlier release" : `an earlier release runs on ${names.join(", ")}`;
  const text = `${subject}: such a node refuses pods with the volume sources of Kubernetes ${LATEST_RELEASE.name}`;
  out.complain(warn(out.errorStyle, `${text}   fix: install this release there, and run trimast restart --rolling`));
}

async function askForConfirmation(): Promise<boolean> {
  if (!process.stdin.isTTY) throw new CliError("TE0205", `after finish-upgrade, ${NO_ROLLBACK_NOTICE}`, { fix: "repeat it with --yes" });
  return promptForConfirmation(`afterwards ${NO_ROLLBACK_NOTICE}. Finish the upgrade?`);
}

function printVersion({ clusterVersion, raised, kubernetes }: Versions, flags: FinishUpgradeFlags, out: Out): ExitCode {
  const text = raised
    ? `the cluster's version is now ${clusterVersion}: ${NO_ROLLBACK_NOTICE}`
    : `the cluster's version is ${clusterVersion} already`;
  const isKept = kubernetes !== LATEST_RELEASE.name;
  const served = `it serves Kubernetes ${kubernetes}${isKept ? `, as was chosen; to change that, start it with --kubernetes ${LATEST_RELEASE.name}` : ""}`;
  if (flags.output === "json") out.print(JSON.stringify({ clusterVersion, raised, ...(kubernetes !== "" && { kubernetes }) }));
  else for (const line of kubernetes === "" ? [text] : [text, served]) out.print(ok(out.style, line));
  return EXIT.done;
}
