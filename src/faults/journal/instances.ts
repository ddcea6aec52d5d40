/** `trimast run --chaos` sets this for its masters, to the JSON of a list of `InstancePorts`. */
export const INSTANCES_VARIABLE = "TRIMAST_CHAOS_INSTANCES";

/** This stands for a command without replicas. It has ports of its own only because their member list must name the relay. */
export const COMMAND_INSTANCE = "";

/** The masters attribute each call at these ports to one process, so that the process need not identify itself. */
export interface InstancePorts {
  readonly name: string;
  /** Each master listens on the port at its index in the cluster's list of masters. */
  readonly ports: readonly number[];
  /** The relay listens on these, and forwards to `ports`. */
  readonly relayPorts?: readonly number[];
}

export interface InstanceAddress {
  /** The master listens here. */
  readonly url: string;
  /** The instance connects here. */
  readonly clientUrl: string;
}

export const readInstancePorts = (): readonly InstancePorts[] => JSON.parse(process.env[INSTANCES_VARIABLE] ?? "[]");

/** Maps each master's name to its addresses for the instance, which differ from its usual URL only in the port. */
export function toInstanceAddresses(
  { name: instance, ports, relayPorts }: InstancePorts,
  masters: readonly { readonly name: string; readonly clientUrls: readonly string[] }[],
): ReadonlyMap<string, InstanceAddress> {
  // The relay cannot read a store's TLS, and a Unix socket has no port.
  const isRelayed = relayPorts !== undefined && masters.every(({ clientUrls: [url = ""] }) => /^http:.*:\d+$/.test(url));
  if (instance === COMMAND_INSTANCE && !isRelayed) return new Map();
  return new Map(
    masters.map(({ name, clientUrls: [usual = ""] }, i) => {
      const withPort = (port: number | undefined): string => usual.replace(/:\d+$/, `:${port}`);
      return [name, { url: withPort(ports[i]), clientUrl: withPort((isRelayed ? relayPorts : ports)[i]) }];
    }),
  );
}
