import type { Socket as UdpSocket } from "node:dgram";
import type { Socket } from "node:net";
import type { ProgramOptions, ProgramResult } from "../../lib/host/programs/index.ts";

/** IPv4 address and port. */
export interface AddressAndPort {
  readonly address: string;
  readonly port: number;
}
export interface Listener {
  /** The chosen one, if it was asked for port 0. */
  readonly port: number;
  /** Ends no connection that stands. */
  close(): void;
}
export interface ListenOptions {
  /** Also accepts connections to other addresses that the packet filter hands to it: each socket's local address is what its client asked for. */
  readonly isTransparent?: boolean;
}

export type ReservedPorts = () => readonly number[];
export const NO_PORTS: ReservedPorts = () => [];

/**
 * The network that counts as a machine's for its pods: where their links end, and services are answered. Its connections may be half open: each side
 * says for itself when it has said all.
 */
export interface NodeNetwork {
  /** True if it is the machine's: its ports are open to all that can reach the machine. */
  readonly isMachine: boolean;
  /** TCP ports of the machine that nothing opens for pods or services, even while their programs are down. */
  readonly reservedPorts: ReservedPorts;
  /** Runs a program inside; rejects with ProgramError as `runProgram`. */
  run(command: readonly string[], options?: ProgramOptions): Promise<ProgramResult>;
  /** As `run`, but every exit code is a result. */
  try(command: readonly string[], options?: ProgramOptions): Promise<ProgramResult>;
  listen(at: AddressAndPort, accept: (socket: Socket) => void, options?: ListenOptions): Promise<Listener>;
  bindUdp(at: AddressAndPort): Promise<UdpSocket>;
  connect(to: AddressAndPort): Promise<Socket>;
  close(): void;
}

/** Resolves when the connection stands. */
export function connected(socket: Socket, timeoutMs: number): Promise<Socket> {
  return new Promise((resolve, reject) => {
    const fail = (error: Error): void => {
      socket.destroy();
      reject(error);
    };
    const late = (): void => fail(Object.assign(new Error(`no connection within ${timeoutMs} ms`), { code: "ETIMEDOUT" }));
    socket.setTimeout(timeoutMs, late);
    socket.once("error", fail);
    socket.once("connect", () => {
      socket.setTimeout(0);
      socket.off("timeout", late);
      socket.off("error", fail);
      resolve(socket);
    });
  });
}
/** A service that is gone answers at once; one that is overloaded may take a few attempts of TCP. */
export const CONNECT_MS = 10_000;
