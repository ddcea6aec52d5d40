import { existsSync, mkdirSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { DEFAULT_DATA_DIR, replaceFile } from "../../cluster/directory/index.js";
import * as CLUSTER_LIMITS from "../../cluster/limits/index.js";
import { kubeconfigPath, makeMachineFolders, storeClient } from "../../cluster/pki/index.js";
import { offLoopback } from "../../cluster/processes/index.js";
import { CliError, EXIT, type ExitCode } from "../errors.js";
import { quoted } from "../hints.js";
import type { Out } from "../out.js";
import { bare } from "../printers.js";
import { chosenDataDir } from "../resolve.js";
import { settingsOfMaster } from "../settings.js";
import { ok, warn } from "../style.js";

export interface CertsFlags {
  readonly config: string;
  readonly out: string;
  readonly dataDir?: string;
}

/** What each machine's master needs to be one of the cluster: a folder a machine, to be copied to its data directory. Made again with the same
 *  folder, it adds what is missing and keeps the authorities. */
export async function certs(flags: CertsFlags, out: Out): Promise<ExitCode> {
  const { spec, origin: from } = await settingsOfMaster(flags);
  const open = offLoopback(spec.masters)[0];
  if (open !== undefined) throw new CliError("TE0102", `${bare(open)} in ${from} is not a loopback address`, { fix: CLUSTER_TLS_FIX });
  mkdirSync(flags.out, { recursive: true, mode: CLUSTER_LIMITS.DIRECTORY_MODE });
  const earlier = readdirSync(flags.out).map((name) => join(flags.out, name));
  const source = makeMachineFolders(spec, {
    out: flags.out,
    from: [...earlier, chosenDataDir(flags.dataDir, process.env) ?? DEFAULT_DATA_DIR],
  });
  out.print(
    source === undefined
      ? warn(out.style, "a new cluster's authorities: keep the folder, certificates of later machines are made with it")
      : ok(out.style, `the authorities are those of ${source}`),
  );
  for (const { name } of spec.masters) out.print(ok(out.style, `${join(flags.out, name)}: copy it to the data directory of ${name}`));
  const later = source === undefined ? [] : spec.masters.filter(({ name }) => !earlier.includes(join(flags.out, name)));
  for (const { name } of later)
    out.print(
      `    if the cluster runs without ${name}: trimast rejoin ${name} --config FILE --data-dir DIR on its machine, before its first start`,
    );
  writeClientFiles(flags.out, join(flags.out, spec.masters[0]?.name ?? ""), out);
  return EXIT.done;
}
export const CLUSTER_TLS_FIX = "use 127.0.0.1 in the configuration, or give it certificates: `spec: { tls: { cluster: true } }`";

/** For clients on other machines. */
function writeClientFiles(to: string, dataDir: string, out: Out): void {
  if (existsSync(kubeconfigPath(dataDir))) {
    replaceFile(join(to, "kubeconfig"), readFileSync(kubeconfigPath(dataDir), "utf8"));
    out.print(ok(out.style, `${join(to, "kubeconfig")}: for kubectl anywhere`));
  }
  const client = storeClient(dataDir);
  if (client === undefined) return;
  const files = { "etcd-ca.crt": client.caPem, "etcd-client.crt": client.certPem, "etcd-client.key": client.keyPem };
  for (const [name, pem] of Object.entries(files)) replaceFile(join(to, name), pem);
  const at = (name: string): string => quoted(join(to, name));
  out.print(ok(out.style, `for etcdctl: --cacert ${at("etcd-ca.crt")} --cert ${at("etcd-client.crt")} --key ${at("etcd-client.key")}`));
}
