import { CIPHER_SUITES, type TlsVersion } from "../../lib/host/index.ts";
import { parseGoDuration } from "./duration.ts";
import { type FlagForm, InvalidValue } from "./key.ts";

const form = <T>(kind: FlagForm<T>["kind"], read: FlagForm<T>["read"]): FlagForm<T> => ({ kind, read });
const isTrue = (value: string): boolean => /^(1|t|true)$/i.test(value);
const listOf = (value: string): readonly string[] => value.split(",").filter((item) => item !== "");
const trimmed = (value: string): readonly string[] => listOf(value).map((item) => item.trim());

/** How etcd's flags write values, and what it answers to wrong ones. */
export const text = form("string", (value) => value);
/** As for etcd, a file named "" is none. */
export const file = form("string", (value) => value || undefined);
export const texts = form("string", listOf);
export const origins = form("string", trimmed);
export const hostNames = form("string", (value) => trimmed(value).map((name) => name.toLowerCase()));
export const boolean = form("bool", isTrue);
export const number = form("number", Number);
export const milliseconds = number;
export const seconds: FlagForm<number> = { kind: "number", read: (value) => Number(value) * 1_000, write: (ms) => ms / 1_000 };
export const duration: FlagForm<number> = { kind: "duration", read: parseGoDuration, write: (ms) => `${ms}ms` };
/** 0 is the default size; below it the quota is off. */
export const quota = form("number", (value) =>
  Number(value) === 0 ? undefined : Number(value) < 0 ? Number.MAX_SAFE_INTEGER : Number(value),
);

const DAYS_A_YEAR = 365;
export const years = form("number", (value) => Number(value) * DAYS_A_YEAR);
export const tlsVersion = form<TlsVersion>("string", (value) => {
  if (value === "") return undefined;
  if (value === "TLS1.2" || value === "TLS1.3") return value === "TLS1.2" ? "TLSv1.2" : "TLSv1.3";
  return new InvalidValue(`unexpected TLS version "${value}" (must be one of: TLS1.2, TLS1.3)`, "TLS1.2");
});
export const cipherSuites = form("string", (value) => {
  const unknown = listOf(value).find((name) => !CIPHER_SUITES.includes(name));
  return unknown === undefined ? listOf(value) : new InvalidValue(`unexpected TLS cipher suite "${unknown}"`, CIPHER_SUITES[0]);
});

export const flagName = (key: string): string => key.replace(/[A-Z]/g, (letter) => `-${letter.toLowerCase()}`);
