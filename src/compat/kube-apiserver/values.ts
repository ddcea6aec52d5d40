import { X509Certificate } from "node:crypto";
import { createSecureContext } from "node:tls";
import { readText } from "../../lib/host/text/index.ts";
import { certificatePems } from "../../lib/pki/codec/index.ts";
import { FlagError, type FlagName, type Flags } from "../apiserver-flags/index.ts";

// These helpers read and validate flag values of `trimast kube-apiserver`. They throw a FlagError that mentions the
// flag.

/** Runs `read`, and converts any error into a FlagError that mentions this flag. */
export function withFlagErrorContext<T>(name: FlagName, read: () => T): T {
  try {
    return read();
  } catch (error) {
    throw error instanceof FlagError ? error : new FlagError(`--${name}: ${(error as Error).message}`, "value", { cause: error });
  }
}

/** Applies `read` to the file that a flag points to. Returns undefined if the flag is empty. */
export function readFileFlag<T>(flags: Flags, name: FlagName, read: (path: string) => T): T | undefined {
  const path = flags.text(name);
  return path === "" ? undefined : withFlagErrorContext(name, () => read(path));
}

export function readChoice<const T extends string>(flags: Flags, name: FlagName, values: readonly T[]): T {
  const value = values.find((one) => one === flags.text(name));
  if (value === undefined) throw new FlagError(`--${name}=${flags.text(name)}: must be ${values.join(" or ")}`);
  return value;
}

/** The default upper limit for numeric flags. It is the longest delay that a Node.js timer supports, in milliseconds. */
const NUMBER_MAX = 2 ** 31 - 1;

export function readNumberInRange(flags: Flags, name: FlagName, min: number, max = NUMBER_MAX): number {
  const value = flags.number(name);
  if (value < min || value > max) throw new FlagError(`--${name}=${flags.text(name)} is too ${value < min ? "small" : "large"}`);
  return value;
}

/** Reads a file that must have at least one certificate, and returns them as PEM. */
export function readCertificates(path: string): string {
  const pems = certificatePems(readText(path));
  if (pems.length === 0) throw new Error(`${path} contains no PEM certificate`);
  return pems.map((pem) => new X509Certificate(pem).toString()).join("");
}

export interface KeyPair {
  readonly cert: string;
  readonly key: string;
}

/** Throws if the key is not the certificate's. */
export function readKeyPairFiles(certFile: string, keyFile: string): KeyPair {
  const pair = { cert: readCertificates(certFile), key: readText(keyFile) };
  try {
    createSecureContext(pair);
  } catch (error) {
    throw new Error(`${keyFile} is not the PEM key of ${certFile}: ${(error as Error).message}`);
  }
  return pair;
}

/** Returns undefined if neither flag is set. */
export function readKeyPairFlags(flags: Flags, cert: FlagName, key: FlagName): KeyPair | undefined {
  if ((flags.text(cert) === "") !== (flags.text(key) === "")) throw new FlagError(`--${cert} and --${key} must be specified together`);
  return readFileFlag(flags, cert, (path) => readKeyPairFiles(path, flags.text(key)));
}
