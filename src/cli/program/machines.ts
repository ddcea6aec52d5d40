import { type Command, Option } from "commander";
import { MACHINE_DIRECTORY } from "../../cluster/directory/index.ts";
import type { ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { addClusterSelectionFlags } from "../which-cluster.ts";

// Defines the commands and flags for a cluster that spans several machines. A master is a process that runs the control plane and a
// member of the etcd-compatible store. By default its machine is also a node, so it runs pods. A worker machine is only a node.

type SetExitCode = (code: ExitCode) => void;

const DEFAULT_ROUTE_ADDRESS_TEXT = "the address of the network interface that has the default route";

const addDataDirFlag = (command: Command): Command =>
  command.option("--data-dir <dir>", `this machine's data directory (default: ${MACHINE_DIRECTORY}, or TRIMAST_DATA_DIR)`);

/** `defaultAddressText` describes the default of --address in the help text. */
const addMachineSetupFlags = (command: Command, defaultAddressText: string): Command =>
  addDataDirFlag(command)
    .option("--name <name>", "name of this machine's master and node (default: the host name)")
    .option("--address <ip>", `address at which other machines reach this machine (default: ${defaultAddressText})`)
    .option("--images <files...>", "image archives or OCI layouts to make available to pods")
    .option("--no-node", "do not run pods on this machine")
    .option("--no-service", "do not install a systemd unit; print the command to run instead");

/**
 * Registers the commands that create and manage a multi-machine cluster. Their descriptions are in `help.ts`, and their
 * code is loaded on demand.
 */
export function addMachineCommands(program: Command, out: Out, setExitCode: SetExitCode): void {
  addMachineSetupFlags(program.command("init"), DEFAULT_ROUTE_ADDRESS_TEXT)
    .option("--front <ip>", "a virtual IP for clients: a free address in the masters' subnet, held by one healthy master")
    .option("--tls-san <names...>", "additional host names and IP addresses for the API server's certificate")
    .option("--config <file>", "a cluster configuration file that lists no masters; machines that join get a copy")
    .action(async (flags) => setExitCode(await (await import("../machines/init.ts")).init(flags, out)));
  addMachineSetupFlags(program.command("join <address> [token]"), "the local address that is used to connect to the master")
    .option("--token-file <file>", "read the token from a file, or from standard input if the file is -")
    .option("--worker", "join as a worker, which runs pods but no control plane")
    .action(async (address, token, flags) =>
      setExitCode(await (await import("../machines/join.ts")).join({ ...flags, master: address, token }, out)),
    );
  addDataDirFlag(program.command("serve")).action(async (flags) => setExitCode(await (await import("../machines/serve.ts")).serve(flags)));
  addTokenCommands(program.command("token"), out, setExitCode);
  addClusterSelectionFlags(program.command("remove <machine>"))
    .option("--force", "remove the machine even if its pods or volumes cannot be moved")
    .action(async (name, flags) => setExitCode(await (await import("../machines/remove.ts")).remove(name, flags, out)));
  addMachineSetupFlags(program.command("recover"), DEFAULT_ROUTE_ADDRESS_TEXT)
    .option("--from <backup>", "recover from this backup instead of this master's data")
    .option("--front <ip>", "use a different virtual IP, for example when recovering in another network")
    .option("--no-front", "recover without a virtual IP")
    .option(
      "--bump-revision <n>",
      "add this to the highest revision that this machine has seen (default: 1000000000, plus an amount that grows with the clock)",
    )
    .option("-y, --yes", "do not ask for confirmation")
    .action(async (flags) => setExitCode(await (await import("../machines/recover.ts")).recover(flags, out)));
  addDataDirFlag(program.command("uninstall"))
    .option("--keep-data", "remove the service and the pods, but keep the data directory")
    .option("-y, --yes", "do not ask for confirmation")
    .action(async (flags) => setExitCode(await (await import("../machines/uninstall.ts")).uninstall(flags, out)));
}

function addTokenCommands(token: Command, out: Out, setExitCode: SetExitCode): void {
  const loadTokenCommands = () => import("../machines/token.ts");
  const output = (): Option => new Option("-o, --output <format>", "text or json").choices(["text", "json"]);
  addClusterSelectionFlags(token.command("create"))
    .option("--worker", "create a token that any number of workers can use (default: a token for one master)")
    .option("--ttl <duration>", "how long the token is valid (default: 1h; for workers 24h)")
    .addOption(output())
    .action(async (flags) => setExitCode(await (await loadTokenCommands()).tokenCreate(flags, out)));
  addClusterSelectionFlags(token.command("ls"))
    .addOption(output())
    .action(async (flags) => setExitCode(await (await loadTokenCommands()).tokenList(flags, out)));
  addClusterSelectionFlags(token.command("rm <ids...>")).action(async (ids, flags) =>
    setExitCode(await (await loadTokenCommands()).tokenRemove(ids, flags, out)),
  );
}
