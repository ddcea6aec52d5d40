/** Returns the file descriptor of a server or a connection, or undefined if Node has none (on Windows). */
export function descriptorOf(server: object): number | undefined {
  const { fd } = (server as { readonly _handle?: { readonly fd?: number } })._handle ?? {};
  return fd === undefined || fd < 0 ? undefined : fd;
}
