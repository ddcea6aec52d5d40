import type { Socket } from "node:net";

// The relay holds back a client's TLS handshake until the master has responded. These are the parts that the store and the API share.

/** The relay must not end a handshake that a client is willing to wait for. This is the longest delay that a timer takes. */
export const HANDSHAKE_MS_MAX = 2 ** 31 - 1;
const HELD_BYTES_MAX = 64 * 1_024;

/** This is the same for a socket and for the TLS within it. */
export const toAddressKey = ({ remoteAddress, remotePort }: Socket): string => `${remoteAddress} ${remotePort}`;

/** Waits for the master without consuming the client's bytes. A socket that is not read would never show that its client has given up. */
export async function holdClient(tcp: Socket, masterResponse: Promise<unknown>): Promise<void> {
  let held = Buffer.alloc(0);
  const keep = (bytes: Buffer): void => {
    held = Buffer.concat([held, bytes]);
    if (held.length > HELD_BYTES_MAX) tcp.pause();
  };
  const giveUp = (): void => void tcp.destroy();
  tcp.on("data", keep).on("end", giveUp).resume();
  await masterResponse;
  tcp.pause().off("data", keep).off("end", giveUp).unshift(held);
}
