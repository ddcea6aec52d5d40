import { createSocket, type Socket } from "node:dgram";
import { FREE_PORTS, FREE_PORTS_FROM, PORT_BLOCK_SIZE, PORT_BLOCKS_HELD_MAX } from "../limits/index.ts";

/**
 * This module chooses free ports for local clusters. A port is bound some time after it is chosen, and by another
 * process, so a port without a listener may already be promised to another cluster. Processes therefore choose from
 * blocks that they reserve. The reservation is a UDP socket at the block's first port: on every platform only one
 * process can bind it, and it is released when that process exits.
 */

/** The blocks divide a range of `FREE_PORTS` consecutive ports, which begins at port `FREE_PORTS_FROM`. */
const BLOCK_COUNT = FREE_PORTS / PORT_BLOCK_SIZE;
/** The oldest reservation is first. */
const reservations: Socket[] = [];
/** Starting from the pid makes it unlikely that a new cluster gets the ports of one that was just stopped. */
let nextBlock = process.pid;

/**
 * Reserves a block in which all ports are free, and returns them, except for the first port, which holds the reservation. A block in
 * which any port is in use is skipped entirely. So if one master (control-plane process) of a cluster has crashed while others are
 * still running, its ports are not given to another cluster.
 */
export async function reservePortBlock(isFree: (port: number) => Promise<boolean>): Promise<readonly number[]> {
  for (let tried = 0; tried < BLOCK_COUNT; tried++) {
    const firstPort = FREE_PORTS_FROM + (nextBlock % BLOCK_COUNT) * PORT_BLOCK_SIZE;
    nextBlock++;
    if (hasCustomaryPort(firstPort)) continue;
    const reservation = await bindUdp(firstPort);
    if (reservation === "taken") continue;
    const ports = Array.from({ length: PORT_BLOCK_SIZE - 1 }, (_, i) => firstPort + 1 + i);
    if (await areAllFree(ports, isFree)) {
      if (reservation !== "unavailable") keepReservation(reservation);
      return ports;
    }
    if (reservation !== "unavailable") reservation.close();
  }
  throw new Error(`no ${PORT_BLOCK_SIZE} consecutive free ports from ${FREE_PORTS_FROM} to ${FREE_PORTS_FROM + FREE_PORTS - 1}`);
}

/** Clusters with fixed ports use those that end in 379, such as the default 22379, and may be started later. */
function hasCustomaryPort(firstPort: number): boolean {
  return Array.from({ length: PORT_BLOCK_SIZE }, (_, i) => firstPort + i).some((port) => port % 1_000 === 379);
}

async function areAllFree(ports: readonly number[], isFree: (port: number) => Promise<boolean>): Promise<boolean> {
  for (const port of ports) if (!(await isFree(port))) return false;
  return true;
}

function keepReservation(reservation: Socket): void {
  reservations.push(reservation);
  if (reservations.length > PORT_BLOCKS_HELD_MAX) reservations.shift()?.close();
}

/**
 * Returns "unavailable" if a sandbox forbids UDP. The cluster itself does not need UDP, so it then starts without a
 * reservation.
 */
function bindUdp(port: number): Promise<Socket | "taken" | "unavailable"> {
  return new Promise((resolve) => {
    const socket = createSocket("udp4").unref();
    const fail = (error: NodeJS.ErrnoException): void => {
      socket.close();
      resolve(error.code === "EADDRINUSE" ? "taken" : "unavailable");
    };
    socket.once("error", fail);
    socket.bind({ address: "127.0.0.1", port, exclusive: true }, () => {
      socket.off("error", fail).on("error", () => {});
      resolve(socket);
    });
  });
}
