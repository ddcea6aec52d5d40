import { timingSafeEqual } from "node:crypto";
import type { Socket } from "node:net";
import type { RelayPreface } from "../../../faults/journal/index.ts";
import type { Secure } from "../../../store/etcd/rpc/index.ts";

// Under `trimast run --chaos`, the relay ends a client's TLS with this master's own settings, so that it can see the calls. This takes the
// place of the handshake on the ports behind the relay.

const PREFACE_BYTES_MAX = 4_096;
const LINE_FEED = 10;

function parsePreface(line: Buffer, secret: string): RelayPreface | undefined {
  try {
    const preface = JSON.parse(line.toString()) as RelayPreface;
    return timingSafeEqual(Buffer.from(preface.secret), Buffer.from(secret)) ? preface : undefined;
  } catch {
    return undefined;
  }
}

function readPreface(socket: Socket, onLine: (line: Buffer) => void): void {
  let bytes = Buffer.alloc(0);
  const onReadable = (): void => {
    bytes = Buffer.concat([bytes, (socket.read() as Buffer | null) ?? Buffer.alloc(0)]);
    const end = bytes.indexOf(LINE_FEED);
    if (end < 0) return void (bytes.length > PREFACE_BYTES_MAX && socket.destroy());
    socket.removeListener("readable", onReadable);
    socket.unshift(bytes.subarray(end + 1));
    // The stream must notice that the listener is gone before another one is added.
    setImmediate(() => onLine(bytes.subarray(0, end)));
  };
  socket.on("readable", onReadable);
}

export const acceptRelay =
  (secret: string): Secure =>
  (secured) => ({
    take: (socket) => {
      // The relay lets its client's handshake go on only now, so a paused master stays silent for the client.
      socket.write(Buffer.of(LINE_FEED));
      readPreface(socket, (line) => {
        const preface = parsePreface(line, secret);
        if (preface === undefined || socket.destroyed) return void socket.destroy();
        secured(Object.assign(socket, { servername: preface.serverName }), preface.commonName, preface.certificateName);
      });
    },
    close: () => {},
  });
