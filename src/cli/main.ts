import { replaceNodeLookup } from "../lib/host/lookup/index.ts";
import {
  dieOfStopSignal,
  handlePendingSignals,
  ignoreHangupWithoutTerminal,
  ignoreSignalsAsGoDoes,
  keepPipeModes,
} from "../lib/host/start/index.ts";
import { runCommandLine } from "./dispatch.ts";
import { processOut } from "./out.ts";
import { watchOutput } from "./output-failure.ts";
import { hideSecrets, isNamedEtcd, isNamedEtcdctl, recoverArgumentBytes, showAsEtcd } from "./terminal/index.ts";

/** These commands run masters in their own process. */
const SERVER_COMMANDS: ReadonlySet<string | undefined> = new Set(["etcd", "master", "serve", "driver"]);
/** These commands take the place of programs that are written in Go. */
const REPLACING_COMMANDS: ReadonlySet<string | undefined> = new Set(["etcd", "etcdctl", "kube-apiserver"]);

/** Verbs load when they are used: a start must not wait for what it does not need. */
const OWN_SERVER_COMMANDS: ReadonlySet<string | undefined> = new Set(["serve", "master", "node"]);

async function main(): Promise<void> {
  const isEtcd = isNamedEtcd();
  if (isNamedEtcdctl()) process.argv.splice(2, 0, "etcdctl");
  if (process.argv[2] === "etcdctl" || process.argv[2] === "kv") recoverArgumentBytes();
  const command = isEtcd ? "etcd" : process.argv[2];
  if (REPLACING_COMMANDS.has(command) || command === "up") ignoreHangupWithoutTerminal();
  if (REPLACING_COMMANDS.has(command)) ignoreSignalsAsGoDoes();
  if (SERVER_COMMANDS.has(command)) {
    const { restartWithEngineSettings } = await import("../cluster/processes/index.ts");
    await handlePendingSignals();
    restartWithEngineSettings();
  }
  if (command === "etcd") dieOfStopSignal();
  // A master must keep its heartbeats while its journal hangs. The originals wait for their logs, and so do their replacements.
  keepPipeModes({ mayWait: !OWN_SERVER_COMMANDS.has(command) });
  replaceNodeLookup();
  if (isEtcd) {
    showAsEtcd();
    process.argv.splice(2, 0, "etcd");
  } else hideSecrets();
  if (command === "run" || command === "try") (await import("../testing/keeper/child/index.ts")).preloadKeeper();
  const out = processOut();
  let hasEnded = false;
  const concludeOutput = watchOutput(process.argv[2], () => hasEnded);
  try {
    process.exitCode = await runCommandLine(process.argv.slice(2), out);
  } catch (error) {
    process.exitCode = (await import("./error-text.ts")).reportError(error, process.argv.slice(2), out);
  }
  hasEnded = true;
  // Sockets that idle and terminal input would hold the process back; what was printed leaves first.
  process.stdout.write("", (error) => {
    concludeOutput(process.stdout.errored ?? error);
    process.stderr.write("", () => process.exit());
  });
}
void main();
