import type { ExitCode } from "./exit-codes.ts";
import type { Out } from "./out.ts";

/** Runs one command line and returns its exit code. Commands that replace other programs parse their own flags, and do not load commander. */
export async function runCommandLine(args: readonly string[], out: Out): Promise<ExitCode> {
  if (args[0] === "etcd") return (await import("./verbs/etcd.ts")).etcd(args.slice(1), out);
  if (args[0] === "etcdctl") return (await import("./verbs/etcdctl.ts")).etcdctl(args.slice(1), out);
  if (args[0] === "kube-apiserver") return (await import("./verbs/kube-apiserver.ts")).kubeApiserver(args.slice(1), out);
  if (args[0] === "help") return runCommandLine([...args.slice(1), "--help"], out);
  return (await import("./program/program.ts")).runProgram(args, out);
}
