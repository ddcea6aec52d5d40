import { dnsLabelErrors, dnsSubdomainErrors } from "../../../../kube/meta/index.ts";
import type { Section } from "../../authentication/index.ts";
import { type PodSecurityPolicy, type PodSecuritySettings, readLevel, readVersion } from "../index.ts";
import type { Source } from "./config.ts";
import { versioned } from "./versioned.ts";

const VERSIONS = ["v1", "v1beta1", "v1alpha1"].map((version) => `pod-security.admission.config.k8s.io/${version}`);
const MODES = ["enforce", "audit", "warn"] as const;

export function podSecurityOf(source: Source): PodSecuritySettings {
  const top = versioned(source, "PodSecurityConfiguration", VERSIONS, ["defaults", "exemptions"]);
  const defaults = top.section(
    "defaults",
    MODES.flatMap((mode) => [mode, `${mode}-version`]),
  );
  const exemptions = top.section("exemptions", ["usernames", "namespaces", "runtimeClasses"]);
  return {
    defaults: Object.fromEntries(MODES.map((mode) => [mode, levelIn(defaults, mode)])) as unknown as PodSecurityPolicy,
    exempt: {
      usernames: namesIn(exemptions, "usernames", () => []),
      namespaces: namesIn(exemptions, "namespaces", (name) => dnsLabelErrors(name, false)),
      runtimeClasses: namesIn(exemptions, "runtimeClasses", (name) => dnsSubdomainErrors(name, false)),
    },
  };
}
function levelIn(defaults: Section, mode: string): PodSecurityPolicy["enforce"] {
  const level = readLevel(defaults.text(mode) || "privileged");
  const version = readVersion(defaults.text(`${mode}-version`) || "latest");
  if (level === undefined || level === "invalid") return defaults.refuseField(mode, "write privileged, baseline or restricted");
  if (version === undefined || version === "invalid")
    return defaults.refuseField(`${mode}-version`, "write latest, or a version such as v1.36");
  return { level, version };
}
function namesIn(exemptions: Section, key: string, errorsOf: (name: string) => readonly string[]): ReadonlySet<string> {
  const names = exemptions.texts(key);
  for (const [i, name] of names.entries()) {
    const [wrong] = errorsOf(name);
    if (wrong !== undefined) exemptions.refuseField(`${key}[${i}]`, `${name}: ${wrong}`);
    if (names.indexOf(name) !== i) exemptions.refuseField(`${key}[${i}]`, `${name} is there twice`);
  }
  return new Set(names);
}
