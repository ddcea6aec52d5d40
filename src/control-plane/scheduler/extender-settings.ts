import { readFileSync } from "node:fs";
import { resolve } from "node:path";
import type { ClientTls } from "../../lib/http/index.ts";
import { durationMs, SchedulerConfigError, type Section } from "./config-read.ts";
import { EXTENDER_TIMEOUT_MS } from "./limits.ts";

/** A scheduler extender, called over HTTP. */
export interface ExtenderSettings {
  readonly urlPrefix: string;
  /** Paths below the prefix; "" if the extender does not support the operation. */
  readonly filterVerb: string;
  readonly preemptVerb: string;
  readonly prioritizeVerb: string;
  readonly bindVerb: string;
  readonly weight: number;
  readonly timeoutMs: number;
  /** The extender caches nodes, so it only gets their names. */
  readonly nodeCacheCapable: boolean;
  /** The extender is only called for pods that request one of these resources; if empty, for all pods. */
  readonly managedResources: readonly string[];
  /** Those of them that the scheduler does not count itself. Undefined: none. */
  readonly ignoredResources?: readonly string[];
  /** For https; undefined: the system's authorities. */
  readonly tls?: ClientTls;
  /** If the extender fails, scheduling continues without it. */
  readonly ignorable: boolean;
}
export const EXTENDER_KEYS = [
  ...["urlPrefix", "filterVerb", "preemptVerb", "prioritizeVerb", "weight", "bindVerb", "enableHTTPS", "tlsConfig", "httpTimeout"],
  ...["nodeCacheCapable", "managedResources", "ignorable"],
];

/** Files are relative to `directory`. */
export function extenderSettings(section: Section, directory: string): ExtenderSettings {
  const urlPrefix = section.text("urlPrefix") ?? "";
  if (!/^https?:\/\/\S+$/.test(urlPrefix)) throw new SchedulerConfigError(`${section.path}.urlPrefix: write an http or https URL`);
  const prioritizeVerb = section.text("prioritizeVerb") ?? "";
  const weight = section.number("weight", 0, 2 ** 31 - 1) ?? 0;
  if (prioritizeVerb !== "" && weight === 0) throw new SchedulerConfigError(`${section.path}.weight: must be positive with prioritizeVerb`);
  const managed = section.sections("managedResources", ["name", "ignoredByScheduler"]);
  const tls = tlsOf(section, directory);
  return {
    urlPrefix: urlPrefix.replace(/\/$/, ""),
    filterVerb: section.text("filterVerb") ?? "",
    preemptVerb: section.text("preemptVerb") ?? "",
    prioritizeVerb,
    bindVerb: section.text("bindVerb") ?? "",
    weight,
    timeoutMs: durationMs(section, "httpTimeout") || EXTENDER_TIMEOUT_MS,
    nodeCacheCapable: section.flag("nodeCacheCapable") ?? false,
    managedResources: managed.map((s) => s.text("name") ?? ""),
    ignoredResources: managed.filter((s) => s.flag("ignoredByScheduler")).map((s) => s.text("name") ?? ""),
    ...(tls === undefined ? {} : { tls }),
    ignorable: section.flag("ignorable") ?? false,
  };
}

const TLS_KEYS = ["insecure", "serverName", "certFile", "keyFile", "caFile", "certData", "keyData", "caData"];
function tlsOf(section: Section, directory: string): ClientTls | undefined {
  const settings = section.section("tlsConfig", TLS_KEYS);
  const pem = (name: string): string | undefined => {
    const data = settings?.text(`${name}Data`);
    if (data !== undefined) return Buffer.from(data, "base64").toString("utf8");
    const file = settings?.text(`${name}File`);
    return file === undefined ? undefined : readFileSync(resolve(directory, file), "utf8");
  };
  const [ca, cert, key, servername] = [pem("ca"), pem("cert"), pem("key"), settings?.text("serverName")];
  // Source: kube-scheduler trusts any certificate with enableHTTPS and no authorities.
  const isInsecure = settings?.flag("insecure") === true || (section.flag("enableHTTPS") === true && ca === undefined);
  if (settings === undefined && !isInsecure) return undefined;
  return {
    ...(ca === undefined ? {} : { ca }),
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key }),
    ...(servername === undefined ? {} : { servername }),
    ...(isInsecure ? { rejectUnauthorized: false } : {}),
  };
}
