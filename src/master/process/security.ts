import { createPrivateKey, X509Certificate } from "node:crypto";
import { readFileSync } from "node:fs";
import { mkdir, readFile } from "node:fs/promises";
import { isIP, type Socket } from "node:net";
import { dirname } from "node:path";
import type { TLSSocket } from "node:tls";
import { clusterCertificate, ownCertificate, replaceFile } from "../../cluster/directory/index.ts";
import type { ClusterSpec, MasterSpec } from "../../cluster/settings/index.ts";
import { endpointOf, isSecure, type Log, type TlsFiles, type TlsSettings, type TlsSide } from "../../lib/host/index.ts";
import type { PeerSecurity } from "../../lib/host/node/index.ts";
import { findIssuer, readBundle, selfSigned } from "../../lib/pki/index.ts";
import type { Secure } from "../../store/etcd/rpc/index.ts";

/** A secure address and no certificates for it. */
export class CertificatesMissing extends Error {
  override readonly name = "CertificatesMissing";
}

export interface Security {
  /** For client ports that are secure. */
  readonly client?: Secure;
  readonly peer?: PeerSecurity;
  /** Closes the connections of clients whose CA was dropped. It is present only if the cluster's own certificates are used. */
  readonly closeUntrusted?: () => void;
}

const CLIENT_PROTOCOLS = ["h2", "http/1.1"];
const PEER_PROTOCOLS = ["h2"];

/** What a master needs to speak TLS. In plain text nothing is loaded, read or made. */
export async function loadTlsConfig(
  cluster: ClusterSpec,
  spec: MasterSpec,
  at: { readonly dataDir: string; readonly clusterDir: string; readonly log: Log },
): Promise<Security> {
  const clientUrl = listenedTo(spec).find(isSecure);
  const peerUrl = [...spec.peerUrls, ...cluster.masters.flatMap((m) => m.advertisePeerUrls)].find(isSecure);
  const clientSide = needed(clientUrl, spec.tls?.client, "TLS key/cert (--cert-file, --key-file) must be provided for client url");
  const peerSide = needed(peerUrl, spec.tls?.peer, "TLS key/cert (--peer-cert-file, --peer-key-file) must be provided for peer url");
  warnOfUnused(spec, at.log);
  if (clientSide === undefined && peerSide === undefined) return {};
  const client =
    clientSide && (await filesOf(clientSide, { use: "client", urls: [...listenedTo(spec), ...spec.advertiseClientUrls], ...at }));
  const peer = peerSide && (await filesOf(peerSide, { use: "peer", urls: [...spec.peerUrls, ...spec.advertisePeerUrls], ...at }));
  const clients = clientSide?.kind === "cluster" ? new Set<Socket>() : undefined;
  return {
    ...(clients && { closeUntrusted: () => closeUntrusted(clients, client?.trustedCaFile ?? "") }),
    ...(client === undefined ? {} : { client: await clientSecurity(client, spec.tls, at.log, clients) }),
    ...(peer === undefined ? {} : { peer: await peerSecurity(peer, spec.tls, at.log) }),
  };
}

const listenedTo = ({ clientUrls, httpUrls = [], metricsUrls = [] }: MasterSpec): readonly string[] => [
  ...clientUrls,
  ...httpUrls,
  ...metricsUrls,
];

function needed(url: string | undefined, side: TlsSide | undefined, why: string): TlsSide | undefined {
  if (url === undefined) return undefined;
  if (side === undefined) throw new CertificatesMissing(`${why} ${url} with HTTPS scheme`);
  return side;
}

function warnOfUnused(spec: MasterSpec, log: Log): void {
  const plain = (urls: readonly string[]): string | undefined => urls.find((u) => !isSecure(u));
  const said = "scheme is http or unix while key and cert files are present; ignoring key and cert files";
  const clientUrl = spec.tls?.client === undefined ? undefined : plain(spec.clientUrls);
  if (clientUrl !== undefined) log.warn(said, { "client-url": clientUrl });
  const peerUrl = spec.tls?.peer === undefined ? undefined : plain(spec.peerUrls);
  if (peerUrl !== undefined) log.warn(said, { "peer-url": peerUrl });
}

export async function loadTlsCredentials(files: TlsFiles, versions: TlsSettings | undefined, log: Log) {
  const [tls, { revokedSerials }] = await Promise.all([import("../../lib/host/node/tls/index.ts"), import("../../lib/pki/codec/index.ts")]);
  const credentials = new tls.Credentials({ files, versions: versions ?? {}, log, readRevoked: revokedSerials });
  return { tls, credentials };
}

/** Open connections are tracked in `clients`. */
async function clientSecurity(files: TlsFiles, versions: TlsSettings | undefined, log: Log, clients?: Set<Socket>): Promise<Secure> {
  const { tls, credentials } = await loadTlsCredentials(files, versions, log);
  return (secured) =>
    tls.secureAcceptor({ credentials, log, side: "client", protocols: CLIENT_PROTOCOLS }, (socket, commonName, certificateName) => {
      if (clients?.add(socket)) socket.once("close", () => clients.delete(socket));
      secured(socket, commonName, certificateName);
    });
}

function closeUntrusted(clients: ReadonlySet<Socket>, trustedCaFile: string): void {
  const authorities = readBundle(readFileSync(trustedCaFile, "utf8"));
  for (const socket of clients) {
    const raw: Buffer | undefined = (socket as TLSSocket).getPeerCertificate()?.raw;
    if (raw === undefined || findIssuer(new X509Certificate(raw), authorities) === undefined) socket.destroy();
  }
}

async function peerSecurity(files: TlsFiles, versions: TlsSettings | undefined, log: Log): Promise<PeerSecurity> {
  const { tls, credentials } = await loadTlsCredentials(files, versions, log);
  const options = { credentials, log, side: "peer" as const, protocols: PEER_PROTOCOLS, checkAddress: true };
  return {
    connect: (endpoint) => tls.connectSecurely(endpoint, options),
    accept: (secured) => tls.secureAcceptor(options, secured),
  };
}

// ---------------------------------------------------------------- made by ourselves

interface Making {
  readonly use: "client" | "peer";
  readonly urls: readonly string[];
  readonly dataDir: string;
  readonly clusterDir: string;
  readonly log: Log;
}

async function filesOf(side: TlsSide, making: Making): Promise<TlsFiles> {
  if (side.kind === "files") return side;
  if (side.kind === "cluster") return clusterCertificate(making.clusterDir);
  const { certFile, keyFile } = ownCertificate(making.dataDir, making.use);
  if (!(await isGood(certFile, keyFile))) await make(side.days, { certFile, keyFile, ...making });
  return { kind: "files", certFile, keyFile, selfSigned: true };
}

/** There, whole and valid now: one that begins in the future was made while the clock ran ahead. */
async function isGood(certFile: string, keyFile: string): Promise<boolean> {
  const [cert, key] = await Promise.all([certFile, keyFile].map((f) => readFile(f).catch(() => undefined)));
  if (cert === undefined || key === undefined) return false;
  try {
    const read = new X509Certificate(cert);
    const now = Date.now();
    return Date.parse(read.validFrom) <= now && Date.parse(read.validTo) > now && read.checkPrivateKey(createPrivateKey(key));
  } catch {
    return false;
  }
}

async function make(days: number, at: Making & { readonly certFile: string; readonly keyFile: string }): Promise<void> {
  const hosts = at.urls.map(endpointOf).map((e) => (e.kind === "tcp" ? e.host : "localhost"));
  const all = [...new Set([...hosts, "localhost", "127.0.0.1", "::1"])];
  const made = selfSigned({
    organizations: ["trimast"],
    dnsNames: all.filter((h) => isIP(h) === 0),
    ips: all.filter((h) => isIP(h) !== 0),
    days,
  });
  await mkdir(dirname(at.certFile), { recursive: true, mode: 0o700 });
  replaceFile(at.keyFile, made.keyPem);
  replaceFile(at.certFile, made.certPem);
  at.log.warn("automatically generated certificates: encryption without trust", { file: at.certFile, days });
}
