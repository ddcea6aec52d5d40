/** `trimast run --chaos` sets this for its masters, to the JSON of a list of `InstancePorts`. */
export const INSTANCES_VARIABLE = "TRIMAST_CHAOS_INSTANCES";

/** The masters attribute each call at these ports to one process, so that the process need not identify itself. */
export interface InstancePorts {
  readonly name: string;
  /** Each master listens on the port at its index in the cluster's list of masters. */
  readonly ports: readonly number[];
}

export const readInstancePorts = (): readonly InstancePorts[] => JSON.parse(process.env[INSTANCES_VARIABLE] ?? "[]");

/** Maps each master's name to the URL at which it serves the instance. Only the port differs from its usual URL. */
export function toInstanceUrls(
  { ports }: InstancePorts,
  masters: readonly { readonly name: string; readonly clientUrls: readonly string[] }[],
): ReadonlyMap<string, string> {
  return new Map(masters.map(({ name, clientUrls: [url = ""] }, i) => [name, url.replace(/:\d+$/, `:${ports[i]}`)]));
}
