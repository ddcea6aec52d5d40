import type { Socket } from "node:net";
import { setTimeout as sleep } from "node:timers/promises";
import type { Log } from "../index.ts";
import { socketsOfContainers } from "./containers.ts";
import { OWNER_BURST_MS, OWNER_PAUSE_MS_MAX, OWNER_SHARE, OWNER_WARNING_MS } from "./limits.ts";
import { type ListClientUsers, listWithLsof, listWithNetstat, OWN_WINDOWS_USER, toConnection } from "./socket-programs.ts";
import { type AddressPairs, findClients, type ReadTable, readSocketTable, toAddressPairs } from "./socket-table.ts";

/** Resolves to undefined if the connection is allowed, otherwise to the reason for refusing it. */
export type AdmitSocket = (socket: Socket) => Promise<string | undefined>;

/** Users that may connect over loopback, besides root and the user that runs this process; "*" for all. */
export type AllowedUsers = readonly (number | "*")[];

/** The libraries and `try` have no flag for the list. The masters of a cluster ignore this variable, or any shell could open them unnoticed. */
const ALLOWED_USERS_VARIABLE = "TRIMAST_ALLOWED_USERS";
const OPEN_TO_ALL = `use certificates (spec.tls), or admit every local user with --allowed-users '*' (for try and the libraries, ${ALLOWED_USERS_VARIABLE}='*')`;

export function readAllowedUsers(): AllowedUsers {
  const names = (process.env[ALLOWED_USERS_VARIABLE] ?? "").split(",").map((name) => name.trim());
  const wrong = names.find((name) => !/^(\*|\d{0,10})$/.test(name));
  if (wrong !== undefined) throw new TypeError(`${ALLOWED_USERS_VARIABLE} has ${JSON.stringify(wrong)}: write users' numbers, or "*"`);
  return names.filter((name) => name !== "").map((name) => (name === "*" ? name : Number(name)));
}

/**
 * All users of a machine share its loopback addresses, and the store requires no credentials: connections of other users are refused.
 * So is a connection whose user cannot be found. Returns undefined when all users are allowed.
 */
export function createLocalUserFilter(
  configured: AllowedUsers | undefined,
  log: Log,
  owners: Owners = process.platform === "linux" ? new SocketOwners() : createProgramOwners(),
  onRefusedUser?: (reason: string) => void,
): AdmitSocket | undefined {
  const allowed = configured ?? [];
  if (allowed.includes("*")) return undefined;
  const me = process.platform === "win32" ? OWN_WINDOWS_USER : process.getuid?.();
  const refuseUnknown = createUnknownUserRefusal(log);
  return async (socket) => {
    if (!isGuarded(socket)) return undefined;
    const owner = await owners.ownerOf(socket).catch((error: unknown) => ({ failure: String(error) }));
    if (owner === undefined) return refuseUnknown(owners.source.notFound, "debug");
    if ("failure" in owner) {
      const refusal = refuseUnknown(`${owners.source.name} failed: ${owner.failure}`, "warn");
      onRefusedUser?.(refusal);
      return refusal;
    }
    const { user, isContained } = owner;
    if (allowed.includes(user)) return undefined;
    const fix = "allow the user with --allowed-users or spec.allowedUsers, or use certificates (spec.tls)";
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
  const fix = `run trimast doctor; ${OPEN_TO_ALL}`;
  let nextWarningMs = 0;
  return (why, level) => {
    const shouldWarn = level === "warn" && performance.now() >= nextWarningMs;
    if (shouldWarn) nextWarningMs = performance.now() + OWNER_WARNING_MS;
    log[shouldWarn ? "warn" : "debug"]("refused a local connection whose user is unknown", { why, fix });
    return `the connection is gone, or its user cannot be told: ${why}; ${OPEN_TO_ALL}`;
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
interface Lookup<Address> {
  readonly address: Address;
  resolve(owner: SocketOwner | undefined): void;
  reject(error: unknown): void;
}

interface OwnerSource<Address> {
  /** These two texts are for the reason of a refusal. */
  readonly name: string;
  readonly notFound: string;
  /** This is called immediately, because a socket forgets its addresses when it closes. */
  toAddress(socket: Socket): Address;
  /** Resolves the lookups whose owners it finds. */
  scan(lookups: readonly Lookup<Address>[]): Promise<void>;
}

interface Owners {
  readonly source: { readonly name: string; readonly notFound: string };
  ownerOf(socket: Socket): Promise<SocketOwner | undefined>;
}

/**
 * Finds the user at the other end of a loopback connection. A scan takes several milliseconds however few connections there are, so one
 * scan serves all pending lookups. Under constant load, there is a pause between scans.
 */
class BatchedOwners<Address> implements Owners {
  readonly source: OwnerSource<Address>;
  /** Lookups that wait for the next scan, because the running one may already have passed their rows. */
  readonly #waiting: Lookup<Address>[] = [];
  #isScanning = false;
  /** Time that may be spent at once; it grows back slowly. */
  #budgetMs = OWNER_BURST_MS;
  #countedMs = performance.now();

  constructor(source: OwnerSource<Address>) {
    this.source = source;
  }

  /** Resolves to undefined if the source does not list the client, and rejects if it cannot be read. */
  ownerOf(socket: Socket): Promise<SocketOwner | undefined> {
    return new Promise((resolve, reject) => {
      this.#waiting.push({ address: this.source.toAddress(socket), resolve, reject });
      if (!this.#isScanning) void this.#scanWhileAnyWait();
    });
  }

  async #scanWhileAnyWait(): Promise<void> {
    this.#isScanning = true;
    while (this.#waiting.length > 0) {
      const lookups = this.#waiting.splice(0);
      const startedMs = performance.now();
      await this.source.scan(lookups).catch((error: unknown) => {
        for (const { reject } of lookups) reject(error);
      });
      // The remaining lookups have an unknown owner.
      for (const { resolve } of lookups) resolve(undefined);
      const pauseMs = this.#spend(startedMs);
      if (pauseMs > 0) await sleep(pauseMs);
    }
    this.#isScanning = false;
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

/** Finds owners in Linux's connection tables. */
export class SocketOwners extends BatchedOwners<AddressPairs> {
  constructor(readTable: ReadTable = readSocketTable, readContained = socketsOfContainers) {
    super({
      name: "reading /proc",
      notFound: "/proc/net/tcp lists no open client for it",
      toAddress: toAddressPairs,
      async scan(lookups) {
        // Read the processes before the connection table: a socket that the table still lists was open during that read. In the other
        // order, a client that closes in between would have no owner.
        const contained = await readContained();
        const addresses = lookups.map(({ address }) => address);
        for await (const { index, uid: user, inode } of findClients(addresses, readTable))
          lookups[index]?.resolve({ user, isContained: contained.has(inode) });
      },
    });
  }
}

/** Finds owners with the programs of macOS or Windows. They run beside this thread, which goes on serving. */
export const createProgramOwners = (listUsers: ListClientUsers = process.platform === "win32" ? listWithNetstat : listWithLsof): Owners =>
  new BatchedOwners({
    name: "listing the connections",
    notFound: "this port answers only the user who runs it",
    toAddress: toConnection,
    async scan(lookups) {
      const users = await listUsers(lookups.map(({ address }) => address));
      for (const { address, resolve } of lookups) {
        const user = users.get(address.key);
        if (user !== undefined) resolve({ user, isContained: false });
      }
    },
  });
