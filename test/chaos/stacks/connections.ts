import { readFileSync } from "node:fs";

const POLL_MS = 100;
const ESTABLISHED = "01";

function listPeers(port: number): string[] {
  const local = `0100007F:${port.toString(16).toUpperCase().padStart(4, "0")}`;
  const rows = readFileSync("/proc/net/tcp", "utf8").split("\n");
  return rows.flatMap((row) => {
    const [, address, peer = "", state] = row.includes(local) ? row.trim().split(" ") : [];
    return address === local && state === ESTABLISHED ? [peer] : [];
  });
}

/**
 * Counts the new connections to a port on loopback, until the returned function is called. It samples the kernel's table, because a relay
 * that counted would change the timing of the frames. It can miss a connection that lasts less than POLL_MS.
 */
export function countConnections(port: number): () => number {
  const peers = new Set(listPeers(port));
  const before = peers.size;
  const timer = setInterval(() => {
    for (const peer of listPeers(port)) peers.add(peer);
  }, POLL_MS);
  return () => {
    clearInterval(timer);
    return peers.size - before;
  };
}
