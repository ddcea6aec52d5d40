import { isIP } from "node:net";
import type { Endpoint } from "../index.ts";
import { lookupAll } from "../lookup/index.ts";

/** Errors of an address that this machine has in a file of names and not on a device: ::1 without IPv6. */
const ABSENT: ReadonlySet<string | undefined> = new Set(["EADDRNOTAVAIL", "EAFNOSUPPORT"]);

/** Opens a server at every address that the endpoint's name has: clients may find `localhost` at 127.0.0.1 or at ::1. */
export async function openAtEachAddress<T extends { close(): Promise<void> }>(
  endpoint: Endpoint,
  open: (at: Endpoint) => Promise<T>,
): Promise<readonly T[]> {
  const opened: T[] = [];
  let absent: unknown;
  for (const at of await addressesOf(endpoint)) {
    try {
      opened.push(await open(at));
    } catch (error) {
      if (ABSENT.has((error as NodeJS.ErrnoException).code)) absent = error;
      else {
        await Promise.all(opened.map((server) => server.close()));
        throw error;
      }
    }
  }
  if (opened.length === 0) throw absent;
  return opened;
}

async function addressesOf(endpoint: Endpoint): Promise<readonly Endpoint[]> {
  // A port that the system chooses would be another one at each address.
  if (endpoint.kind !== "tcp" || endpoint.port === 0 || isIP(endpoint.host) !== 0) return [endpoint];
  const found = await lookupAll(endpoint.host).catch(() => []);
  const addresses = [...new Set(found.map(({ address }) => address))];
  return addresses.length === 0 ? [endpoint] : addresses.map((host) => ({ ...endpoint, host }));
}
