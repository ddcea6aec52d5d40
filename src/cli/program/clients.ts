import { type Command, Option } from "commander";
import type { ExitCode } from "../errors.js";
import type { Out } from "../out.js";
import { choosesCluster } from "../which-cluster.js";

type SetExitCode = (code: ExitCode) => void;
const output = (): Option => new Option("-o, --output <format>", "text or json").choices(["text", "json"]);

/**
 * Registers the commands with which users test their own controllers and clients: `run`, `try`, `fault` and `clients`.
 * Their descriptions are in `help.ts`, and their code is loaded on demand. `addClusterFlags` adds the flags that `run`
 * shares with `up`.
 */
export function addTestingCommands(
  program: Command,
  out: Out,
  setExitCode: SetExitCode,
  addClusterFlags: (command: Command) => Command,
): void {
  addClusterFlags(program.command("run <command...>").usage("[options] -- COMMAND [ARGS...]"))
    .option("--chaos [seed]", "kill, pause, cut and slow a minority of the masters meanwhile; exit code 1 if a write is lost")
    .option("--strict", "with --chaos: also exit with 1 if a watch skips events or stays away, or a rule of conduct is broken")
    .option("--recording <file>", "where the recording goes if the command fails (default: trimast-TIME.recording.gz)")
    .option("--no-recording", "make none")
    .passThroughOptions()
    .action(async (command, flags) => setExitCode(await (await import("../try/run.js")).run(command, flags, out)));
  addTryCommand(program, out, setExitCode);
  choosesCluster(program.command("fault [args...]").usage("--user NAME [options] FAULT [RESOURCE or KEY] [DELAY]"))
    .option("--user <name>", "the client, as trimast clients lists it; system:anonymous has no credentials")
    .option("--store", "aim at its calls of the store's gRPC, not of the API; the target is the start of keys")
    .option("--for <duration>", "heal after this time, such as 10s")
    .option("--times <n>", "end after so many hits (default: 1 for kills and for ends of watches and leases)")
    .option("--verb <verb>", "only these requests: create, update, patch, delete, get, list; in the store put, delete, txn")
    .option("--object <namespace/name>", "only requests for this object")
    .option("--skip <n>", "let so many matching writes be stored first")
    .option("--revision <n>", "for stale-list, watch-expire and watch-gone (default: the present one)")
    .option("--pid <pid>", "for kill: the client's process on this machine")
    .action(async (args, flags) => setExitCode(await (await import("../verbs/fault.js")).fault(args, flags, out)));
  choosesCluster(program.command("clients"))
    .addOption(output())
    .action(async (flags) => setExitCode(await (await import("../verbs/clients.js")).clients(flags, out)));
}

/**
 * `trimast try` runs the user's steps once for each plan (a fault scenario). An alarm is a failure that it detects in
 * the program under test.
 */
function addTryCommand(program: Command, out: Out, setExitCode: SetExitCode): void {
  const collect = (value: string, before: readonly string[] = []): readonly string[] => [...before, value];
  program
    .command("try <program...>")
    .usage("[options] -- PROGRAM [ARGS...]")
    .option("--steps <file>", "what happens to the cluster: a shell script, each command of which is a step")
    .option("--setup <file>", "commands that run once before the program starts, such as those that apply its CRDs")
    .option("--before-each <command>", "resets state outside the cluster before each run; $TRIMAST_TRY_DIR is the run's own folder")
    .option("--check <command>", "judges the end of each run; it is an alarm if this keeps failing")
    .option(
      "--for <deployment/name>",
      "give the program the account, environment, volumes and webhooks of a Deployment that --setup installs",
    )
    .option("--as-pod", "with --for: append the container's arguments, and restart the program whenever it exits")
    .option("--as <account>", "run the program as this service account, NAME or NAMESPACE/NAME (default: it may do everything)")
    .option("--plan <file>", "play one plan again, with the steps and settings in its file")
    .option("--invariant <cel>", "must hold at every revision, such as 'pods.size() <= 3'; may be repeated", collect)
    .option("--time-limit <duration>", "stop playing plans after this time, the most promising first; an alarm still gets its verdict")
    .option("--fail-fast", "begin no plan after one has failed")
    .option("--only <faults>", "only plans with these faults, separated by commas")
    .option("--except <faults>", "no plans with these faults")
    .option("--jobs <n>", "plans side by side, or auto, if copies of the program share no port or file (default: 1)")
    .option(
      "--isolate",
      "give each run a network namespace that reaches only its cluster, so that fixed ports do not matter; with --for, volumes and the token have their real paths (Linux)",
    )
    .option("--shard <i/n>", "play one of n parts of the plans, such as 1/4")
    .option("--ignore <resource:path>", "do not compare this field, such as databases:status.attempts; may be repeated", collect)
    .option("--accept <file>", "alarms that do not fail the search: lines from the alarms.txt of an earlier one")
    .option("--restart", "start the program again when it dies, instead of failing the plan")
    .option("--quiet <duration>", "so long without a change counts as rest (default: 1s)")
    .option("--patience <duration>", "how long a wrong state may last before it fails (default: it is late after 20s, and wrong after 90s)")
    .option("--step-limit <duration>", "how long a step may run while nothing changes (default: 1m, or --patience if longer)")
    .option("--nodes <n>", "hollow nodes (default: 3)")
    .option("--endpoints <n>", "URLs in the program's ETCD_ENDPOINTS: 1, or 3 to try its failover (default: 1)")
    .option("--no-controllers", "run no scheduler and no controllers beside the program")
    .option("--out <dir>", "where the files of failed plans go (default: try)")
    .option("--junit <file>", "also write a JUnit report")
    .addOption(output())
    .passThroughOptions()
    .action(async (command, flags) => setExitCode(await (await import("../try/try.js")).tryProgram(command, flags, out)));
}
