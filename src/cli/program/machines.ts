import { type Command, Option } from "commander";
import { MACHINE_DIRECTORY } from "../../cluster/directory/index.js";
import type { ExitCode } from "../errors.js";
import type { Out } from "../out.js";
import { addClusterSelectionFlags } from "../which-cluster.js";

type SetExitCode = (code: ExitCode) => void;

const DEFAULT_ROUTE_ADDRESS_TEXT = "its address on the default route";

const addDataDirFlag = (command: Command): Command =>
  command.option("--data-dir <dir>", `this machine's data directory (default: ${MACHINE_DIRECTORY}, or TRIMAST_DATA_DIR)`);

/** `defaultAddressText` describes the default of --address in the help text. */
const addMachineSetupFlags = (command: Command, defaultAddressText: string): Command =>
  addDataDirFlag(command)
    .option("--name <name>", "name of the master and the node (default: the machine's)")
    .option("--address <ip>", `address at which the others reach this machine (default: ${defaultAddressText})`)
    .option("--images <files...>", "archives of images that pods may use")
    .option("--no-node", "run no pods here")
    .option("--no-service", "write no systemd unit; print what to run instead");

/**
 * Registers the commands that create and manage a multi-machine cluster. Their descriptions are in `help.ts`, and their
 * code is loaded on demand.
 */
export function addMachineCommands(program: Command, out: Out, setExitCode: SetExitCode): void {
  addMachineSetupFlags(program.command("init"), DEFAULT_ROUTE_ADDRESS_TEXT)
    .option("--front <ip>", "a virtual IP for clients: a free address in the masters' subnet, held by one healthy master")
    .option("--tls-san <names...>", "more host names and IP addresses of the API")
    .option("--config <file>", "a cluster configuration without masters; machines that join get a copy")
    .action(async (flags) => setExitCode(await (await import("../machines/init.js")).init(flags, out)));
  addMachineSetupFlags(program.command("join <address> [token]"), "the one from which it reaches the master")
    .option("--token-file <file>", "read the token from a file; - is standard input")
    .option("--worker", "join as a node alone, without a master")
    .action(async (address, token, flags) =>
      setExitCode(await (await import("../machines/join.js")).join({ ...flags, master: address, token }, out)),
    );
  addDataDirFlag(program.command("serve")).action(async (flags) => setExitCode(await (await import("../machines/serve.js")).serve(flags)));
  addTokenCommands(program.command("token"), out, setExitCode);
  addClusterSelectionFlags(program.command("remove <machine>"))
    .option("--force", "remove it even if its pods or volumes cannot be moved")
    .action(async (name, flags) => setExitCode(await (await import("../machines/remove.js")).remove(name, flags, out)));
  addMachineSetupFlags(program.command("recover"), DEFAULT_ROUTE_ADDRESS_TEXT)
    .option("--from <backup>", "recover from this backup instead of this master's data")
    .option("--front <ip>", "a different virtual IP, such as for a new site")
    .option("--no-front", "recover without a virtual IP")
    .option("--bump-revision <n>", "add this to the highest revision that this machine has seen (default: 1000000000)")
    .option("-y, --yes", "do not ask")
    .action(async (flags) => setExitCode(await (await import("../machines/recover.js")).recover(flags, out)));
  addDataDirFlag(program.command("uninstall"))
    .option("--keep-data", "remove only the service and the pods")
    .option("-y, --yes", "do not ask")
    .action(async (flags) => setExitCode(await (await import("../machines/uninstall.js")).uninstall(flags, out)));
}

function addTokenCommands(token: Command, out: Out, setExitCode: SetExitCode): void {
  const loadTokenCommands = () => import("../machines/token.js");
  const output = (): Option => new Option("-o, --output <format>", "text or json").choices(["text", "json"]);
  addClusterSelectionFlags(token.command("create"))
    .option("--worker", "for any number of workers, instead of one master")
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
