import { type Command, Option } from "commander";
import { LATEST_RELEASE, SERVED_RELEASES } from "../../kube/meta/release/index.ts";
import type { ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { addClusterSelectionFlags } from "../which-cluster.ts";

type SetExitCode = (code: ExitCode) => void;
const collect = (value: string, previous: readonly string[] = []): readonly string[] => [...previous, value];
const outputFormatOption = (): Option => new Option("-o, --output <format>", "text or json").choices(["text", "json"]);
export const kubernetesOption = (): Option =>
  new Option("--kubernetes <minor>", `the release of Kubernetes to serve (default for a new cluster: ${LATEST_RELEASE.name})`).choices(
    SERVED_RELEASES.map(({ name }) => name),
  );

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
    .option("--keep-ports", "use the configured ports instead of free ones")
    .option("--listen <address>", "address of this machine on which the API listens; 0.0.0.0 for all (default: 127.0.0.1)")
    .option("--open-store <address>", "open the store's client ports on this address, or 0.0.0.0; whoever reaches them has every right")
    .option(
      "--chaos [seed]",
      "kill, pause, partition and slow a minority of the masters during the run; exit code 1 for a failure, 3 without a verdict",
    )
    .option(
      "--faults <list>",
      "with --chaos: short (default), long (they outlast a client's timers), all, none, or names separated by commas, such as kill@leader,cut@worker",
    )
    .option("--setup <command>", "with --chaos: this shell command runs once before everything else, and is not judged")
    .option(
      "--service <name=command>",
      "with --chaos: a service to run and judge; repeat a name for replicas; COMMAND is then their test or load",
      collect,
    )
    .option("--jobs <n>", "with --until-covered: play the long faults side by side on n clusters, each with its own services (default: 1)")
    .option("--strict", "with --chaos: exit with 1 if a failure is proven, such as a skipped event or an outage (the default)")
    .option("--no-strict", "with --chaos: report such failures, but do not fail the run for them")
    .option("--fail-on <kinds>", "with --chaos: exit with 1 if one of these kinds of finding occurs, such as two-holders,no-deadline")
    .option("--allow <kinds>", "with --chaos: these kinds of finding do not fail the run")
    .option(
      "--max-wait <duration>",
      "with --chaos: exit with 1 if a call waits, or calls keep failing, for longer than this while a quorum serves",
    )
    .option("--report <file>", "with --chaos: write the report with its timeline as one HTML page")
    .option("--junit <file>", "with --chaos: write a JUnit XML report with a case for each fault")
    .option("--require-verdict", "with --chaos: exit with 3 if nothing was judged, or not all that the flags name (the default)")
    .option("--no-require-verdict", "with --chaos: report what was not judged, but do not fail the run for it")
    .option("--ready <command>", "with --chaos: no fault begins until this shell command passes")
    .option("--check <command>", "with --chaos: must pass before the first fault and after each; $TRIMAST_FAULT names the fault")
    .option("--always <command>", "with --chaos: runs once a second, also during faults; its exit code 1 fails the run")
    .option("--patience <duration>", "how long --ready and --check may keep failing (default: 90s)")
    .option("--replicas <n>", "with --chaos: run the command n times, each with $TRIMAST_REPLICA and an identity of its own")
    .option("--until-covered", "with --chaos: restart the command if it exits, and stop it when each fault was tried")
    .option("--test-suite", "with --chaos: the command is a test suite; its exit code is its check, and its watches are not judged")
    .addOption(outputFormatOption())
    .option("--recording <file>", "where to save the recording of the run if the command fails (default: trimast-TIME.recording.gz)")
    .option("--no-recording", "do not write a recording")
    .passThroughOptions()
    .action(async (command, flags) => setExitCode(await (await import("../try/run.ts")).run(command, flags, out)));
  addTryCommand(program, out, setExitCode);
  addClusterSelectionFlags(program.command("fault [args...]").usage("--user NAME [options] FAULT [RESOURCE or KEY] [DELAY]"))
    .option("--user <name>", "the client's user name, as listed by trimast clients; use system:anonymous for clients without credentials")
    .option("--store", "affect the client's etcd gRPC calls instead of its API requests; give a KEY prefix instead of a RESOURCE")
    .option("--for <duration>", "remove the fault after this time, such as 10s")
    .option("--times <n>", "stop after affecting this many requests (default: 1 for faults that kill a process or end a watch or lease)")
    .option("--verb <verb>", "only these requests: create, update, patch, delete, get, list; with --store: put, delete, txn")
    .option("--object <namespace/name>", "only requests for this object")
    .option("--skip <n>", "let this many matching writes succeed first")
    .option("--revision <n>", "the revision for the faults stale-list, watch-expire and watch-gone (default: the current one)")
    .option("--pid <pid>", "for the kill fault: the ID of the client's process on this machine")
    .addOption(outputFormatOption())
    .action(async (args, flags) => setExitCode(await (await import("../verbs/fault.ts")).fault(args, flags, out)));
  addClusterSelectionFlags(program.command("clients"))
    .addOption(outputFormatOption())
    .action(async (flags) => setExitCode(await (await import("../verbs/clients.ts")).clients(flags, out)));
}

/** `trimast try` runs the user's test steps once for each fault scenario (a plan), and reports the failures that it detects. */
function addTryCommand(program: Command, out: Out, setExitCode: SetExitCode): void {
  program
    .command("try <program...>")
    .usage("[options] -- PROGRAM [ARGS...]")
    .option("--steps <file>", "the test: a shell script in which each command is one step")
    .option("--setup <file>", "commands that run once before the program starts, such as those that apply its CRDs")
    .option("--before-each <command>", "resets state outside the cluster before each run; $TRIMAST_TRY_DIR is the run's own folder")
    .option("--check <command>", "verifies the result of each run; the run fails if this command keeps failing")
    .option("--from <file>", "start with the data of this backup, before --setup")
    .option(
      "--for <deployment/name>",
      "give the program the account, environment, volumes and webhooks of a Deployment that --setup installs",
    )
    .option("--as-pod", "with --for: append the container's arguments, and restart the program whenever it exits")
    .option("--as <account>", "run the program as this service account, NAME or NAMESPACE/NAME (default: full permissions)")
    .option("--plan <file>", "rerun one plan (a fault scenario), with the steps and settings that are saved in its file")
    .option("--invariant <cel>", "must hold at every revision, such as 'pods.size() <= 3'; may be repeated", collect)
    .option(
      "--time-limit <duration>",
      "stop after this time; the plans most likely to find a bug run first, and a failed plan is still rerun to confirm the failure",
    )
    .option("--fail-fast", "start no more plans after the first failure")
    .option("--only <faults>", "only plans with these faults, separated by commas")
    .option("--except <faults>", "skip plans with these faults")
    .option("--jobs <n>", "number of parallel plans, or auto; instances of the program must share no port or file (default: 1)")
    .option(
      "--isolate",
      "give each run a network namespace that reaches only its cluster, so that fixed ports do not matter; with --for, volumes and the service account token have the same paths as in the pod (Linux)",
    )
    .option("--shard <i/n>", "run one of n shards of the plans, such as 1/4")
    .option("--ignore <resource:path>", "do not compare this field, such as databases:status.attempts; may be repeated", collect)
    .option("--accept <file>", "known failures to accept: lines from alarms.txt, the list of failures that an earlier run wrote")
    .option("--restart", "start the program again when it dies, instead of failing the plan")
    .option("--quiet <duration>", "the program counts as idle after this long without a change (default: 1s)")
    .option(
      "--patience <duration>",
      "how long an incorrect state may last before the plan fails; by default, the plan is reported as late after 20s and fails after 90s",
    )
    .option("--step-limit <duration>", "how long a step may run while nothing changes (default: 1m, or --patience if longer)")
    .option("--nodes <n>", "number of hollow nodes, which simulate pods without running containers (default: 3)")
    .addOption(kubernetesOption())
    .option("--endpoints <n>", "URLs in the program's ETCD_ENDPOINTS: 1, or 3 to test its failover (default: 1)")
    .option("--no-controllers", "do not run the built-in scheduler and controllers")
    .option("--out <dir>", "where the files of failed plans go (default: try)")
    .option("--junit <file>", "also write a JUnit report")
    .addOption(outputFormatOption())
    .passThroughOptions()
    .action(async (command, flags) => setExitCode(await (await import("../try/try.ts")).runTryCommand(command, flags, out)));
}
