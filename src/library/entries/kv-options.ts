import { resolve } from "node:path";
import { findExposedUrls } from "../../cluster/processes/index.js";
import { type ClusterSpec, DEFAULT_STORE, type MasterSpec, parseDuration } from "../../cluster/settings/index.js";
import { omitUndefined } from "../../lib/base/index.js";
import type { TlsFiles } from "../../lib/host/index.js";
import { readers } from "../../store/etcd/checked/index.js";
import { optional, readName, readSignal } from "../kv/index.js";

// Validates the options of `open()` in `trimast/kv`, which embeds an etcd-compatible store member in the caller's
// process, and converts them into a cluster configuration. Each `read...` function takes a value and its path for error
// messages, and throws a TypeError (through `throwTypeError`) if the value is invalid.

export interface OpenOptions {
  readonly dataDir: string;
  /**
   * The host:port at which etcd clients may connect. Port 0 picks a free port. Without this option, only this process can use the store.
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
  /** How long revisions are kept before they are compacted, such as "1h". Without it all are kept, until the store reaches its quota. */
  readonly history?: string;
  /** Aborts the wait for a quorum. */
  readonly signal?: AbortSignal;
}

/** Holds the validated options, in the form that starts a member. */
export interface ResolvedOpenOptions {
  readonly cluster: ClusterSpec;
  readonly name: string;
  readonly dataDir: string;
  readonly initialState: "new" | "existing";
  readonly signal: AbortSignal | undefined;
}

export const SINGLE_MEMBER_NAME = "embedded";
const OPTIONS_PATH = "open: options";
const { requireObject, requireBoolean, requireString: readString, optionsObject, withDefault, throwTypeError } = readers;

const readPath: readers.Validator<string> = (value, path) =>
  resolve(readString(value, path) || throwTypeError(path, "the path of a file", value));

function readPeers(value: unknown, path: string): ReadonlyMap<string, string> {
  const peers = new Map<string, string>();
  for (const [name, address] of Object.entries(requireObject(value, path))) {
    const peerPath = `${path}.${readName(name, `${path}: a key`)}`;
    // Use a scheme without a default port, because URL would drop such a port.
    const url = URL.canParse(`tcp://${readString(address, peerPath)}`) ? new URL(`tcp://${address}`) : undefined;
    if (url === undefined || url.host !== address || !(Number(url.port) > 0)) return throwTypeError(peerPath, "host:port", address);
    if (url.hostname === "0.0.0.0" || url.hostname === "[::]")
      throwTypeError(peerPath, "an address at which the others reach that member", address);
    if ([...peers.values()].includes(url.host)) throwTypeError(peerPath, "an address that no other peer has", address);
    peers.set(name, url.host);
  }
  return peers;
}

/** The first releases of `trimast/kv` had only these options. */
const ORIGINAL_FIELDS = {
  dataDir: (value: unknown, path: string) => readString(value, path) || throwTypeError(path, "the path of a directory", value),
  listen: optional((value, path) =>
    /:\d{1,5}\/?$/.test(readString(value, path)) ? readString(value, path) : throwTypeError(path, "host:port", value),
  ),
};
const NEWER_FIELDS = {
  name: optional(readName),
  peers: optional(readPeers),
  tls: optional(optionsObject({ certFile: readPath, keyFile: readPath, trustedCaFile: readPath })),
  join: withDefault(requireBoolean, false),
  history: optional((value, path) => parseDuration(readString(value, path)) || throwTypeError(path, 'a duration such as "1h"', value)),
  signal: readSignal,
};
/** Rejects unknown fields. */
const readAllFields = optionsObject({ ...ORIGINAL_FIELDS, ...NEWER_FIELDS });
/** Emits a process warning for each unknown field, and leaves it out of the result. */
const readOriginalFields = readers.objectOf(ORIGINAL_FIELDS);
type Options = ReturnType<typeof readAllFields>;

/** If only `dataDir` and `listen` are used, an unknown field causes just a warning, as in earlier versions. */
function readOptions(options: unknown): Options {
  const usesOnlyOriginalFields = Object.keys(requireObject(options, OPTIONS_PATH)).every((field) => !Object.hasOwn(NEWER_FIELDS, field));
  return readAllFields(usesOnlyOriginalFields ? readOriginalFields(options, OPTIONS_PATH) : options, OPTIONS_PATH);
}

const insecureUrlMessage = (url: string): string =>
  `open: ${url.replace("http://", "")} is not a loopback address, and without TLS anybody on the network could read and change everything: add tls: { certFile, keyFile, trustedCaFile }`;

/** Builds the settings of each store member. The cluster configuration calls a member a "master". */
function buildMasterSpecs({ name, peers, listen, tls, join }: Options): readonly MasterSpec[] {
  const scheme = tls === undefined ? "http" : "https";
  const clientUrls = listen === undefined ? [] : [`${scheme}://${listen}`];
  const files: TlsFiles | undefined = tls && { kind: "files", ...tls, clientCertAuth: true };
  const peerTls = peers === undefined ? undefined : files;
  const clientTls = listen === undefined ? undefined : files;
  const tlsSettings = files === undefined ? {} : { tls: omitUndefined({ peer: peerTls, client: clientTls }) };
  if (peers === undefined) {
    if (name !== undefined || join) throw new TypeError(`${OPTIONS_PATH}.${join ? "join" : "name"} is for a replicated store: add peers`);
    if (tls !== undefined && listen === undefined) throw new TypeError(`${OPTIONS_PATH}.tls has nothing to protect: add peers or listen`);
    // A single member does not listen for peers, so it only advertises a placeholder, which is etcd's default peer URL.
    const peerUrlFields = { peerUrls: [], advertisePeerUrls: ["http://localhost:2380"] };
    const singleMaster = [{ name: SINGLE_MEMBER_NAME, clientUrls, advertiseClientUrls: clientUrls, ...peerUrlFields, ...tlsSettings }];
    // A non-loopback address without TLS causes only a warning here, because earlier versions of Trimast accepted it.
    for (const url of findExposedUrls(singleMaster)) process.emitWarning(insecureUrlMessage(url), "TrimastWarning");
    return singleMaster;
  }
  if (name === undefined || !peers.has(name))
    throwTypeError(`${OPTIONS_PATH}.name`, `one of the peers (${[...peers.keys()].join(", ")})`, name);
  const masters = [...peers].map(([peer, address]): MasterSpec => {
    const peerUrls = [`${scheme}://${address}`];
    const common = { name: peer, peerUrls, advertisePeerUrls: peerUrls, ...tlsSettings };
    if (peer !== name) return { ...common, clientUrls: [], advertiseClientUrls: [] };
    // Always advertise a client URL. Peers take it as proof that this member has run before, and can then reject it if
    // it comes back with an empty directory.
    return { ...common, clientUrls, advertiseClientUrls: clientUrls.length > 0 ? clientUrls : peerUrls };
  });
  const [nonLoopbackUrl] = findExposedUrls(masters);
  if (nonLoopbackUrl !== undefined) throw new TypeError(insecureUrlMessage(nonLoopbackUrl));
  return masters;
}

/** Throws a TypeError if the options are invalid. */
export function parseOpenOptions(input: unknown): ResolvedOpenOptions {
  const options = readOptions(input);
  const { history, name = SINGLE_MEMBER_NAME, signal } = options;
  const store =
    history === undefined ? DEFAULT_STORE : { ...DEFAULT_STORE, autoCompaction: { kind: "periodic", retentionMs: history } as const };
  const cluster = { name: SINGLE_MEMBER_NAME, store, masters: buildMasterSpecs(options) };
  return { cluster, name, dataDir: resolve(options.dataDir), initialState: options.join ? "existing" : "new", signal };
}
