import { isSecure, type TlsSide } from "../../lib/host/index.ts";
import { SettingsRefused } from "./error.ts";
import type { ClusterSpec, MasterSpec, ServingSettings } from "./spec.ts";

// A protection is a security setting, such as TLS, encryption at rest or the audit log. A restart or restore with other settings could
// weaken one by accident. This module therefore compares the cluster's previous settings with the next ones. What happens to a weakening
// depends on where the next settings come from:
// - From a backup, another machine or the defaults: the weakening is rejected.
// - From the user's configuration file: it is allowed, with a warning. The user can confirm it by listing the setting in `spec.unset`.
//   That confirmation is mandatory if the weakening would expose data.
//
// A `ClusterSpec` holds all settings of a cluster. Its `masters` hold those of each control-plane process.

interface Protection {
  /** Returns true if `next` is less secure than `previous`. */
  readonly isWeakened: (previous: ClusterSpec, next: ClusterSpec) => boolean;
  /** The consequence of losing the protection. It completes the sentence "The cluster ...". */
  readonly consequence: string;
  /** True if a weakening would expose data, which cannot be undone, and so must be confirmed in `spec.unset`. */
  readonly needsUnset?: true;
}
type WeakeningTest = Protection["isWeakened"];
type List = readonly (string | number)[] | undefined;

const weakenedIfRemoved =
  (read: (spec: ClusterSpec) => unknown): WeakeningTest =>
  (previous, next) =>
    Boolean(read(previous)) && !read(next);

/** Returns true if `list` has an item that is not in `baseline`. A "*" in `baseline` matches every item. */
const hasExtraItems = (list: List, baseline: List): boolean =>
  !baseline?.includes("*") && (list ?? []).some((item) => !baseline?.includes(item));
const gainsItems = (previous: List, next: List): boolean => hasExtraItems(next, previous);
const losesItems = (previous: List, next: List): boolean => hasExtraItems(previous, next);

/** All masters have the same allow lists, so the first one stands for all. */
const weakenedIfAllowListGrows =
  (key: keyof Pick<ServingSettings, "allowedUsers" | "allowedHosts" | "allowedOrigins">): WeakeningTest =>
  (previous, next) =>
    gainsItems(previous.masters[0]?.serving?.[key], next.masters[0]?.serving?.[key]);

const isClientTlsRemoved = weakenedIfRemoved(({ masters }) => masters.some((m) => m.clientUrls.some(isSecure)));
const isPeerTlsRemoved = weakenedIfRemoved(({ masters }) => masters.some((m) => m.peerUrls.some(isSecure)));

function isSeccompWeakened(previous: ClusterSpec, next: ClusterSpec): boolean {
  if (previous.seccompDefault !== true) return false;
  const runsContainers = previous.runtime !== undefined || next.runtime !== undefined;
  if (runsContainers) return !next.seccompDefault;
  // `trimast up` enables the setting even without a container runtime. Omitting it is harmless then, so only an explicit false counts.
  return next.seccompDefault === false;
}

/** The security settings, keyed by their names in the configuration file. */
export const PROTECTIONS: Readonly<Record<string, Protection>> = {
  encryptionConfig: {
    isWeakened: weakenedIfRemoved((s) => s.encryptionConfig),
    consequence: "would store Secrets and other encrypted resources in plain text without it",
    needsUnset: true,
  },
  tls: {
    isWeakened: (previous, next) => isClientTlsRemoved(previous, next) || isPeerTlsRemoved(previous, next),
    consequence: "would send its traffic in plain text without it",
    needsUnset: true,
  },
  admissionConfig: {
    isWeakened: weakenedIfRemoved((s) => s.admissionConfig),
    consequence: "would admit objects that it currently rejects",
  },
  enableAdmissionPlugins: {
    isWeakened: (previous, next) => losesItems(previous.enableAdmissionPlugins, next.enableAdmissionPlugins),
    consequence: "would run fewer admission plugins",
  },
  disableAdmissionPlugins: {
    isWeakened: (previous, next) => gainsItems(previous.disableAdmissionPlugins, next.disableAdmissionPlugins),
    consequence: "would run fewer admission plugins",
  },
  auditPolicy: { isWeakened: weakenedIfRemoved((s) => s.auditPolicy), consequence: "would stop writing its audit log" },
  auditWebhook: { isWeakened: weakenedIfRemoved((s) => s.auditWebhook), consequence: "would stop sending audit events" },
  authenticationConfig: {
    isWeakened: weakenedIfRemoved((s) => s.authenticationConfig),
    consequence: "would lose its rules for anonymous access",
  },
  authorizationConfig: { isWeakened: weakenedIfRemoved((s) => s.authorizationConfig), consequence: "would stop calling its authorizers" },
  seccompDefault: { isWeakened: isSeccompWeakened, consequence: "would run containers without a seccomp profile" },
  allowedUsers: { isWeakened: weakenedIfAllowListGrows("allowedUsers"), consequence: "would open its store to more local users" },
  allowedHosts: { isWeakened: weakenedIfAllowListGrows("allowedHosts"), consequence: "would accept requests for more host names" },
  allowedOrigins: { isWeakened: weakenedIfAllowListGrows("allowedOrigins"), consequence: "would accept requests from more web pages" },
};

export interface SettingsChange {
  /** The settings with which the cluster last started. */
  readonly previous: ClusterSpec;
  readonly next: ClusterSpec;
  /** The user's configuration file. It is present only if `next` was read from that file. */
  readonly file?: Pick<ClusterSpec, "unset"> | undefined;
  /** The keys that the user has set with a flag of their own, which confirms the change. */
  readonly flagged?: readonly string[];
}

/** Returns the weakened protections, except those whose removal the user has confirmed in `spec.unset`. */
const findUnconfirmedWeakenings = ({ previous, next, file, flagged = [] }: SettingsChange): readonly (readonly [string, Protection])[] =>
  Object.entries(PROTECTIONS).filter(
    ([key, { isWeakened }]) => isWeakened(previous, next) && !file?.unset?.includes(key) && !flagged.includes(key),
  );

/**
 * Returns the keys of the protections that are weakened without confirmation, for callers that report them with their own advice.
 */
export const findWeakened = (change: SettingsChange): readonly string[] => findUnconfirmedWeakenings(change).map(([key]) => key);

/**
 * Checks new settings before they are applied. Only the user's own configuration file may weaken a protection, so any other weakening
 * throws. Returns the keys of the weakenings that are allowed but unconfirmed, so that the caller can warn about them.
 */
export function checkWeakenedSettings(change: SettingsChange): readonly string[] {
  const weakenings = findUnconfirmedWeakenings(change);
  const isFromUserFile = change.file !== undefined;
  for (const [key, protection] of weakenings) {
    if (!isFromUserFile) throw userFileRequiredError(key, protection);
    if (protection.needsUnset) throw confirmationRequiredError(key, protection);
  }
  return weakenings.map(([key]) => key);
}

function userFileRequiredError(key: string, { consequence, needsUnset }: Protection): SettingsRefused {
  const unsetAdvice = needsUnset ? `; to continue without ${key}, add \`unset: [${key}]\` to its spec` : "";
  const fix = `pass the cluster's own configuration file with --config FILE${unsetAdvice}`;
  return new SettingsRefused("file", `these settings weaken the cluster's ${key}: it ${consequence}`, fix);
}

function confirmationRequiredError(key: string, { consequence }: Protection): SettingsRefused {
  const fix = `put spec.${key} back; if the removal is intended, add \`unset: [${key}]\` to spec`;
  return new SettingsRefused("file", `the cluster has ${key} configured, and ${consequence}`, fix);
}

/**
 * Returns the cluster-wide protections of `spec`, so that they can be merged into another spec.
 * `disableAdmissionPlugins` is left out, because setting it weakens a cluster.
 */
export const pickSecuritySettings = (spec: ClusterSpec): Partial<ClusterSpec> =>
  Object.fromEntries(Object.entries(spec).filter(([key, value]) => key in PROTECTIONS && key !== "disableAdmissionPlugins" && value));

const ALLOW_LISTS = ["allowedUsers", "allowedHosts", "allowedOrigins"] as const;
type AllowListKey = (typeof ALLOW_LISTS)[number];

/**
 * Returns the `stored` settings (those in cluster.json), tightened by the protections with which a master is now `running`. All other
 * settings, such as ports, stay as stored.
 *
 * For example, a cluster has no audit log, and one master is then started with an audit policy. The policy must be stored, so that
 * `checkWeakenedSettings` notices if a later startup drops it.
 *
 * Peer TLS cannot be merged, because the peer URLs identify the members. The caller must refuse it with `throwIfPeerTlsAdded`.
 */
export function mergeSecuritySettings(running: ClusterSpec, stored: ClusterSpec): ClusterSpec {
  // Allow lists and TLS are set per master. Find those for which the stored settings are weaker than the running ones.
  const listsToNarrow = ALLOW_LISTS.filter((key) => weakenedIfAllowListGrows(key)(running, stored));
  const needsClientTls = isClientTlsRemoved(running, stored);
  const masters = stored.masters.map((master) => {
    const runningMaster = running.masters.find(({ name }) => name === master.name);
    const narrowed = narrowAllowLists(master, listsToNarrow, runningMaster?.serving);
    const clientTls = runningMaster?.tls?.client;
    return needsClientTls && clientTls ? withClientTls(narrowed, clientTls) : narrowed;
  });

  const stillDisabled = stored.disableAdmissionPlugins?.filter((plugin) => running.disableAdmissionPlugins?.includes(plugin));
  return { ...stored, ...pickSecuritySettings(running), masters, ...(stillDisabled && { disableAdmissionPlugins: stillDisabled }) };
}

/** Reduces the given allow lists of a master to the items that `limit` allows too. */
function narrowAllowLists(master: MasterSpec, keys: readonly AllowListKey[], limit: ServingSettings | undefined): MasterSpec {
  if (keys.length === 0) return master;
  const lists = Object.fromEntries(keys.map((key) => [key, commonItems(master.serving?.[key], limit?.[key])]));
  return { ...master, serving: { ...master.serving, ...lists } };
}

/** Returns the intersection of two allow lists. Only the first, which is the wider one, may contain the wildcard "*". */
const commonItems = (one: List = [], other: List = []): List => (one.includes("*") ? other : one.filter((item) => other.includes(item)));

function withClientTls(master: MasterSpec, client: TlsSide): MasterSpec {
  const secure = (urls: readonly string[]): readonly string[] => urls.map((url) => url.replace(/^http:/, "https:"));
  const urls = { clientUrls: secure(master.clientUrls), advertiseClientUrls: secure(master.advertiseClientUrls) };
  return { ...master, ...urls, tls: { ...master.tls, client } };
}
