import { isIP } from "node:net";
import { type ConnectionOptions, checkServerIdentity } from "node:tls";

/**
 * Returns the options with which a client asks for a server by name and checks its certificate, as Go does. `tls.connect` sends no name by
 * default, and it throws for an IP address, which is only checked.
 */
export function serverNameOptions(name: string): Pick<ConnectionOptions, "servername" | "checkServerIdentity"> {
  if (isIP(name) === 0) return { servername: name };
  return { servername: "", checkServerIdentity: (_host, certificate) => checkServerIdentity(name, certificate) };
}
