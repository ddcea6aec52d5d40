import { createHmac, timingSafeEqual } from "node:crypto";
import { existsSync, readlinkSync } from "node:fs";
import { connect, type NetConnectOpts, type Socket } from "node:net";
import { PROOF_WAIT_MS } from "./limits.ts";
import { type AdmitSocket, isLoopback } from "./socket-owner.ts";
import { readOrCreateUserKey } from "./user-key.ts";

/*
 * A store port without TLS admits local clients by their OS user. Looking up the owner of a client's socket is slow, so a store member
 * that connects over loopback sends a proof that it runs as the same user as the listener.
 *
 * The proof is an HMAC with a secret key, which is in a file that only this user can read. The HMAC covers:
 * - The connection's two addresses, so that the proof is useless on any other connection, such as a relayed one.
 * - The monotonic time at which the client dialled. The listener accepts only times after it bound its port. A process that listened on
 *   the port earlier therefore cannot replay a proof that it received.
 *
 * Another user can also listen on the port of a member that is down. The listener therefore responds with a proof of its own, over the same
 * addresses and time, and the dialling member reads nothing from a listener that has neither that proof nor an admitted owner.
 */

const TIME_BYTES = 8;
const HMAC_BYTES = 32;
const PROOF_BYTES = TIME_BYTES + HMAC_BYTES;
/** The proof is sent at the end of the client's first write, as an HTTP/2 frame of an unassigned type, which older versions ignore. */
const FRAME_HEADER = Buffer.from([0, 0, PROOF_BYTES, 0xf7, 0, 0, 0, 0, 0]);

const formatEndpoint = (address = "", port = 0): string => `${address.replace("::ffff:", "")} ${port}`;
const localEnd = (socket: Socket): string => formatEndpoint(socket.localAddress, socket.localPort);
const remoteEnd = (socket: Socket): string => formatEndpoint(socket.remoteAddress, socket.remotePort);

/**
 * Returns the IDs of this process's Linux namespaces. The HMAC covers them too, because addresses and monotonic times are comparable only
 * within the same namespaces. Older kernels have no time namespaces.
 */
const namespaces = (): readonly string[] =>
  ["/proc/self/ns/net", "/proc/self/ns/time"].map((path) => (existsSync(path) ? readlinkSync(path) : ""));

/** `from` and `to` are the addresses of the dialling and of the listening end. `side` keeps one end's proof from serving as the other's. */
function buildProofFrame(from: string, to: string, dialledNs: bigint, ...side: readonly "listener"[]): Buffer | undefined {
  const key = readOrCreateUserKey();
  if (key === undefined) return undefined;
  const time = Buffer.alloc(TIME_BYTES);
  time.writeBigUInt64BE(dialledNs);
  const signed = [...namespaces(), from, to, dialledNs, ...side].join("\n");
  return Buffer.concat([FRAME_HEADER, time, createHmac("sha256", key).update(signed).digest()]);
}

function findProofFrame(firstChunk: Buffer): { readonly frame: Buffer; readonly dialledNs: bigint } | undefined {
  const offset = firstChunk.indexOf(FRAME_HEADER);
  const end = offset + FRAME_HEADER.length + PROOF_BYTES;
  if (offset < 0 || end > firstChunk.length) return undefined;
  return { frame: firstChunk.subarray(offset, end), dialledNs: firstChunk.readBigUInt64BE(offset + FRAME_HEADER.length) };
}

const isSameFrame = (expected: Buffer | undefined, frame: Buffer | undefined): boolean =>
  expected !== undefined && frame !== undefined && timingSafeEqual(expected, frame);

const DIAL_TIMES = new WeakMap<Socket, bigint>();

/** Connects, and appends the proof to the first write. The caller must write the HTTP/2 preface in the same event loop iteration. */
export function connectWithProof(options: NetConnectOpts): Socket {
  const dialledNs = process.hrtime.bigint();
  const socket = connect(options);
  DIAL_TIMES.set(socket, dialledNs);
  // The proof needs the local port, which is known only once connected. Hold back the caller's data until then, to send both together.
  socket.cork();
  return socket.once("connect", () => {
    const frame = isLoopback(socket.remoteAddress ?? "") ? buildProofFrame(localEnd(socket), remoteEnd(socket), dialledNs) : undefined;
    if (frame !== undefined && socket.writable) socket.write(frame);
    socket.uncork();
  });
}

function hasProof(socket: Socket, firstChunk: Buffer, boundNs: bigint): boolean {
  const proof = findProofFrame(firstChunk);
  if (proof === undefined || proof.dialledNs <= boundNs || proof.dialledNs > process.hrtime.bigint()) return false;
  return isSameFrame(buildProofFrame(remoteEnd(socket), localEnd(socket), proof.dialledNs), proof.frame);
}

/** Appends the listener's proof to its first write, which the caller must have scheduled with `process.nextTick`. */
export function respondWithProof(socket: Socket, firstChunk: Buffer): void {
  const dialledNs = findProofFrame(firstChunk)?.dialledNs;
  const frame = dialledNs === undefined ? undefined : buildProofFrame(remoteEnd(socket), localEnd(socket), dialledNs, "listener");
  if (frame === undefined) return;
  socket.cork();
  process.nextTick(() => {
    if (socket.writable) socket.write(frame);
    socket.uncork();
  });
}

/**
 * Passes the data of a dialled socket to `receive` once the listener is known to be admitted, and otherwise destroys the socket. A member of
 * another admitted user, or of an earlier release, sends no valid proof, so the owner of its socket is looked up. TLS needs neither check.
 */
export function receiveFromAdmittedListener(socket: Socket, admit: AdmitSocket | undefined, receive: (chunk: Buffer) => void): void {
  const dialledNs = DIAL_TIMES.get(socket);
  if (admit === undefined || dialledNs === undefined) return void socket.on("data", receive);
  socket.once("data", (firstChunk: Buffer) => {
    const begin = (): void => {
      socket.on("data", receive).resume();
      receive(firstChunk);
    };
    const expected = buildProofFrame(localEnd(socket), remoteEnd(socket), dialledNs, "listener");
    if (isSameFrame(expected, findProofFrame(firstChunk)?.frame)) return begin();
    socket.pause();
    void admit(socket).then((rejectionReason) => {
      if (rejectionReason !== undefined) socket.destroy(new Error(`the process that listens there is not trusted: ${rejectionReason}`));
      else if (!socket.destroyed) begin();
    });
  });
}

/**
 * Returns a check that accepts a connection with a valid proof, and otherwise falls back to `admitBySocketOwner`. Both checks resolve
 * to undefined to accept the connection, or to the reason for rejecting it. No data is consumed from the socket.
 * Call this function after the port is bound, because it takes the current time as the time of the bind.
 */
export function admitByProof(admitBySocketOwner: AdmitSocket): AdmitSocket {
  const boundNs = process.hrtime.bigint();
  return (socket) =>
    new Promise((resolve) => {
      let hasFallenBack = false;
      const finish = (rejectionReason: string | undefined): void => {
        clearTimeout(timer);
        socket.off("readable", peek);
        resolve(rejectionReason);
      };
      const fallBackToSocketOwner = (): void => {
        if (!hasFallenBack) void admitBySocketOwner(socket).then(finish);
        hasFallenBack = true;
      };
      const peek = (): void => {
        const firstChunk = socket.read() as Buffer | null;
        if (firstChunk === null) return finish("the connection is gone");
        socket.unshift(firstChunk);
        if (hasProof(socket, firstChunk, boundNs)) finish(undefined);
        else fallBackToSocketOwner();
      };
      const timer = setTimeout(fallBackToSocketOwner, PROOF_WAIT_MS).unref();
      socket.once("readable", peek);
    });
}
