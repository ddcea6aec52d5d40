import { join } from "node:path";
import { DEFAULT_DATA_DIR } from "../../cluster/directory/index.ts";
import { findExposedUrls } from "../../cluster/processes/index.ts";
import { stripHttpScheme } from "../../cluster/settings/index.ts";
import { issueCertificates } from "../../operations/certificates/index.ts";
import { CliError, EXIT, type ExitCode } from "../errors.ts";
import { addNpxIfNeeded, shellQuote } from "../hints.ts";
import type { Out } from "../out.ts";
import { chosenDataDir } from "../resolve.ts";
import { resolveMasterSettings } from "../settings.ts";
import { ok, warn } from "../style.ts";

export interface CertsFlags {
  readonly config: string;
  readonly out: string;
  readonly dataDir?: string;
}

export async function certs(flags: CertsFlags, out: Out): Promise<ExitCode> {
  const { spec, origin: from } = await resolveMasterSettings(flags);
  const open = findExposedUrls(spec.masters)[0];
  if (open !== undefined)
    throw new CliError("TE0102", `${stripHttpScheme(open)} in ${from} is not a loopback address`, { fix: CLUSTER_TLS_FIX });
  const dataDir = chosenDataDir(flags.dataDir, process.env) ?? DEFAULT_DATA_DIR;
  const { caSourceDir, addedMasters, kubeconfig, storeClient: client } = issueCertificates({ spec, folder: flags.out, dataDir });
  out.print(
    caSourceDir === undefined
      ? warn(out.style, "a new cluster's authorities: keep the folder, certificates of later machines are made with it")
      : ok(out.style, `the authorities are those of ${caSourceDir}`),
  );
  for (const { name } of spec.masters) out.print(ok(out.style, `${join(flags.out, name)}: copy it to the data directory of ${name}`));
  for (const name of addedMasters)
    out.print(
      addNpxIfNeeded(
        `    if the cluster runs without ${name}: trimast rejoin ${name} --config FILE --data-dir DIR on its machine, before its first start`,
      ),
    );
  if (kubeconfig !== undefined) out.print(ok(out.style, `${kubeconfig}: for kubectl anywhere`));
  if (client !== undefined)
    out.print(
      ok(out.style, `for etcdctl: --cacert ${shellQuote(client.ca)} --cert ${shellQuote(client.cert)} --key ${shellQuote(client.key)}`),
    );
  return EXIT.done;
}
export const CLUSTER_TLS_FIX = "use 127.0.0.1 in the configuration, or give it certificates: `spec: { tls: { cluster: true } }`";
