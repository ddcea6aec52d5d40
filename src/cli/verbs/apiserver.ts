import { resolve } from "node:path";
import { detectClusterKind, ownedPath, readClusterFile } from "../../cluster/directory/index.ts";
import { kubeconfigPath } from "../../cluster/pki/index.ts";
import { type ClusterSpec, formatPeerAddresses, readClusterConfig } from "../../cluster/settings/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import { apiCertificateSource, validateApiDirectory } from "../../operations/start/index.ts";
import { readTls } from "../../operations/store-tls/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import type { Out } from "../out.ts";
import { kubeconfigExportCommand } from "../platform.ts";
import { resolveNonServiceDataDir } from "../resolve.ts";
import { listenForStop } from "../signals.ts";
import { ok } from "../style.ts";
import { printWarnings } from "../warnings.ts";

export interface ApiserverFlags {
  readonly etcdEndpoints: string;
  readonly etcdCafile?: string;
  readonly etcdCertfile?: string;
  readonly etcdKeyfile?: string;
  readonly listen: string;
  readonly kubernetes?: string;
  readonly dataDir?: string;
}

/** Reads the settings with which the directory's masters would start, because the defaults would store Secrets in plain text. */
async function readSpec(dataDir: string, out: Out): Promise<ClusterSpec | undefined> {
  const file = readClusterFile(dataDir);
  if (file === undefined || file.provenance !== undefined || detectClusterKind(dataDir) !== "master") return file?.spec;
  // Earlier releases recorded only the first start of `master`.
  const config = await readClusterConfig(file.origin).catch(() => undefined);
  if (config !== undefined && formatPeerAddresses(config) === formatPeerAddresses(file.spec)) return config;
  printWarnings([`${file.origin} cannot be read, and the directory's settings may be older   fix: restart one of its masters first`], out);
  return file.spec;
}

/** An apiserver by itself in front of a store elsewhere: a quorum of ours, or a real etcd. Runs until a signal ends it. */
export async function apiserver(flags: ApiserverFlags, out: Out): Promise<ExitCode> {
  const dataDir = resolve(resolveNonServiceDataDir(flags.dataDir, process.env));
  if (!/^[^:/]{1,253}:\d{1,5}$/.test(flags.listen))
    throw new CliError("TE0002", `--listen ${flags.listen}: it is host:port`, { fix: "--listen 127.0.0.1:6443" });
  const server = `https://${flags.listen}`;
  validateApiDirectory(dataDir);
  const spec = await readSpec(dataDir, out);
  const settings = { ...spec, ...omitUndefined({ serving: spec?.masters[0]?.serving, kubernetes: flags.kubernetes }) };
  // Each server has its own audit log, because several may share the directory.
  const auditLog = ownedPath(dataDir, `audit-${flags.listen.replace(":", "-")}.log`);
  const certificates = apiCertificateSource(dataDir, spec, server);
  const { serveRemote, StoreAway } = await import("../../master/process/api/index.ts");
  const running = await serveRemote({
    endpoints: flags.etcdEndpoints.split(","),
    tls: readTls({
      ca: { value: flags.etcdCafile, from: "--etcd-cafile" },
      cert: { value: flags.etcdCertfile, from: "--etcd-certfile" },
      key: { value: flags.etcdKeyfile, from: "--etcd-keyfile" },
    }),
    url: server,
    cluster: { settings, clusterDir: dataDir, auditLog },
    pki: certificates(),
    renewed: certificates,
    waits: (why) => out.print(`  waiting for the store at ${flags.etcdEndpoints}: ${why}`),
  }).catch((error: unknown) => {
    const { syscall, message } = error as NodeJS.ErrnoException;
    if (syscall === "listen") throw new CliError("TE0107", message, { fix: "choose another address with --listen", cause: error });
    if (!(error instanceof StoreAway)) throw error;
    throw new CliError("TE0501", error.message, { fix: "start the store, or name another with --etcd-endpoints", cause: error });
  });
  await running.ready;
  const stopRequested = listenForStop();
  out.print(ok(out.style, `the API of ${flags.etcdEndpoints} answers at ${server}`));
  out.print(`    ${kubeconfigExportCommand(kubeconfigPath(dataDir))}`);
  await stopRequested;
  await running.stop();
  return EXIT.done;
}
