import { createServer, type Server, type Socket } from "node:net";

export type ListenAt = { readonly host: string; readonly port: number } | { readonly fd: number };
/** What a server can listen with. */
export type TakenAddress = Server | { readonly fd: number };

/**
 * Takes an address before anything is made for it. Masters try so ten times a second while another one has the address that they share: a TLS server for
 * each attempt took 30 MB of memory a minute. `serve` listens with what it gets; when it fails, the address is free again.
 */
export async function withAddress<T>(at: ListenAt, serve: (taken: TakenAddress) => Promise<T>): Promise<T> {
  if ("fd" in at) return serve(at);
  const server = await bound(at);
  try {
    return await serve(server);
  } catch (error) {
    server.close();
    throw error;
  }
}
const bound = ({ host, port }: { readonly host: string; readonly port: number }): Promise<Server> =>
  new Promise((resolve, reject) => {
    const server = createServer();
    server.once("error", reject);
    server.listen({ host, port }, () => resolve(server));
  });

/** A listener on `::` sees IPv4 clients at mapped addresses. Audit logs and forwarded headers need the usual form. */
export const clientAddressOf = ({ remoteAddress = "" }: Socket): string => remoteAddress.replace(/^::ffff:(?=\d+\.)/, "");
