import type { Socket } from "node:net";
import type { Log } from "../index.js";
import { socketsOfContainers } from "./containers.js";
import { OWNER_BURST_MS, OWNER_PAUSE_MS_MAX, OWNER_SHARE, OWNER_WARNING_MS } from "./limits.js";
import { type AddressPairs, findClients, type ReadTable, readSocketTable, toAddressPairs } from "./socket-table.js";

/** Resolves to undefined if the connection is allowed, otherwise to the reason for refusing it. */
export type AdmitSocket = (socket: Socket) => Promise<string | undefined>;

/** Users that may connect over loopback, besides root and the user that runs this process; "*" for all. */
export type AllowedUsers = readonly (number | "*")[];

/**
 * All users of a machine share its loopback addresses, and the store requires no credentials: connections of other users are refused.
 * So is a connection whose user cannot be found. Returns undefined when all users are allowed, or on a system that does not name the
 * owners of sockets.
 */
export function createLocalUserFilter(
  allowed: AllowedUsers,
  log: Log,
  owners: SocketOwners = new SocketOwners(),
  onRefusedUser?: (reason: string) => void,
): AdmitSocket | undefined {
  const me = process.getuid?.();
  if (process.platform !== "linux" || me === undefined || allowed.includes("*")) return undefined;
  const refuseUnknown = createUnknownUserRefusal(log);
  return async (socket) => {
    if (!isGuarded(socket)) return undefined;
    const owner = await owners.ownerOf(socket).catch((error: unknown) => ({ failure: String(error) }));
    if (owner === undefined) return refuseUnknown("/proc/net/tcp lists no open client for it", "debug");
    if ("failure" in owner) return refuseUnknown(`reading /proc failed: ${owner.failure}`, "warn");
    const { user, isContained } = owner;
    if (allowed.includes(user)) return undefined;
    const fix = "allow the user with spec.allowedUsers, or use certificates (spec.tls)";
    const isOtherUser = user !== me && user !== 0;
    // A container that shares the machine's network shares its users' numbers too.
    if (!isOtherUser && !isContained) return undefined;
    const reason = isOtherUser
      ? `this port answers user ${me} and root, not user ${user}: ${fix}`
      : `this port answers no containers without credentials, as user ${user} neither: ${fix}`;
    onRefusedUser?.(reason);
    return reason;
  };
}

/**
 * Returns a function that logs a refusal and returns its text. A client that has already closed is no reason for a warning, because every
 * port probe does that. Warnings are throttled, because refused clients reconnect.
 */
function createUnknownUserRefusal(log: Log): (why: string, level: "debug" | "warn") => string {
  const fix = 'run trimast doctor; certificates (spec.tls) or spec.allowedUsers: ["*"] make this check unnecessary';
  let nextWarningMs = 0;
  return (why, level) => {
    const shouldWarn = level === "warn" && performance.now() >= nextWarningMs;
    if (shouldWarn) nextWarningMs = performance.now() + OWNER_WARNING_MS;
    log[shouldWarn ? "warn" : "debug"]("refused a local connection whose user is unknown", { why, fix });
    return `the connection is gone, or its user cannot be told: ${why}`;
  };
}

/**
 * The local address decides, because a client chooses its source address, and a reset connection no longer has one. Unix sockets have no
 * addresses, and are protected by their file mode.
 */
const isGuarded = ({ localAddress = "", remoteAddress = "", destroyed }: Socket): boolean =>
  destroyed || isLoopback(localAddress) || isLoopback(remoteAddress);
export const isLoopback = (address: string): boolean => address === "::1" || /^(?:::ffff:)?127\./.test(address);

interface SocketOwner {
  readonly user: number;
  /** A process in a container has it. */
  readonly isContained: boolean;
}
interface Lookup {
  readonly socket: AddressPairs;
  resolve(owner: SocketOwner | undefined): void;
  reject(error: unknown): void;
}

/**
 * Finds the user at the other end of a loopback connection in the system's connection tables. A scan takes several milliseconds however
 * few connections there are, so one scan serves all pending lookups. Under constant load, there is a pause between scans.
 */
export class SocketOwners {
  readonly #readTable: ReadTable;
  readonly #readContained: typeof socketsOfContainers;
  /** Lookups that wait for the next scan, because the running one may already have passed their rows. */
  readonly #waiting: Lookup[] = [];
  #isScanning = false;
  /** Time that may be spent at once; it grows back slowly. */
  #budgetMs = OWNER_BURST_MS;
  #countedMs = performance.now();

  constructor(readTable: ReadTable = readSocketTable, readContained = socketsOfContainers) {
    this.#readTable = readTable;
    this.#readContained = readContained;
  }

  /** Resolves to undefined if the tables do not list the client, and rejects if they cannot be read. */
  ownerOf(socket: Socket): Promise<SocketOwner | undefined> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ socket: toAddressPairs(socket), resolve, reject });
      if (!this.#isScanning) void this.#scanWhileAnyWait();
    });
  }

  async #scanWhileAnyWait(): Promise<void> {
    this.#isScanning = true;
    while (this.#waiting.length > 0) {
      const lookups = this.#waiting.splice(0);
      const startedMs = performance.now();
      await this.#scan(lookups).catch((error: unknown) => {
        for (const { reject } of lookups) reject(error);
      });
      // The remaining lookups have an unknown owner.
      for (const { resolve } of lookups) resolve(undefined);
      const pauseMs = this.#spend(startedMs);
      if (pauseMs > 0) await new Promise((resolve) => setTimeout(resolve, pauseMs));
    }
    this.#isScanning = false;
  }
  async #scan(lookups: readonly Lookup[]): Promise<void> {
    // Read the processes before the connection table: a socket that the table still lists was open during that read. In the other order, a
    // client that closes in between would have no owner.
    const contained = await this.#readContained();
    const sockets = lookups.map(({ socket }) => socket);
    for await (const { index, uid: user, inode } of findClients(sockets, this.#readTable))
      lookups[index]?.resolve({ user, isContained: contained.has(inode) });
  }
  /** Accounts for the time of a scan, and returns how long the next one has to wait. */
  #spend(startedMs: number): number {
    const nowMs = performance.now();
    const grownMs = (nowMs - this.#countedMs) * OWNER_SHARE;
    const leftMs = Math.min(OWNER_BURST_MS, this.#budgetMs + grownMs) - (nowMs - startedMs);
    this.#budgetMs = Math.max(leftMs, -OWNER_PAUSE_MS_MAX * OWNER_SHARE);
    this.#countedMs = nowMs;
    return Math.max(0, -this.#budgetMs / OWNER_SHARE);
  }
}
