import { resolve } from "node:path";
import { findExposedUrls } from "../../cluster/processes/index.ts";
import { type ClusterSpec, DEFAULT_STORE, type MasterSpec, parseDuration } from "../../cluster/settings/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import type { TlsFiles } from "../../lib/host/index.ts";
import { readAllowedUsers } from "../../lib/host/node/index.ts";
import { readers } from "../../store/etcd/checked/index.ts";
import { optional, readName, readSignal } from "../../store/kv/index.ts";

// Validates the options of `open()` in `trimast/kv`, which embeds an etcd-compatible store member in the caller's
// process, and converts them into a cluster configuration. Each `read...` function takes a value and its path for error
// messages, and throws a TypeError if the value is invalid.

export interface OpenOptions {
  readonly dataDir: string;
  /**
   * The host:port at which etcd clients may connect. Port 0 picks a free port. Without this option, only this process can use the store.
   * An address other than loopback needs `tls`.
   */
  readonly listen?: string;
  /** The name of this member, which must be a key of `peers`. */
  readonly name?: string;
  /**
   * Maps the name of every member, including this one, to its host:port. All members must be given the same map when they first start.
   * After that, they use the member list in their data directories.
   */
  readonly peers?: Readonly<Record<string, string>>;
  /** PEM files. Peers, and clients of `listen`, must present a certificate that the CA has signed. */
  readonly tls?: { readonly certFile: string; readonly keyFile: string; readonly trustedCaFile: string };
  /** Set this if the member was added to a running store with `api.memberAdd`. */
  readonly join?: boolean;
  /** How long revisions are kept before they are compacted, such as "1h". In any case, old ones go when the store nears its quota. */
  readonly history?: string;
  /** Replaces a frozen or cut-off leader before the election timeout. Set it only if the members' processes never block for long. */
  readonly earlySuspicion?: boolean;
  /** Aborts the wait for a quorum. */
  readonly signal?: AbortSignal;
}

/** Holds the validated options, in the form that starts a member. */
export interface ResolvedOpenOptions {
  readonly cluster: ClusterSpec;
  readonly name: string;
  readonly dataDir: string;
  readonly initialState: "new" | "existing";
  readonly compactsNearQuota: true;
  readonly signal: AbortSignal | undefined;
}

export const SINGLE_MEMBER_NAME = "embedded";
const OPTIONS_PATH = "open: options";
const { requireObject, requireBoolean, requireString, optionsObject, withDefault, throwTypeError } = readers;

/** Throws a TypeError if the options are invalid. */
export function parseOpenOptions(input: unknown): ResolvedOpenOptions {
  const options = readOptions(requireObject(input, OPTIONS_PATH), OPTIONS_PATH);
  const { history: retentionMs, peers, name = SINGLE_MEMBER_NAME, signal } = options;
  const compaction = retentionMs === undefined ? {} : { autoCompaction: { kind: "periodic", retentionMs } as const };
  const store = { ...DEFAULT_STORE, ...compaction, earlySuspicion: options.earlySuspicion };
  // Each member is configured as a master (a control-plane process) that runs only the store.
  const masters = peers === undefined ? [buildSingleMember(options)] : buildReplicatedMembers(options, peers);
  const [exposedUrl] = findExposedUrls(masters);
  if (exposedUrl !== undefined) throw new TypeError(insecureUrlMessage(exposedUrl));
  const cluster = { name: SINGLE_MEMBER_NAME, store, masters };
  return {
    cluster,
    name,
    dataDir: resolve(options.dataDir),
    initialState: options.join ? "existing" : "new",
    compactsNearQuota: true,
    signal,
  };
}

const readPath: readers.Validator<string> = (value, path) =>
  resolve(requireString(value, path) || throwTypeError(path, "the path of a file", value));

function readPeers(value: unknown, path: string): ReadonlyMap<string, string> {
  const peers = new Map<string, string>();
  for (const [name, input] of Object.entries(requireObject(value, path))) {
    readName(name, `${path}: a key`);
    const peerPath = `${path}.${name}`;
    const address = readPeerAddress(input, peerPath);
    if ([...peers.values()].includes(address)) throwTypeError(peerPath, "an address that no other peer has", address);
    peers.set(name, address);
  }
  return peers;
}

function readPeerAddress(value: unknown, path: string): string {
  const address = requireString(value, path);
  // Use a scheme without a default port, because URL would drop such a port.
  const url = URL.canParse(`tcp://${address}`) ? new URL(`tcp://${address}`) : undefined;
  const isHostAndPort = url !== undefined && url.host === address && Number(url.port) > 0;
  if (!isHostAndPort) return throwTypeError(path, "host:port", address);

  const isWildcard = url.hostname === "0.0.0.0" || url.hostname === "[::]";
  return isWildcard ? throwTypeError(path, "an address at which the others reach that member", address) : address;
}

const readOptions = optionsObject({
  dataDir: (value: unknown, path: string) => requireString(value, path) || throwTypeError(path, "the path of a directory", value),
  listen: optional((value, path) =>
    /:\d{1,5}\/?$/.test(requireString(value, path)) ? requireString(value, path) : throwTypeError(path, "host:port", value),
  ),
  name: optional(readName),
  peers: optional(readPeers),
  tls: optional(optionsObject({ certFile: readPath, keyFile: readPath, trustedCaFile: readPath })),
  join: withDefault(requireBoolean, false),
  history: optional((value, path) => parseDuration(requireString(value, path)) || throwTypeError(path, 'a duration such as "1h"', value)),
  earlySuspicion: withDefault(requireBoolean, false),
  signal: readSignal,
});
type Options = ReturnType<typeof readOptions>;

const insecureUrlMessage = (url: string): string =>
  `open: ${url.replace("http://", "")} is not a loopback address, and without TLS anybody on the network could read and change everything: add tls: { certFile, keyFile, trustedCaFile }`;

const toUrl = (address: string, { tls }: Options): string => `${tls === undefined ? "http" : "https"}://${address}`;
const toClientUrls = (options: Options): readonly string[] => (options.listen === undefined ? [] : [toUrl(options.listen, options)]);

function toTlsSettings({ tls, peers, listen }: Options): Pick<MasterSpec, "tls"> {
  if (tls === undefined) return {};
  const files: TlsFiles = { kind: "files", ...tls, clientCertAuth: true };
  const peer = peers === undefined ? undefined : files;
  const client = listen === undefined ? undefined : files;
  return { tls: omitUndefined({ peer, client }) };
}

function buildSingleMember(options: Options): MasterSpec {
  const { name, listen, tls, join } = options;
  if (name !== undefined || join) throw new TypeError(`${OPTIONS_PATH}.${join ? "join" : "name"} is for a replicated store: add peers`);
  if (tls !== undefined && listen === undefined) throw new TypeError(`${OPTIONS_PATH}.tls has nothing to protect: add peers or listen`);

  const clientUrls = toClientUrls(options);
  return {
    name: SINGLE_MEMBER_NAME,
    clientUrls,
    advertiseClientUrls: clientUrls,
    // A single member does not listen for peers, so it only advertises a placeholder, which is etcd's default peer URL.
    peerUrls: [],
    advertisePeerUrls: ["http://localhost:2380"],
    serving: { allowedUsers: readAllowedUsers() },
    ...toTlsSettings(options),
  };
}

function buildReplicatedMembers(options: Options, peers: ReadonlyMap<string, string>): readonly MasterSpec[] {
  const localName = options.name;
  if (localName === undefined || !peers.has(localName))
    throwTypeError(`${OPTIONS_PATH}.name`, `one of the peers (${[...peers.keys()].join(", ")})`, localName);

  const clientUrls = toClientUrls(options);
  const tlsSettings = toTlsSettings(options);
  return [...peers].map(([name, address]): MasterSpec => {
    const peerUrls = [toUrl(address, options)];
    const common = { name, peerUrls, advertisePeerUrls: peerUrls, ...tlsSettings };
    if (name !== localName) return { ...common, clientUrls: [], advertiseClientUrls: [] };
    // Always advertise a client URL. Peers take it as proof that this member has run before, and can then reject it if
    // it comes back with an empty directory.
    const advertiseClientUrls = clientUrls.length > 0 ? clientUrls : peerUrls;
    return { ...common, clientUrls, advertiseClientUrls, serving: { allowedUsers: readAllowedUsers() } };
  });
}
