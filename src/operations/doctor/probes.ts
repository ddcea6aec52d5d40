import { execFile } from "node:child_process";
import { closeSync, existsSync, fdatasyncSync, mkdtempSync, openSync, rmSync, statfsSync, writeSync } from "node:fs";
import { createServer } from "node:net";
import { cpus, freemem, platform, release, totalmem } from "node:os";
import { join } from "node:path";
import { clusterFilePath, detectClusterKind, isRemoteMaster, listLiveMasters, readClusterFile } from "../../cluster/directory/index.ts";
import { RunsInOtherContainer } from "../../cluster/lock/index.ts";
import { type ClusterView, findApiProblems, findComponentProblems, isHealthy, listAlarms, statusOf } from "../../cluster/members/index.ts";
import { describePortOwner, findPortsInUse, ownerOfPort } from "../../cluster/processes/index.ts";
import { advise, type ClusterSpec, defaultClusterSpec, VERSION } from "../../cluster/settings/index.ts";
import { classifyWriteFailure, existingFolder } from "../../lib/host/folders/index.ts";
import { configuredProxy, type Protocol } from "../../lib/host/proxy/index.ts";
import { withApiState } from "../observe/api/index.ts";
import { observeWholeCluster } from "../observe/index.ts";
import { findLocalUserWarnings } from "./local-users.ts";

// Implements the checks of `trimast doctor`, which reports whether this machine can run masters (control-plane processes) and containers.

/** An fdatasync that takes longer than this makes every write slow. */
const SLOW_SYNC_MS = 10;
const SYNC_PROBES = 20;

/** The level "bad" means that a start would fail. */
export type Finding = { readonly level: "ok" | "warn" | "bad"; readonly text: string };
const ok = (text: string): Finding => ({ level: "ok", text });
const warn = (text: string): Finding => ({ level: "warn", text });

export interface DoctorOptions {
  readonly dataDir: string;
  /** The variables that configure proxies are read from here. */
  readonly env: NodeJS.ProcessEnv;
}

export async function diagnose({ dataDir, env }: DoctorOptions): Promise<readonly Finding[]> {
  return [
    ok(`trimast v${VERSION}, node ${process.version}, ${platform()} ${release()} ${process.arch}`),
    ok(`${cpus().length} processors, ${gigabytes(totalmem())} memory, ${gigabytes(freemem())} free`),
    checkClock(),
    checkDisk(dataDir),
    await checkOpenFileLimit(),
    await checkIpv6(),
    ...(await findLocalUserWarnings(dataDir)).map(warn),
    checkProxies(env),
    ...(await checkPorts(dataDir)),
    ...(await describeCluster(dataDir)),
    ...(await checkContainerSupport()),
  ];
}

/** Missing support for containers is only a warning, because the masters can run without it. */
async function checkContainerSupport(): Promise<readonly Finding[]> {
  const { checkMachine } = await import("../../node/containers/index.ts");
  const checks = await checkMachine();
  const passed = checks.filter(({ level }) => level === "ok").map(({ text }) => text);
  const findings = passed.length === 0 ? [] : [ok(`for containers: ${passed.join(", ")}`)];
  for (const { level, text, fix } of checks) {
    if (level === "ok") continue;
    const prefix = level === "bad" ? "no containers" : "containers";
    const advice = fix === undefined ? "" : `   fix: ${asRoot(fix)}`;
    findings.push(warn(`${prefix}: ${text}${advice}`));
  }
  return findings;
}

const asRoot = (command: string): string => (process.getuid?.() === 0 ? command : `sudo ${command}`);

const gigabytes = (bytes: number): string => `${(bytes / 1024 ** 3).toFixed(1)} GB`;

/** Warns if the clock shows a year before this program was written. */
function checkClock(): Finding {
  const now = new Date();
  return now.getFullYear() < 2025 ? warn(`the clock says ${now.toISOString()}`) : ok(`clock ${now.toISOString()}`);
}

/** Measures fdatasync, because every acknowledged write waits for one. */
function checkDisk(dataDir: string): Finding {
  const folder = existingFolder(dataDir);
  try {
    return measureSyncLatency(folder);
  } catch (error) {
    if (classifyWriteFailure(error) === undefined) throw error;
    return { level: "bad", text: `disk: nothing can be written in ${folder}: ${(error as Error).message}` };
  }
}

function measureSyncLatency(parent: string): Finding {
  const directory = mkdtempSync(join(parent, ".trimast-doctor-"));
  try {
    const file = openSync(join(directory, "sync"), "w");
    const times: number[] = [];
    for (let i = 0; i < SYNC_PROBES; i++) {
      writeSync(file, Buffer.alloc(512, i));
      const began = performance.now();
      fdatasyncSync(file);
      times.push(performance.now() - began);
    }
    closeSync(file);
    const sorted = times.sort((a, b) => a - b);
    const median = sorted[Math.floor(sorted.length / 2)] ?? 0;
    const slowest = sorted.at(-1) ?? 0;
    const { bavail, bsize } = statfsSync(directory);
    const text = `disk: fdatasync ${median.toFixed(2)} ms (median), ${slowest.toFixed(2)} ms (slowest); ${gigabytes(bavail * bsize)} free`;
    return median > SLOW_SYNC_MS ? warn(`${text}: every write waits for it`) : ok(text);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function checkOpenFileLimit(): Promise<Finding> {
  if (platform() === "win32") return Promise.resolve(ok("open files: no limit to look at"));
  return new Promise((resolve) => {
    execFile("/bin/sh", ["-c", "ulimit -n"], (error, stdout) => {
      const limit = stdout.trim();
      if (error) return resolve(warn("open files: limit unknown"));
      const isTooLow = limit !== "unlimited" && Number(limit) < 1_024;
      resolve(isTooLow ? warn(`open files: ${limit} (raise it: ulimit -n 65536)`) : ok(`open files: ${limit}`));
    });
  });
}

function checkIpv6(): Promise<Finding> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(ok("IPv6 loopback: no (IPv4 is enough)")));
    server.listen({ host: "::1", port: 0 }, () => server.close(() => resolve(ok("IPv6 loopback: yes"))));
  });
}

/** Describes what Trimast connects to with each protocol. */
const PROXY_USES = { https: "registries", http: "registries without TLS", grpc: "stores that --endpoints names" } as const;

function checkProxies(env: NodeJS.ProcessEnv): Finding {
  const uses = Object.entries(PROXY_USES).flatMap(([protocol, use]) => {
    const proxy = configuredProxy(protocol as Protocol, env);
    if (proxy === undefined) return [];
    const url = URL.canParse(proxy) ? new URL(proxy) : undefined;
    const isUsable = url?.protocol === "http:" || (url?.protocol === "https:" && protocol !== "grpc");
    // Show only the scheme and the host, because the URL may contain a password.
    const shownUrl = url === undefined ? "no URL" : `${url.protocol}//${url.host}`;
    return [{ isUsable, text: `${use}: ${shownUrl}${isUsable ? "" : " (not supported)"}` }];
  });
  if (uses.length === 0) return ok("no proxies");
  const text = `proxies for ${uses.map((use) => use.text).join("; for ")}. Trimast reaches this machine and its cluster directly; kubectl does so only for loopback and NO_PROXY`;
  return uses.every((use) => use.isUsable) ? ok(text) : warn(`${text}   fix: name a proxy as http://HOST:PORT`);
}

async function checkPorts(dataDir: string): Promise<readonly Finding[]> {
  const file = readClusterFile(dataDir);
  const spec: ClusterSpec = file?.spec ?? defaultClusterSpec(3);
  const localMasters = spec.masters.filter((master) => !isRemoteMaster(dataDir, master));
  const portsInUse = await findPortsInUse(localMasters);
  if (portsInUse.length === 0) {
    const addresses = localMasters.flatMap((m) => [...m.clientUrls, ...m.peerUrls]).map((url) => url.replace(/^http:\/\//, ""));
    return [ok(`ports free: ${addresses.join(", ")}`)];
  }

  const liveMasters = file === undefined ? [] : listLiveMasters(file);
  const statuses = await Promise.all(liveMasters.map((master) => statusOf(master)));
  const respondingNames = new Set(liveMasters.filter((_, i) => statuses[i]).map((m) => m.name));
  return portsInUse.map(({ port, member }) => {
    const owner = ownerOfPort(port);
    // If the OS does not report the port's owner, assume that a responding master owns the ports configured for it.
    const isUsedByMaster = owner === undefined ? respondingNames.has(member) : liveMasters.some((m) => m.pid === owner.pid);
    if (isUsedByMaster) return ok(`port ${port}: ${member}, which runs`);
    return warn(`port ${port} (${member}) is used by ${describePortOwner(port)}: ${advise("portInUse", detectClusterKind(dataDir))}`);
  });
}

async function describeCluster(dataDir: string): Promise<readonly Finding[]> {
  if (!existsSync(clusterFilePath(dataDir))) return [ok(`no cluster in ${dataDir}`)];
  const observed = await observeWholeCluster(dataDir).catch((error) =>
    error instanceof RunsInOtherContainer ? error : Promise.reject(error),
  );
  if (observed instanceof RunsInOtherContainer) return [warn(`${observed.message}, so the cluster's state is unknown`)];
  const view = await withApiState(dataDir, observed);
  const problems = [findApiProblems, findComponentProblems].flatMap((find) => find(view, detectClusterKind(dataDir)));
  return [judgeCluster(view), ...problems.map(({ what, fix }) => warn(`${what}   fix: ${fix}`))];
}

/** A faulty cluster is only a warning here, because the exit code of `doctor` is about the machine. */
export function judgeCluster(view: ClusterView): Finding {
  const { dataDir, quorum } = view;
  const alarms = listAlarms(view).map((alarm) => `, alarm ${alarm}`);
  const text = `cluster in ${dataDir}: ${quorum.up} of ${quorum.members} up, leader ${quorum.leader ?? "none"}${alarms.join("")}`;
  return isHealthy(view) && findApiProblems(view, detectClusterKind(dataDir)).length === 0
    ? ok(text)
    : warn(`${text}   details: trimast status`);
}
