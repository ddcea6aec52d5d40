import { omitUndefined } from "../../lib/base/index.ts";
import { readYaml, type YamlFile } from "../../lib/base/yaml/index.ts";
import { isSecure, type TlsSettings } from "../../lib/host/index.ts";
import { ConfigError } from "./error.ts";
import { type Keys, key, type Part, section, type Values } from "./key.ts";
import {
  CLUSTER_WIDE_SETTINGS,
  FILE,
  type MASTER_KEY_DEFINITIONS,
  MASTERS_MAX,
  nameInFile,
  SERVING,
  SPEC_KEY_DEFINITIONS,
} from "./keys.ts";
import { readSection } from "./read.ts";
import type { ClusterSpec, MasterSpec, ServingSettings } from "./spec.ts";
import { DEFAULT_STORE, type STORE, type StoreSettings } from "./store-keys.ts";
import { forMaster, tlsSettings } from "./tls.ts";
import { withScheme } from "./values.ts";

/**
 * Reads a cluster's file. `keys.ts` checks single values; this file checks their combinations. If `defaultMasters` is given, the file need
 * not list any masters.
 */
export function parseClusterConfig(text: string, file: string, defaultMasters?: readonly MasterSpec[]): ClusterSpec {
  const source = { file, place: file };
  const lenient = defaultMasters && readFile(text, source, SETTINGS_FILE);
  if (defaultMasters !== undefined && lenient?.spec !== undefined && lenient.spec.values.masters === undefined) {
    refuseLoneKeys(lenient.spec);
    return toClusterSpec(lenient.metadata?.values.name, lenient.spec, applyToMasters(lenient.spec.values, defaultMasters));
  }
  const { metadata, spec } = readFile(text, source, FILE);
  refuseLoneKeys(spec);
  return toClusterSpec(metadata?.values.name, spec, mastersOf(spec));
}

function applyToMasters(values: Values<typeof SETTINGS>, masters: readonly MasterSpec[]): readonly MasterSpec[] {
  const tls = values.tls && tlsSettings(values.tls);
  const secure = (urls: readonly string[], side: "client" | "peer"): readonly string[] =>
    tls?.[side] === undefined ? urls : urls.map((url) => url.replace(/^http:/, "https:"));
  return masters.map((master) => ({
    ...master,
    clientUrls: secure(master.clientUrls, "client"),
    peerUrls: secure(master.peerUrls, "peer"),
    advertiseClientUrls: secure(master.advertiseClientUrls, "client"),
    advertisePeerUrls: secure(master.advertisePeerUrls, "peer"),
    ...(tls && { tls: forMaster(tls, master.name) }),
    ...servingOf(values),
  }));
}

function toClusterSpec(
  name: string | undefined,
  spec: Part<typeof SPEC_KEY_DEFINITIONS> | Part<typeof SETTINGS>,
  masters: readonly MasterSpec[],
): ClusterSpec {
  return {
    name: name ?? "trimast",
    ...pickKeys(spec.values, CLUSTER_WIDE_SETTINGS),
    ...omitUndefined({ unset: spec.values.unset }),
    masters,
    store: storeOf(spec.values.store),
  };
}

interface Source {
  readonly file: string;
  /** The path against which relative ones are resolved. */
  readonly place: string;
}

function readFile<K extends Keys>(text: string, { file, place }: Source, keys: K): Values<K> {
  const read = readYaml(text);
  const error: YamlFile["error"] = (position, message) => new ConfigError(file, position, message);
  if (read.kind === "error") throw error(read, read.message);
  return readSection({ file: place, lines: read.lines, error }, read.document.contents, section(keys), "the file").values;
}

function refuseLoneKeys({ values, refuse }: Part<typeof SPEC_KEY_DEFINITIONS> | Part<typeof SETTINGS>): void {
  // `tls` may be both set and unset, to keep it for only one of the two ports.
  const both = Object.keys(values)
    .map(nameInFile)
    .find((name) => name !== "tls" && values.unset?.includes(name));
  if (both !== undefined) throw refuse(`unset: \`${both}\` is also set`, "unset");
  if (values.auditWebhook !== undefined && values.auditPolicy === undefined)
    throw refuse("auditWebhook: `auditPolicy` is missing, which says what is recorded", "auditWebhook");
  if (values.holdFront === true && values.front === undefined)
    throw refuse("holdFront: `front` is missing, which is the address to hold", "holdFront");
}

const SETTINGS = { ...SPEC_KEY_DEFINITIONS, masters: key({ type: SPEC_KEY_DEFINITIONS.masters.type }) };
const SETTINGS_FILE = { ...FILE, spec: key({ type: section(SETTINGS), about: "settings of all masters" }) };
/** Keys that have no meaning on a machine of `init` or `join`, and why. */
const NOT_FOR_MACHINES = {
  masters: "masters are added with trimast join",
  tls: "the masters make and share their certificates",
  roles: "each master has all roles",
  nodes: "hollow nodes are started by trimast node add --kubeconfig",
  nodeGroups: "hollow nodes are started by trimast node add --kubeconfig",
  runtime: "each machine is a node, unless it is given --no-node",
  containerNodes: "each machine is one node",
} as const satisfies Partial<Record<keyof typeof SPEC_KEY_DEFINITIONS, string>>;

/** This has only the keys that the file sets. All others stay as the cluster was founded. */
export interface FileSettings {
  readonly cluster: Partial<Omit<ClusterSpec, "masters">>;
  readonly serving?: ServingSettings;
}

/** Reads a cluster's file without masters, as `init --config` takes it. */
export function parseSettings(text: string, source: Source): FileSettings {
  const { metadata, spec } = readFile(text, source, SETTINGS_FILE);
  const name = metadata?.values.name;
  if (spec === undefined) return { cluster: omitUndefined({ name }) };
  refuseLoneKeys(spec);
  for (const [setting, why] of Object.entries(NOT_FOR_MACHINES))
    if (setting in spec.values) throw spec.refuse(`${setting}: leave it out, ${why}`, setting as keyof typeof NOT_FOR_MACHINES);
  // An empty list counts here: it revokes what the cluster was founded with.
  const serving = pickKeys(spec.values, SERVING);
  const store = spec.values.store && storeOf(spec.values.store);
  return {
    cluster: { ...omitUndefined({ name, store, unset: spec.values.unset }), ...pickKeys(spec.values, CLUSTER_WIDE_SETTINGS) },
    ...(Object.keys(serving).length > 0 && { serving }),
  };
}

/** The values of these keys that the file has. */
function pickKeys<V extends object, K extends object>(values: V, keys: K): Pick<V, keyof V & keyof K> {
  return Object.fromEntries(Object.entries(values).filter(([name]) => name in keys)) as Pick<V, keyof V & keyof K>;
}

function mastersOf({ values, refuse }: Part<typeof SPEC_KEY_DEFINITIONS>): readonly MasterSpec[] {
  const { masters } = values;
  if (masters.length === 0 || masters.length > MASTERS_MAX)
    throw refuse(`${masters.length} masters: a cluster has 1, 3 or 5, and 2 or 4 while it grows`, "masters");
  const tls = values.tls && tlsSettings(values.tls);
  const serving = servingOf(values);
  const names = masters.map((master) => master.values.name);
  const twice = names.find((name, i) => names.indexOf(name) !== i);
  if (twice !== undefined) throw refuse(`two masters are named ${twice}`, "masters");
  const folders = names.map((name) => name.toLowerCase());
  const alike = names.find((_, i) => folders.indexOf(folders[i] ?? "") !== i);
  // Where it worked it goes on: Linux tells the two apart.
  if (alike !== undefined && process.platform !== "linux")
    throw refuse(`two masters are named ${alike}, but for capital letters: they would share a folder on this system`, "masters");
  return masters.map((master) => ({ ...masterOf(master, tls), ...serving }));
}

function masterOf(part: Part<typeof MASTER_KEY_DEFINITIONS>, tls: TlsSettings | undefined): MasterSpec {
  const { name, advertiseClient, advertisePeer, apiUrl } = part.values;
  const client = urlOf(part, "client", tls);
  const peer = urlOf(part, "peer", tls);
  return {
    name,
    clientUrls: [client],
    peerUrls: [peer],
    advertiseClientUrls: [advertiseClient === undefined ? client : urlOf(part, "advertiseClient", tls)],
    advertisePeerUrls: [advertisePeer === undefined ? peer : urlOf(part, "advertisePeer", tls)],
    ...(apiUrl === undefined ? {} : { apiUrl }),
    ...(tls === undefined ? {} : { tls: forMaster(tls, name) }),
    ...((tls?.client?.kind === "files" || tls?.peer?.kind === "files") && { tlsTemplate: tls }),
  };
}

const SIDES = { client: "client", advertiseClient: "client", peer: "peer", advertisePeer: "peer" } as const;
/** https where the side has certificates and the address does not say otherwise. */
function urlOf({ values, refuse }: Part<typeof MASTER_KEY_DEFINITIONS>, key: keyof typeof SIDES, tls: TlsSettings | undefined): string {
  const side = SIDES[key];
  const url = withScheme(values[key] ?? "", tls?.[side] === undefined ? "http" : "https");
  if (!isSecure(url) || tls?.[side] !== undefined) return url;
  throw refuse(`${key}: ${url} needs certificates: \`spec.tls.${side}\` with \`certFile\` and \`keyFile\`, or \`auto: true\``, key);
}

function servingOf(values: Values<typeof SERVING>): { readonly serving?: ServingSettings } {
  const granted = Object.entries(pickKeys(values, SERVING)).filter(([, list]) => (list as readonly unknown[]).length > 0);
  return granted.length === 0 ? {} : { serving: Object.fromEntries(granted) };
}

/** Heartbeats of a leader in one election timeout. */
const HEARTBEATS_MIN = 5;
/** etcd's default: heartbeats are never more frequent unless the file asks for it. */
const DEFAULT_HEARTBEAT_MS_MIN = 100;
/** A file that only shortens the election timeout gets heartbeats that fit it. */
const heartbeatFor = (electionMs: number): number =>
  Math.min(DEFAULT_STORE.heartbeatMs, Math.max(DEFAULT_HEARTBEAT_MS_MIN, Math.floor(electionMs / HEARTBEATS_MIN)));

function storeOf(part: Part<typeof STORE> | undefined): StoreSettings {
  if (part === undefined) return DEFAULT_STORE;
  const { electionMs = DEFAULT_STORE.electionMs, heartbeatMs = heartbeatFor(electionMs) } = part.values;
  if (electionMs < HEARTBEATS_MIN * heartbeatMs)
    throw part.refuse(
      `electionTimeout ${electionMs}ms must be at least ${HEARTBEATS_MIN} times heartbeat ${heartbeatMs}ms: one lost heartbeat must not start an election`,
    );
  if (part.values.earlySuspicion === true && part.values.leaseReads === true)
    throw part.refuse("earlySuspicion cannot be combined with leaseReads: a silent leader may still serve reads from its lease");
  const hasOwnTiming = part.values.heartbeatMs !== undefined || part.values.electionMs !== undefined;
  return { ...DEFAULT_STORE, ...(hasOwnTiming && { earlySuspicion: false }), ...part.values, heartbeatMs };
}
