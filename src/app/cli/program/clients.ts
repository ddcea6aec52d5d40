import { type Command, Option } from "commander";
import type { ExitCode } from "../errors.js";
import type { Out } from "../out.js";
import { choosesCluster } from "../which-cluster.js";

type Done = (code: ExitCode) => void;
const output = (): Option => new Option("-o, --output <format>", "text or json").choices(["text", "json"]);

/** The commands with which people test their own programs. `describesCluster` adds the flags that `run` shares with `up`. */
export function addClients(program: Command, out: Out, done: Done, describesCluster: (command: Command) => Command): void {
  describesCluster(program.command("run <command...>").usage("[options] -- COMMAND [ARGS...]"))
    .option("--recording <file>", "where the recording goes if the command fails (default: trimast-TIME.recording.gz)")
    .option("--no-recording", "make none")
    .passThroughOptions()
    .action(async (command, flags) => done(await (await import("../try/run.js")).run(command, flags, out)));
  addTry(program, out, done);
  choosesCluster(program.command("fault [args...]").usage("--user NAME [options] FAULT [RESOURCE or KEY] [DELAY]"))
    .option("--user <name>", "the client, as trimast clients lists it; system:anonymous has no credentials")
    .option("--store", "aim at its calls of the store's gRPC, not of the API; the target is the start of keys")
    .option("--for <duration>", "heal after this time, such as 10s")
    .option("--times <n>", "end after so many hits on each master (default: 1 for kills and for ends of watches and leases)")
    .option("--verb <verb>", "only these writes: create, update, patch, delete; in the store put, delete, txn")
    .option("--object <namespace/name>", "only writes of this object")
    .option("--skip <n>", "let so many matching writes be stored first")
    .option("--revision <n>", "for stale-list, watch-expire and watch-gone (default: the present one)")
    .option("--pid <pid>", "for kill: the client's process on this machine")
    .action(async (args, flags) => done(await (await import("../verbs/fault.js")).fault(args, flags, out)));
  choosesCluster(program.command("clients"))
    .addOption(output())
    .action(async (flags) => done(await (await import("../verbs/clients.js")).clients(flags, out)));
}

function addTry(program: Command, out: Out, done: Done): void {
  const more = (value: string, before: readonly string[] = []): readonly string[] => [...before, value];
  program
    .command("try <program...>")
    .usage("[options] -- PROGRAM [ARGS...]")
    .option("--steps <file>", "what happens to the cluster: a shell command on each line, such as kubectl or etcdctl")
    .option("--setup <file>", "commands that run once before the program starts, such as those that apply its CRDs")
    .option("--plan <file>", "play one plan again, with the steps and settings in its file")
    .option("--invariant <cel>", "must hold at every revision, such as 'pods.size() <= 3'; may be repeated", more)
    .option("--time-limit <duration>", "begin no plan after this time; the most promising come first")
    .option("--fail-fast", "begin no plan after one has failed")
    .option("--only <faults>", "only plans with these faults, separated by commas")
    .option("--except <faults>", "no plans with these faults")
    .option("--jobs <n>", "plans side by side, if copies of the program share no port or file (default: 1)")
    .option("--restart", "start the program again when it dies, instead of failing the plan")
    .option("--quiet <duration>", "so long without a change counts as rest (default: 1s)")
    .option("--patience <duration>", "how long a wrong state may last before it is an alarm (default: 20s)")
    .option("--step-limit <duration>", "how long a step may run while nothing changes (default: 1m, or --patience if longer)")
    .option("--nodes <n>", "hollow nodes (default: 3)")
    .option("--no-controllers", "run no scheduler and no controllers beside the program")
    .option("--out <dir>", "where the files of failed plans go (default: try)")
    .option("--junit <file>", "also write a JUnit report")
    .addOption(output())
    .passThroughOptions()
    .action(async (command, flags) => done(await (await import("../try/try.js")).tryProgram(command, flags, out)));
}
