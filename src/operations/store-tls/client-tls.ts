import { existsSync, readFileSync } from "node:fs";
import { resolve } from "node:path";
import { type ClusterFile, clusterCertificate, masterDirectory, ownCertificate } from "../../cluster/directory/index.ts";
import { readFlagOrEnv } from "../../cluster/settings/index.ts";
import { isSecure } from "../../lib/host/index.ts";
import type { RemoteTls } from "../../store/etcd/rpc/client/index.ts";
import { OperationError } from "../base/index.ts";

export interface TlsFlags {
  readonly cacert?: string;
  readonly cert?: string;
  readonly key?: string;
  readonly insecureSkipTlsVerify?: boolean;
}

/** What a verb shows to the store and trusts of it: flags, TRIMAST_CACERT and its like, then what the cluster of the data directory has. */
export function tlsFor(
  flags: TlsFlags,
  endpoints: readonly string[],
  cluster: { readonly dataDir: string; readonly file: ClusterFile | undefined },
): RemoteTls | undefined {
  const named = fromFlags(flags);
  if (named !== undefined) return named;
  if (!endpoints.some(isSecure) || cluster.file === undefined) return undefined;
  return fromCluster(cluster.dataDir, cluster.file);
}

function fromFlags(flags: TlsFlags): RemoteTls | undefined {
  const ca = readFlagOrEnv(flags.cacert, "cacert", process.env);
  const cert = readFlagOrEnv(flags.cert, "cert", process.env);
  const key = readFlagOrEnv(flags.key, "key", process.env);
  if ((cert === undefined) !== (key === undefined))
    throw new OperationError("wrongValue", "--cert and --key belong together: one of them is missing", { fix: "--cert FILE --key FILE" });
  return readTls({ ca, cert, key }, flags.insecureSkipTlsVerify);
}

/** A file, and the flag or variable that may name it. */
interface NamedFile {
  readonly value: string | undefined;
  readonly from: string;
}
/** Undefined where nothing is set. */
export function readTls(
  files: Readonly<Record<"ca" | "cert" | "key", NamedFile | undefined>>,
  insecureSkipVerify = false,
): RemoteTls | undefined {
  const pem = Object.entries(files).flatMap(([name, file]) =>
    file?.value === undefined ? [] : [[name, read(file.value, file.from)] as const],
  );
  if (pem.length === 0 && !insecureSkipVerify) return undefined;
  return { ...Object.fromEntries(pem), ...(insecureSkipVerify ? { insecureSkipVerify } : {}) };
}

/** On a master's machine its own certificate serves as the client's: read access to the key is the permission. */
function fromCluster(dataDir: string, { spec }: ClusterFile): RemoteTls {
  const trusted: Buffer[] = [];
  let shown: { readonly cert: Buffer; readonly key: Buffer } | undefined;
  for (const m of spec.masters) {
    const side = m.tls?.client;
    if (side === undefined) continue;
    const own = side.kind === "cluster" ? clusterCertificate(dataDir) : side;
    const files = own.kind === "auto" ? ownCertificate(masterDirectory(resolve(dataDir), m.name), "client") : own;
    // A master that lost its disk has no self-signed certificate until it starts, and the others must stay reachable.
    if (own.kind === "auto" && !existsSync(files.certFile)) continue;
    const why = `the certificates of ${m.name}`;
    trusted.push(read(files.certFile, why));
    if (own.kind === "auto" || own.trustedCaFile === undefined) continue;
    trusted.push(read(own.trustedCaFile, why));
    shown ??= { cert: read(own.clientCertFile ?? own.certFile, why), key: read(own.clientKeyFile ?? own.keyFile, why) };
  }
  return { ca: Buffer.concat(trusted.flatMap((pem) => [pem, Buffer.from("\n")])), ...shown };
}

function read(file: string, from: string): Buffer {
  try {
    return readFileSync(file);
  } catch (error) {
    throw new OperationError("wrongValue", `${from}: ${file} cannot be read: ${(error as NodeJS.ErrnoException).code ?? String(error)}`, {
      fix: `ls -l ${file}`,
    });
  }
}
