import { VERSION } from "../../cluster/settings/index.ts";
import { FlagError, type Flags, helpText, parseFlags } from "../../compat/apiserver-flags/index.ts";
import { KUBERNETES_MAJOR, KUBERNETES_MINOR, KUBERNETES_VERSION } from "../../kube/meta/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";

const RAW_VERSION = `version.Info{Major:"${KUBERNETES_MAJOR}", Minor:"${KUBERNETES_MINOR}", GitVersion:"${KUBERNETES_VERSION}", GitCommit:"trimast-${VERSION}"}`;

/**
 * Implements `trimast kube-apiserver`, an API server that takes kube-apiserver's own flags, so that envtest and scripts
 * can start it unchanged. It runs until it receives SIGTERM or SIGINT.
 */
export async function kubeApiserver(args: readonly string[], out: Out): Promise<ExitCode> {
  try {
    const flags = parseFlags(args);
    if (flags.isOn("help")) out.print(helpText());
    else if (flags.text("version") === "raw") out.print(RAW_VERSION);
    else if (flags.isOn("version")) out.print(`Kubernetes ${KUBERNETES_VERSION}`);
    else await serve(flags);
    return EXIT.done;
  } catch (error) {
    throw toStartError(error);
  }
}

async function serve(flags: Flags): Promise<void> {
  const { serveKubeApiserver } = await import("../../compat/kube-apiserver/index.ts");
  // TRIMAST_CONTROLLERS lists built-in controllers to run as well, which a real kube-apiserver does not have.
  const controllers = (process.env["TRIMAST_CONTROLLERS"] ?? "").split(",").map((name) => name.trim());
  const running = await serveKubeApiserver(
    flags,
    controllers.filter((name) => name !== ""),
  );
  // Before these handlers exist, a signal terminates the process immediately. A second signal exits with 1, as in kube-apiserver.
  let isStopping = false;
  await new Promise<void>((resolve, reject) => {
    const stop = (): void => {
      if (isStopping) process.exit(EXIT.failed);
      isStopping = true;
      resolve();
    };
    for (const signal of ["SIGTERM", "SIGINT"] as const) process.on(signal, stop);
    running.ready.catch(reject);
  });
  await running.stop();
}

/** Converts the known startup failures to CLI errors with advice. Their codes, such as TE0001, are defined in ../error-table.ts. */
function toStartError(error: unknown): unknown {
  if (error instanceof FlagError)
    return new CliError(error.kind === "usage" ? "TE0001" : "TE0002", error.message, {
      fix: "trimast kube-apiserver --help",
      cause: error,
    });
  const { name, message, syscall } = error as NodeJS.ErrnoException;
  if (name === "ReleaseRefused") return new CliError("TE0002", message, { fix: "trimast kube-apiserver --help", cause: error });
  const isEtcdUnreachable = name === "StoreAway";
  if (isEtcdUnreachable)
    return new CliError("TE0501", message, { fix: "start the store, or name another with --etcd-servers", cause: error });
  if (syscall === "listen") return new CliError("TE0002", message, { fix: "choose another --bind-address or --secure-port", cause: error });
  return error;
}
