import dns, { type LookupAddress, type LookupOptions } from "node:dns";
import { isIP, type LookupFunction } from "node:net";
import { nodeLookup, Resolver } from "./resolver.ts";

type Callback = Parameters<LookupFunction>[2];

const resolver = new Resolver();

/** These need no name server, so a cluster that uses only them starts no helper. */
const isImmediate = (hostname: string): boolean => !hostname || hostname === "localhost" || isIP(hostname) !== 0;

/** Use this as the `lookup` option of a connection. It behaves like `dns.lookup`, but a slow name delays neither other names nor the exit. */
export const lookup: LookupFunction = (hostname, options, callback) => {
  if (isImmediate(hostname)) return nodeLookup(hostname, options, callback);
  // The helper does not know this process's --dns-result-order.
  const { family = 0, hints = 0, order = dns.getDefaultResultOrder?.() } = options;
  resolver.resolve({ hostname, options: { family, hints, order, all: true } }).then(
    // The callback runs outside the promise, so that an exception in it is not turned into a rejection.
    (addresses) => process.nextTick(() => (options.all ? callback(null, addresses) : callback(null, ...firstOf(addresses)))),
    (error: NodeJS.ErrnoException) => process.nextTick(callback, error),
  );
};

const firstOf = ([first]: readonly LookupAddress[]): [string, number] => [first?.address ?? "", first?.family ?? 0];

/** Resolves to all addresses of a name, in the system's order. */
export const lookupAll = (hostname: string, options: LookupOptions = {}): Promise<LookupAddress[]> =>
  new Promise((resolve, reject) => {
    lookup(hostname, { ...options, all: true }, (error, addresses) => (error ? reject(error) : resolve(addresses as LookupAddress[])));
  });

const toOptions = (options: LookupOptions | number | undefined): LookupOptions =>
  typeof options === "number" ? { family: options } : (options ?? {});

function lookupWithCallback(hostname: string, ...rest: [Callback] | [LookupOptions | number, Callback]): void {
  if (rest.length === 1) lookup(hostname, {}, rest[0]);
  else lookup(hostname, toOptions(rest[0]), rest[1]);
}

async function lookupWithPromise(hostname: string, options?: LookupOptions | number): Promise<LookupAddress[] | LookupAddress | undefined> {
  const addresses = await lookupAll(hostname, toOptions(options));
  return toOptions(options).all ? addresses : addresses[0];
}

/**
 * Sends all lookups of this thread through `lookup`, including those of `listen` and grpc-js, which have no option for it. Each program
 * calls this first. Libraries do not, because the process belongs to their user.
 */
export function replaceNodeLookup(): void {
  Object.assign(dns, { lookup: lookupWithCallback });
  Object.assign(dns.promises, { lookup: lookupWithPromise });
}
