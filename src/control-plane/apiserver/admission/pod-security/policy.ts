import { type FieldError, invalid } from "../../../../kube/meta/index.ts";
import { BASELINE } from "./baseline.ts";
import type { Check, PodParts, Violation } from "./check.ts";
import { RESTRICTED } from "./restricted.ts";

type Level = "privileged" | "baseline" | "restricted";
export interface LevelVersion {
  readonly level: Level;
  /** Minor of 1; Infinity is "latest". */
  readonly version: number;
}
export interface Policy {
  readonly enforce: LevelVersion;
  readonly audit: LevelVersion;
  readonly warn: LevelVersion;
}

const LEVELS: readonly Level[] = ["privileged", "baseline", "restricted"];
const PREFIX = "pod-security.kubernetes.io/";
const LATEST = Number.POSITIVE_INFINITY;
const PRIVILEGED: LevelVersion = { level: "privileged", version: LATEST };
export const ALL_PRIVILEGED: Policy = { enforce: PRIVILEGED, audit: PRIVILEGED, warn: PRIVILEGED };
export const strictness = (level: Level): number => LEVELS.indexOf(level);
export const levelText = ({ level, version }: LevelVersion): string => `${level}:${version === LATEST ? "latest" : `v1.${version}`}`;

/** What a namespace's labels say, and `defaults` for the others. An invalid level to enforce is the strictest one. */
export function policyOf(
  labels: Readonly<Record<string, string>> | undefined,
  defaults: Policy = ALL_PRIVILEGED,
): {
  readonly policy: Policy;
  readonly errors: readonly FieldError[];
} {
  const errors: FieldError[] = [];
  const one = (mode: keyof Policy): LevelVersion => {
    const [name, versionName] = [`${PREFIX}${mode}`, `${PREFIX}${mode}-version`];
    const [level, version] = [readLevel(labels?.[name]), readVersion(labels?.[versionName])];
    if (level === "invalid") errors.push(invalid(at(name), labels?.[name] ?? "", NO_LEVEL));
    if (version === "invalid") errors.push(invalid(at(versionName), labels?.[versionName] ?? "", NO_VERSION));
    return {
      level: level === "invalid" ? (mode === "enforce" ? "restricted" : "privileged") : (level ?? defaults[mode].level),
      version: version === "invalid" ? LATEST : (version ?? defaults[mode].version),
    };
  };
  const [enforce, audit, warn] = [one("enforce"), one("audit"), one("warn")];
  const isStricter = readLevel(labels?.[`${PREFIX}enforce`]) === enforce.level && strictness(enforce.level) > strictness(warn.level);
  if (labels?.[`${PREFIX}warn`] !== undefined || !isStricter) return { policy: { enforce, audit, warn }, errors };
  // Templates of pods that would be refused later cause warnings, too.
  const version = labels?.[`${PREFIX}warn-version`] === undefined ? enforce.version : warn.version;
  return { policy: { enforce, audit, warn: { level: enforce.level, version } }, errors };
}
const at = (label: string): string => `metadata.labels[${label}]`;
export const NO_LEVEL = `must be one of ${LEVELS.join(", ")}`;
export const NO_VERSION = 'must be "latest" or "v1.x"';
export function readLevel(text: string | undefined): Level | "invalid" | undefined {
  return text === undefined ? undefined : (LEVELS.find((level) => level === text) ?? "invalid");
}
export function readVersion(text: string | undefined): number | "invalid" | undefined {
  if (text === undefined) return undefined;
  if (text === "latest") return LATEST;
  const match = /^v1\.(0|[1-9]\d{0,8})$/.exec(text);
  return match ? Number(match[1]) : "invalid";
}

function running(check: Check, version: number): ((pod: PodParts) => Violation | undefined) | undefined {
  return check.versions.filter((v) => v.since <= version).at(-1)?.run;
}
/** The pod's violations of this level and version, in the order of the checks. */
export function violations(policy: LevelVersion, pod: PodParts): readonly Violation[] {
  if (policy.level === "privileged") return [];
  const strict = policy.level === "restricted" ? RESTRICTED.filter((c) => running(c, policy.version) !== undefined) : [];
  const replaced = new Set(strict.map((c) => c.replaces));
  const checks = [...BASELINE.filter((c) => !replaced.has(c.id)), ...strict];
  return checks.flatMap((c) => running(c, policy.version)?.(pod) ?? []);
}
export const violationText = (all: readonly Violation[]): string =>
  all.map((v) => (v.detail === "" ? v.reason : `${v.reason} (${v.detail})`)).join(", ");
