const PORTS: Readonly<Record<string, number>> = { "https:": 443, "http:": 80 };

/** Host and port that a URL leads to. An IPv6 address is without its brackets, as sockets take it. */
export function parseHostAndPort(text: string | URL): { readonly host: string; readonly port: number } {
  const url = typeof text === "string" ? new URL(text) : text;
  return { host: url.hostname.replace(/^\[|\]$/g, ""), port: url.port === "" ? (PORTS[url.protocol] ?? 0) : Number(url.port) };
}
