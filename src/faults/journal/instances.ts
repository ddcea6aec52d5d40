import { COMMAND_INSTANCE } from "../table/index.ts";

/** `trimast run --chaos` sets this for its masters, to the JSON of a list of `InstancePorts`. */
export const INSTANCES_VARIABLE = "TRIMAST_CHAOS_INSTANCES";

/** The masters attribute each call at these ports to one process, so that the process need not identify itself. */
export interface InstancePorts {
  readonly name: string;
  /** Each master listens on the port at its index in the cluster's list of masters. */
  readonly ports: readonly number[];
  /** The relay listens on these, and forwards to `ports`. */
  readonly relayPorts?: readonly number[];
  /** If the store has TLS, the relay ends it. A master then accepts a connection at `ports` only if it begins with this secret. */
  readonly relaySecret?: string;
}

/**
 * The relay sends this as one line of JSON, after a master has greeted it with one byte. It says what the client's TLS handshake has
 * proven, and the client's own bytes follow.
 */
export interface RelayPreface {
  readonly secret: string;
  readonly commonName?: string | undefined;
  readonly certificateName?: string | undefined;
  readonly serverName?: string | undefined;
}

export interface InstanceAddress {
  /** The master listens here. */
  readonly url: string;
  /** The instance connects here. */
  readonly clientUrl: string;
}

export const readInstancePorts = (): readonly InstancePorts[] => JSON.parse(process.env[INSTANCES_VARIABLE] ?? "[]");

interface Master {
  readonly name: string;
  readonly clientUrls: readonly string[];
  readonly serving?: { readonly grpcServer?: string };
}

/** A Unix socket has no port, and the server of grpc-js takes a client's name only from TLS that it has ended itself. */
const canBeRelayed = ({ clientUrls: [url = ""], serving }: Master): boolean =>
  /^https?:.*:\d+$/.test(url) && !(url.startsWith("https:") && serving?.grpcServer === "grpc-js");

/** Maps each master's name to its addresses for the instance, which differ from its usual URL only in the port. */
export function toInstanceAddresses(
  { name: instance, ports, relayPorts }: InstancePorts,
  masters: readonly Master[],
): ReadonlyMap<string, InstanceAddress> {
  const isRelayed = relayPorts !== undefined && masters.every(canBeRelayed);
  if (instance === COMMAND_INSTANCE && !isRelayed) return new Map();
  return new Map(
    masters.map(({ name, clientUrls: [usual = ""] }, i) => {
      const withPort = (port: number | undefined): string => usual.replace(/:\d+$/, `:${port}`);
      return [name, { url: withPort(ports[i]), clientUrl: withPort((isRelayed ? relayPorts : ports)[i]) }];
    }),
  );
}
