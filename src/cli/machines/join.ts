import { readMachineFile } from "../../cluster/directory/index.ts";
import { type JoinToken, parseJoinToken } from "../../master/machine/index.ts";
import {
  type JoinEvent,
  type JoinOptions,
  joinMachine,
  parseServer,
  type ReconnectResult,
  reconnectMachine,
} from "../../operations/join/index.ts";
import { SYSTEMD_UNIT_NAME } from "../../operations/service/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { readSecretFlag } from "../secrets.ts";
import { ok, warn } from "../style.ts";
import { type MachineSetupFlags, readMachineSetupFlags, resolveMachineDir } from "./flags.ts";
import { printSetupEvent, printVoters } from "./print.ts";

export interface JoinFlags extends MachineSetupFlags {
  readonly master: string;
  readonly token?: string;
  readonly tokenFile?: string;
  readonly worker?: boolean;
}

/**
 * Implements `trimast join`, which adds this machine to a cluster. Without a token, it updates the cluster's address on
 * a machine that has already joined.
 */
export async function join(flags: JoinFlags, out: Out): Promise<ExitCode> {
  const hasToken = flags.token !== undefined || flags.tokenFile !== undefined;
  const existingMachine = hasToken ? undefined : readMachineFile(resolveMachineDir(flags));
  // The machine file records this machine's setup, whose phase is "ready" once it is complete.
  const isReconnecting = existingMachine?.phase.kind === "ready";
  if (isReconnecting) {
    const options = readOptions(flags);
    const result = await reconnectMachine(options, existingMachine);
    printReconnected(result, { name: existingMachine.name, server: options.server }, out);
  } else {
    const options = { token: readToken(flags), ...readOptions(flags) };
    await joinMachine(options, (event) => printEvent(event, options.dataDir, out));
  }
  return EXIT.done;
}

const readOptions = (flags: JoinFlags): Omit<JoinOptions, "token"> => ({
  server: parseServer(flags.master),
  role: flags.worker ? "worker" : "master",
  ...readMachineSetupFlags(flags),
});

function readToken(flags: JoinFlags): JoinToken {
  if (flags.token !== undefined && flags.tokenFile !== undefined)
    throw new CliError("TE0002", "the token is given twice", { fix: "pass the token either on the command line or with --token-file" });

  const text = readSecretFlag("--token", flags.token, flags.tokenFile)?.trim();
  const token = parseJoinToken(text ?? "");
  const fix = "run trimast token create on a master, which prints the complete join command";
  if (token === undefined) throw new CliError("TE0002", `the token is ${text === undefined ? "missing" : "incomplete"}`, { fix });

  if (flags.worker && !flags.node)
    throw new CliError("TE0002", "--worker cannot be combined with --no-node, because a worker runs only a node");
  // Only a token for masters has a `proof` part, an HMAC which shows that the token was created on a master.
  const isWorkerToken = token.proof === undefined;
  if (!flags.worker && isWorkerToken)
    throw new CliError("TE0002", "this token is for workers", { fix: `add --worker; for a master: ${fix}` });
  return token;
}

/** Describes the role in the store's Raft cluster that a new master has joined as. */
const JOINED_AS = {
  existingMember: "is a member",
  learner: "has joined as a learner",
  replacement: "has replaced the unresponsive master of the same name, as a learner",
};

function printEvent(event: JoinEvent, dataDir: string, out: Out): void {
  const print = (line: string): void => out.print(ok(out.style, line));
  switch (event.kind) {
    case "joinedEarlier":
      return print(`${event.name} has already joined with this token`);
    case "workerJoined":
      return print(`${event.machine.name} at ${event.machine.address} has joined as a worker`);
    case "masterJoined":
      print(`${event.machine.name} at ${event.machine.address} ${JOINED_AS[event.joinedAs]}   data ${dataDir}`);
      if (event.oldDataDir !== undefined) print(`its earlier data is kept in ${event.oldDataDir}`);
      return;
    // The masters have promoted or demoted themselves to keep the number of Raft voters odd.
    case "votersSettled":
      return printVoters(event.view, out);
    default:
      return printSetupEvent(event, dataDir, out);
  }
}

function printReconnected(result: ReconnectResult, { name, server }: { readonly name: string; readonly server: string }, out: Out): void {
  const print = (line: string): void => out.print(ok(out.style, line));
  switch (result.kind) {
    case "ownAddress":
      return print(`${name} is the master at ${result.host}: run this command on the other machines`);
    case "master":
      return print(`${name} is connected to ${result.peer} at ${result.host}, and learns the other masters' addresses from it`);
    case "worker":
      print(`${name} now uses ${server}, and learns the other masters' addresses from it`);
      if (!result.isServiceRunning) out.print(warn(out.style, `its service is not running   fix: systemctl start ${SYSTEMD_UNIT_NAME}`));
  }
}
