import { serveRuntime } from "../../operations/node-runtime/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { assertContainersSupported } from "../platform.ts";
import { listenForStop } from "../signals.ts";
import { ok } from "../style.ts";

export interface NodeRuntimeFlags {
  readonly listen: string;
  readonly rootDir: string;
  readonly images?: readonly string[];
  readonly podCidr: string;
  readonly mirror?: readonly string[];
}
const SOCKET = "unix://";

/** Serves our runtime alone, for another kubelet and for `crictl`. */
export async function nodeRuntime(flags: NodeRuntimeFlags, out: Out): Promise<ExitCode> {
  if (!flags.listen.startsWith(`${SOCKET}/`))
    throw new CliError("TE0002", `--listen ${flags.listen}: the address of a socket, unix:///PATH`, { fix: "trimast node runtime --help" });
  const mirrors = flags.mirror ?? [];
  const wrong = mirrors.find((url) => !URL.canParse(url) || !/^https?:$/.test(new URL(url).protocol));
  if (wrong !== undefined) throw new CliError("TE0002", `--mirror ${wrong}: the URL of a registry`, { fix: "trimast node runtime --help" });
  if (process.getuid?.() !== 0)
    throw new CliError("TE0104", "only root can run the runtime alone", { fix: "trimast up --runtime containers, which needs no root" });
  const path = flags.listen.slice(SOCKET.length);
  assertContainersSupported();
  const runtime = await serveRuntime({
    socket: path,
    rootDir: flags.rootDir,
    podCidr: flags.podCidr,
    archives: flags.images ?? [],
    mirrors,
  });
  const stopRequested = listenForStop();
  out.print(ok(out.style, `the runtime listens   ctrl-c ends it, its containers go on`));
  out.print(`    next: crictl --runtime-endpoint ${flags.listen} info`);
  await stopRequested;
  await runtime.close();
  return EXIT.done;
}
