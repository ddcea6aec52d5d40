import type { X509Certificate } from "node:crypto";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { type Clock, DelayedTask, type Log, pause } from "../../lib/host/index.ts";
import { masterDirectory, pkiDirectory, readClusterFile } from "../directory/index.ts";
import { CERTIFICATE_CHECK_INTERVAL_MS, CLOCK_JUMP_MS, CLOCK_POLL_MS, CLOCK_WAIT_MS_MAX, RENEW_BEFORE_MS } from "../limits/index.ts";
import type { ClusterSpec } from "../settings/index.ts";
import { prepareCertificates } from "./machine-pki.ts";
import { isValidForAtLeast, readCertificate } from "./pki-files.ts";

// Masters renew their own TLS certificates in the background. Because validity depends on the wall clock, this module
// also detects clock jumps, and waits for a clock that is behind.

/**
 * Renews certificates that expire soon, and returns true if any was renewed. Running processes reload the files without
 * a restart. Any master that uses this data directory may call this. `cluster` is the spec that this process was
 * started with.
 */
export function renewIfDue(dataDir: string, cluster: ClusterSpec): boolean {
  const dueCount = countDueForRenewal(pkiDirectory(dataDir));
  if (dueCount === 0) return false;
  prepareOwnCertificates(dataDir, cluster);
  // Compare counts, because leftover certificates from earlier settings are never renewed and stay due forever.
  return countDueForRenewal(pkiDirectory(dataDir)) < dueCount;
}
/** Prepares the certificates of the masters that have their data in this directory. */
export function prepareOwnCertificates(dataDir: string, cluster: ClusterSpec): void {
  const spec = readClusterFile(dataDir)?.spec ?? cluster;
  const localMasters = spec.masters.filter(({ name }) => existsSync(masterDirectory(dataDir, name)));
  prepareCertificates(dataDir, spec, localMasters);
}
/** A damaged certificate appears as undefined. */
function readCertificates(directory: string): readonly (X509Certificate | undefined)[] {
  const files = existsSync(directory) ? readdirSync(directory).filter((name) => name.endsWith(".crt")) : [];
  return files.map((file) => readCertificate(readFileSync(join(directory, file), "utf8")));
}
/** Damaged certificates count too, because they are also reissued. */
const countDueForRenewal = (directory: string): number =>
  readCertificates(directory).filter((cert) => cert === undefined || !isValidForAtLeast(cert, RENEW_BEFORE_MS)).length;

/**
 * Returns the earliest expiry of this machine's certificates. Returns undefined if there are no certificates, or if they
 * cannot be read.
 */
export function findEarliestExpiry(dataDir: string): Date | undefined {
  try {
    const expiries = readCertificates(pkiDirectory(dataDir)).flatMap((cert) => (cert === undefined ? [] : [Date.parse(cert.validTo)]));
    return expiries.length === 0 ? undefined : new Date(Math.min(...expiries));
  } catch {
    return undefined;
  }
}

/** Returns the latest notBefore time of this machine's certificates if it is in the future, and otherwise undefined. */
export function futureNotBefore(dataDir: string): Date | undefined {
  try {
    const notBeforeTimes = readCertificates(pkiDirectory(dataDir)).flatMap((cert) =>
      cert === undefined ? [] : [Date.parse(cert.validFrom)],
    );
    const lastMs = Math.max(...notBeforeTimes);
    return lastMs > Date.now() ? new Date(lastMs) : undefined;
  } catch {
    return undefined;
  }
}

export const SET_CLOCK_ADVICE = "set the clock: timedatectl set-ntp true";

/**
 * Waits, for a limited time, until the certificates become valid. It changes nothing on disk. A machine without a clock
 * battery boots with a date in the past, until NTP corrects it.
 */
export async function waitForClock(
  { dataDir, clock, log }: Omit<CertificateRenewalOptions, "cluster">,
  signal?: AbortSignal,
): Promise<void> {
  const validFrom = futureNotBefore(dataDir)?.toISOString();
  if (validFrom === undefined) return;
  log.warn("waiting for the clock: the certificates are not valid yet", { validFrom, atMostMs: CLOCK_WAIT_MS_MAX, fix: SET_CLOCK_ADVICE });
  for (const untilMs = clock.monotonicMs() + CLOCK_WAIT_MS_MAX; clock.monotonicMs() < untilMs;) {
    await pause(clock, CLOCK_POLL_MS);
    if (signal?.aborted) return;
    if (futureNotBefore(dataDir) === undefined) return log.info("the clock has reached the start of the certificates' validity");
  }
  // The caller does the reissuing.
  log.warn("the clock was not set: reissuing the certificates to cover both the current date and their original validity", {
    validFrom,
    fix: SET_CLOCK_ADVICE,
  });
}

export interface CertificateRenewalOptions {
  readonly dataDir: string;
  readonly cluster: ClusterSpec;
  readonly clock: Clock;
  readonly log: Log;
}
/** Polls the clock, and checks the certificates periodically or as soon as the wall clock jumps. */
export function startCertificateRenewal({ dataDir, cluster, clock, log }: CertificateRenewalOptions): { stop(): void } {
  const stopped = new AbortController();
  const readOffsetMs = (): number => clock.wallMs() - clock.monotonicMs();
  let lastCheck = { atMs: clock.monotonicMs(), offsetMs: readOffsetMs() };
  const renewalTask = new DelayedTask({
    clock,
    // If the CA's key is on another machine, an operator must renew the certificates. The error explains how.
    onError: (error) => log.warn("certificates expire soon and cannot be renewed", { why: error.message, fix: adviceFromError(error) }),
    rerunDelayMs: CLOCK_POLL_MS,
    // The task always returns false, which means "not finished", so it runs again every CLOCK_POLL_MS.
    run: async () => {
      const jumpMs = Math.round(readOffsetMs() - lastCheck.offsetMs);
      if (Math.abs(jumpMs) > CLOCK_JUMP_MS) log.warn("the clock has jumped", { byMs: jumpMs });
      else if (clock.monotonicMs() - lastCheck.atMs < CERTIFICATE_CHECK_INTERVAL_MS) return false;
      lastCheck = { atMs: clock.monotonicMs(), offsetMs: readOffsetMs() };
      await waitForClock({ dataDir, clock, log }, stopped.signal);
      if (!stopped.signal.aborted && renewIfDue(dataDir, cluster)) log.info("certificates renewed", { directory: pkiDirectory(dataDir) });
      return false;
    },
  });
  renewalTask.scheduleAfter(CLOCK_POLL_MS);
  return {
    stop: () => {
      stopped.abort();
      renewalTask.stop();
    },
  };
}
const adviceFromError = (error: Error): string | undefined => ("fix" in error && typeof error.fix === "string" ? error.fix : undefined);
