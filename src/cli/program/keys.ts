import { type Command, Option } from "commander";
import type { ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { addClusterSelectionFlags } from "../which-cluster.ts";

type SetExitCode = (code: ExitCode) => void;

/**
 * Registers `trimast kubeconfig`, which issues credentials, and `trimast rotate`, which replaces the token-signing key
 * or the CAs. Their descriptions are in `help.ts`.
 */
export function addKeyCommands(program: Command, out: Out, setExitCode: SetExitCode): void {
  addClusterSelectionFlags(program.command("kubeconfig"))
    .option("--for <user>", "the user's name, as RBAC and the audit log show it")
    .option("--ttl <duration>", "how long it is valid, such as 8h or 90d", "30d")
    .option("--role <name>", "the ClusterRole that it gets, such as view, edit, admin or cluster-admin (required)")
    .option("--namespace <name>", "grant the role in this namespace only")
    .option("--server <url>", "the API's address in the kubeconfig (default: the cluster's)")
    .action(async (flags) => setExitCode(await (await import("../verbs/kubeconfig.ts")).kubeconfig(flags, out)));
  const rotate = program.command("rotate");
  const collect = (value: string, before: readonly string[] = []): readonly string[] => [...before, value];
  // A rotation has three phases: "trust" accepts the new key or CAs too, "sign" starts to sign with them, and "drop"
  // rejects the old ones. Only real nodes need a grace period, because simulated nodes run no containers.
  for (const kind of ["tokens", "authority"] as const)
    addClusterSelectionFlags(rotate.command(kind))
      .addOption(new Option("--until <phase>", "pause after this phase; repeat the command to continue").choices(["trust", "sign"]))
      .option("--grace <duration>", "time for pods to read new tokens or CAs (default: 90s if there are real nodes)")
      .option("--timeout <duration>", "how long a phase waits for a master or node", "10m")
      .option("--skip-node <name>", "do not wait for this node; may be repeated", collect)
      .option("--user <name[:password]>", "user of the store, if authentication is on (or TRIMAST_USER)")
      .option("--password-file <file>", "read the password from a file; - is standard input")
      .action(async (flags) => setExitCode(await (await import("../verbs/rotate.ts")).rotate(kind, flags, out)));
}
