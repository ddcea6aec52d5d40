import { execFile } from "node:child_process";
import { closeSync, existsSync, fdatasyncSync, mkdtempSync, openSync, rmSync, statfsSync, writeSync } from "node:fs";
import { createServer } from "node:net";
import { cpus, freemem, platform, release, totalmem } from "node:os";
import { join } from "node:path";
import { detectClusterKind, isRemoteMaster, listLiveMasters, readClusterFile } from "../../cluster/directory/index.js";
import { statusOf } from "../../cluster/members/index.js";
import { describePortOwner, findPortsInUse, ownerOfPort } from "../../cluster/processes/index.js";
import { advise, type ClusterSpec, defaultClusterSpec, VERSION } from "../../cluster/settings/index.js";
import { classifyWriteFailure, existingFolder } from "../../lib/host/folders/index.js";
import { configuredProxy, type Protocol } from "../../lib/host/proxy/index.js";
import { observeWholeCluster } from "../observe/index.js";

/** An fdatasync that takes longer than this makes every write slow. */
const SLOW_SYNC_MS = 10;
const SYNC_PROBES = 20;

/** The level "bad" means that a start would fail. */
export type Finding = { readonly level: "ok" | "warn" | "bad"; readonly text: string };
const good = (text: string): Finding => ({ level: "ok", text });
const careful = (text: string): Finding => ({ level: "warn", text });

export interface DoctorOptions {
  readonly dataDir: string;
  /** The variables that configure proxies are read from here. */
  readonly env: NodeJS.ProcessEnv;
}

export async function diagnose({ dataDir, env }: DoctorOptions): Promise<readonly Finding[]> {
  return [
    good(`trimast v${VERSION}, node ${process.version}, ${platform()} ${release()} ${process.arch}`),
    nodeVersion(),
    good(`${cpus().length} processors, ${gigabytes(totalmem())} memory, ${gigabytes(freemem())} free`),
    clock(),
    disk(dataDir),
    await openFiles(),
    await ipv6(),
    proxies(env),
    ...(await ports(dataDir)),
    await running(dataDir),
    ...(await forContainers()),
  ];
}

/** The node that runs containers is optional, so nothing here keeps the masters from starting. */
async function forContainers(): Promise<readonly Finding[]> {
  const { checkMachine } = await import("../../node/containers/index.js");
  const checks = await checkMachine();
  const works = checks.flatMap(({ level, text }) => (level === "ok" ? [text] : []));
  const rest = checks.filter(({ level }) => level !== "ok");
  const why = { bad: "no containers: ", limited: "containers: " } as const;
  return [
    ...(works.length === 0 ? [] : [good(`for containers: ${works.join(", ")}`)]),
    ...rest.map(({ level, text, fix }) =>
      careful(`${level === "ok" ? "" : why[level]}${text}${fix === undefined ? "" : `   fix: ${asRoot(fix)}`}`),
    ),
  ];
}
const asRoot = (command: string): string => (process.getuid?.() === 0 ? command : `sudo ${command}`);

const gigabytes = (bytes: number): string => `${(bytes / 1024 ** 3).toFixed(1)} GB`;

function nodeVersion(): Finding {
  const [major = 0, minor = 0] = process.versions.node.split(".").map(Number);
  // Earlier versions cannot `require` an ES module, such as jose.
  const enough = major === 20 ? minor >= 19 : major > 22 || (major === 22 && minor >= 12);
  return enough
    ? good("Node is new enough (20.19)")
    : { level: "bad", text: `Node ${process.versions.node} is not enough: 20.19 or later, or 22.12 or later is needed` };
}

/** No decision depends on the wall clock. One that is far from this program's build date is surely wrong. */
function clock(): Finding {
  const now = new Date();
  return now.getFullYear() < 2025 ? careful(`the clock says ${now.toISOString()}`) : good(`clock ${now.toISOString()}`);
}

/** Measures fdatasync, because every acknowledged write waits for one. */
function disk(dataDir: string): Finding {
  const place = existingFolder(dataDir);
  try {
    return diskSpeed(place);
  } catch (error) {
    if (classifyWriteFailure(error) === undefined) throw error;
    return { level: "bad", text: `disk: nothing can be written in ${place}: ${(error as Error).message}` };
  }
}
function diskSpeed(place: string): Finding {
  const directory = mkdtempSync(join(place, ".trimast-doctor-"));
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
    const free = statfsSync(directory);
    const text = `disk: fdatasync ${median.toFixed(2)} ms (median), ${(sorted.at(-1) ?? 0).toFixed(2)} ms (slowest); ${gigabytes(free.bavail * free.bsize)} free`;
    return median > SLOW_SYNC_MS ? careful(`${text}: every write waits for it`) : good(text);
  } finally {
    rmSync(directory, { recursive: true, force: true });
  }
}

function openFiles(): Promise<Finding> {
  if (platform() === "win32") return Promise.resolve(good("open files: no limit to look at"));
  return new Promise((resolve) => {
    execFile("/bin/sh", ["-c", "ulimit -n"], (error, stdout) => {
      const limit = stdout.trim();
      if (error) resolve(careful("open files: limit unknown"));
      else
        resolve(
          limit !== "unlimited" && Number(limit) < 1_024
            ? careful(`open files: ${limit} (raise it: ulimit -n 65536)`)
            : good(`open files: ${limit}`),
        );
    });
  });
}

function ipv6(): Promise<Finding> {
  return new Promise((resolve) => {
    const server = createServer();
    server.once("error", () => resolve(good("IPv6 loopback: no (IPv4 is enough)")));
    server.listen({ host: "::1", port: 0 }, () => server.close(() => resolve(good("IPv6 loopback: yes"))));
  });
}

const PROXY_USES = { https: "registries", http: "registries without TLS", grpc: "stores that --endpoints names" } as const;

function proxies(env: NodeJS.ProcessEnv): Finding {
  const uses = Object.entries(PROXY_USES).flatMap(([protocol, use]) => {
    const proxy = configuredProxy(protocol as Protocol, env);
    if (proxy === undefined) return [];
    const url = URL.canParse(proxy) ? new URL(proxy) : undefined;
    const isUsable = url?.protocol === "http:" || (url?.protocol === "https:" && protocol !== "grpc");
    // The URL may contain a password.
    return [
      { isUsable, text: `${use}: ${url === undefined ? "no URL" : `${url.protocol}//${url.host}`}${isUsable ? "" : " (not supported)"}` },
    ];
  });
  if (uses.length === 0) return good("no proxies");
  const text = `proxies for ${uses.map((use) => use.text).join("; for ")}. Trimast reaches this machine and its cluster directly; kubectl does so only for loopback and NO_PROXY`;
  return uses.every((use) => use.isUsable) ? good(text) : careful(`${text}   fix: name a proxy as http://HOST:PORT`);
}

async function ports(dataDir: string): Promise<readonly Finding[]> {
  const file = readClusterFile(dataDir);
  const spec: ClusterSpec = file?.spec ?? defaultClusterSpec(3);
  const here = spec.masters.filter((master) => !isRemoteMaster(dataDir, master));
  const taken = await findPortsInUse(here);
  if (taken.length === 0)
    return [
      good(
        `ports free: ${here
          .flatMap((m) => [...m.clientUrls, ...m.peerUrls])
          .map((url) => url.replace(/^http:\/\//, ""))
          .join(", ")}`,
      ),
    ];
  const living = file === undefined ? [] : listLiveMasters(file);
  // Where the system does not tell which process has a port, a master that answers has its own.
  const answering = new Set((await Promise.all(living.map(async (m) => ((await statusOf(m)) ? [m.name] : [])))).flat());
  return taken.map((t) => {
    const owner = ownerOfPort(t.port);
    const isOurs = owner === undefined ? answering.has(t.member) : living.some((m) => m.pid === owner.pid);
    if (isOurs) return good(`port ${t.port}: ${t.member}, which runs`);
    return careful(
      `port ${t.port} (${t.member}) is used by ${describePortOwner(t.port)}: ${advise("portInUse", detectClusterKind(dataDir))}`,
    );
  });
}

async function running(dataDir: string): Promise<Finding> {
  if (!existsSync(join(dataDir, "cluster.json"))) return good(`no cluster in ${dataDir}`);
  const { quorum } = await observeWholeCluster(dataDir);
  return good(`cluster in ${dataDir}: ${quorum.up} of ${quorum.members} up, leader ${quorum.leader ?? "none"}`);
}
