// Gives a program the reactions to signals that scripts expect of etcd, etcdctl and kube-apiserver, which are written in Go.
import { isatty } from "node:tty";

/** Go programs ignore these signals. Node.js would die of them, and on SIGUSR1 it would open its debugger to every local user. */
const IGNORED_BY_GO = ["SIGUSR1", "SIGUSR2", "SIGALRM", "SIGVTALRM", "SIGXCPU", "SIGIO", "SIGPWR"] as const;
const IS_UNIX = process.platform !== "win32";

const ignore = (): void => {};
const isIgnored = (signal: NodeJS.Signals): boolean => process.listeners(signal).includes(ignore);

function ignoreSignal(signal: NodeJS.Signals): void {
  if (IS_UNIX && !isIgnored(signal)) process.on(signal, ignore);
}

export function ignoreSignalsAsGoDoes(): void {
  for (const signal of IGNORED_BY_GO) ignoreSignal(signal);
}

/**
 * Node.js forgets that `nohup` has set SIGHUP to be ignored. But `nohup` also leaves no standard stream on the terminal, so that decides.
 * Call this at the start, because a terminal that has hung up no longer counts as one.
 */
export function ignoreHangupWithoutTerminal(): void {
  if (![0, 1, 2].some((fd) => isatty(fd))) ignoreSignal("SIGHUP");
}

export const ignoresHangup = (): boolean => isIgnored("SIGHUP");

/**
 * After a clean stop at SIGINT or SIGTERM, the process dies of that signal, as etcd does. A shell goes on with its script after Ctrl-C if
 * the program merely exits. PID 1 cannot die of its own signal, so it exits with 0, also as etcd does.
 */
export function dieOfStopSignal(): void {
  if (!IS_UNIX || process.pid === 1) return;
  for (const signal of ["SIGINT", "SIGTERM"] as const) {
    const raise = (): void => void process.removeAllListeners(signal).kill(process.pid, signal);
    process.prependOnceListener(signal, () => {
      if (process.listenerCount(signal) === 0) raise();
      else process.once("exit", (code) => code === 0 && raise());
    });
  }
}
