import { execFileSync } from "node:child_process";
import { networkInterfaces } from "node:os";
import { has } from "./etcd.ts";

/** Why a test cannot run on this machine; undefined if it can. */
export type Missing = string | undefined;

/** Programs that take no `--version`. */
const VERSION_ARGUMENTS: Readonly<Record<string, readonly string[]>> = {
  etcdctl: ["version"],
  kubectl: ["version", "--client"],
  openssl: ["version"],
  go: ["version"],
  busybox: ["true"],
  coredns: ["-version"],
};

export const notInstalled = (program: string): string => `${program} is not installed`;

export function missingProgram(...programs: readonly string[]): Missing {
  const absent = programs.find((program) => !has(program, VERSION_ARGUMENTS[program]));
  return absent === undefined ? undefined : notInstalled(absent);
}
/** Like `missingProgram`, but the caller has already checked whether the program exists. */
export const missingUnless = (isThere: unknown, program: string): Missing => (isThere ? undefined : notInstalled(program));
export const missingRoot = (): Missing => (process.platform === "linux" && process.getuid?.() === 0 ? undefined : "needs root on Linux");
export const missingLinux = (): Missing => (process.platform === "linux" ? undefined : "needs Linux");

/** A second etcdctl, newer than the distribution's. */
export const NEW_ETCDCTL = process.env["ETCDCTL_NEW"];
export function missingNewEtcdctl(minor: number): Missing {
  const version = NEW_ETCDCTL === undefined ? "" : execFileSync(NEW_ETCDCTL, ["version"], { encoding: "utf8" });
  return Number(/version: 3\.(\d+)/.exec(version)?.[1]) >= minor ? undefined : `needs an etcdctl of 3.${minor} or later: ETCDCTL_NEW`;
}

export const missingIpv6 = (): Missing =>
  Object.values(networkInterfaces()).some((addresses) => addresses?.some(({ address }) => address === "::1"))
    ? undefined
    : "needs IPv6 on loopback";
