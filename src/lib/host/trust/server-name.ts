import { isIP } from "node:net";
import { type ConnectionOptions, checkServerIdentity } from "node:tls";

/** Returns the name to send as SNI, or "" for none. Node.js throws for an IP address, and Go's servers refuse a trailing dot. */
export const toServerName = (host: string): string => (isIP(host) === 0 ? host.replace(/\.$/, "") : "");

/** Returns the TLS options that send `name` as SNI and verify the certificate against it. `tls.connect` sends no SNI by default. */
export function serverNameOptions(name: string): Pick<ConnectionOptions, "servername" | "checkServerIdentity"> {
  const servername = toServerName(name);
  if (servername !== "") return { servername };
  return { servername, checkServerIdentity: (_host, certificate) => checkServerIdentity(name, certificate) };
}
