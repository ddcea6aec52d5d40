import { once } from "node:events";
import type { Socket } from "node:net";
import type { TLSSocket } from "node:tls";
import type { RelayPreface } from "../../faults/journal/index.ts";
import { SILENT } from "../../lib/host/index.ts";
import { createLocalUserFilter } from "../../lib/host/node/index.ts";
import { Credentials, secureAcceptor } from "../../lib/host/node/tls/index.ts";
import { revokedSerials } from "../../lib/pki/codec/index.ts";
import type { Disturbance } from "./disturbance.ts";
import { HANDSHAKE_MS_MAX, holdClient, toAddressKey } from "./handshakes.ts";
import { link, reset } from "./link.ts";
import type { StoreRoute, StoreTls } from "./messages.ts";
import type { RelayPort } from "./port.ts";
import type { Recorder } from "./recorder.ts";

// Links the connections of one instance to the store of one master.

interface Parts {
  readonly port: RelayPort;
  readonly recorder: Recorder;
  readonly disturbance: Disturbance;
}
type Accept = (tcp: Socket) => Promise<void>;

/** The client has been accepted already, so a refusal by the master reaches it as a reset, which is the relay's doing. */
function connectToMaster({ port, recorder }: Parts): Socket {
  const countReset = (): void => void recorder.ownResets++;
  const server = port.connect().once("error", countReset);
  return server.once("connect", () => server.off("error", countReset));
}

function acceptPlain(route: StoreRoute, parts: Parts): Accept {
  const { recorder } = parts;
  // The master sees only the relay's Unix user, so the client's is checked here.
  const findRefusal = createLocalUserFilter(route.allowedUsers, SILENT, undefined, (reason) => recorder.refusals.add(reason));
  return async (tcp) => {
    const client = { tcp, stream: tcp };
    if ((await findRefusal?.(tcp)) !== undefined || tcp.destroyed) return reset(client);
    const server = connectToMaster(parts);
    link({ ...route, client, server: { tcp: server, stream: server }, master: () => route.master, ...parts });
    await once(server, "connect").catch(() => {});
  };
}

/** The handshake is made by the master's own code with the master's own settings, so it admits exactly the clients that the master would. */
function acceptSecure(route: StoreRoute, { files, versions, secret }: StoreTls, parts: Parts): Accept {
  const { recorder } = parts;
  const handshakes = new Map<string, (stream: Socket, preface: RelayPreface) => void>();
  const credentials = new Credentials({ files, versions, log: SILENT, readRevoked: revokedSerials });
  const options = { credentials, log: SILENT, protocols: ["h2", "http/1.1"], handshakeTimeoutMs: HANDSHAKE_MS_MAX };
  const acceptor = secureAcceptor(options, (stream, commonName, certificateName) => {
    const serverName = (stream as TLSSocket).servername || undefined;
    handshakes.get(toAddressKey(stream))?.(stream, { secret, commonName, certificateName, serverName });
  });
  return async (tcp) => {
    const [key, server, ended] = [toAddressKey(tcp), connectToMaster(parts), new AbortController()];
    const attempt = { ...route, isGrpc: false, master: () => route.master };
    tcp.once("close", () => ended.abort("cancelled"));
    for (const event of ["end", "error"]) server.once(event, () => ended.abort("failed"));
    recorder.connecting.begin(attempt, Date.now());
    try {
      await holdClient(tcp, once(server, "data", ended));
      recorder.connecting.end(attempt, "answered", Date.now());
      const [stream, preface] = await new Promise<[Socket, RelayPreface]>((resolve, reject) => {
        ended.signal.addEventListener("abort", reject);
        handshakes.set(key, (...result) => resolve(result));
        acceptor.take(tcp);
      });
      server.write(`${JSON.stringify(preface)}\n`);
      link({ ...route, client: { tcp, stream }, server: { tcp: server, stream: server }, master: attempt.master, ...parts });
    } catch {
      recorder.connecting.end(attempt, ended.signal.reason === "cancelled" ? "cancelled" : "failed", Date.now());
      server.destroy();
      reset({ tcp, stream: tcp });
    } finally {
      handshakes.delete(key);
    }
  };
}

/** The function that this returns resolves when the connection has reached the master, or never will. */
export const createStoreLinks = (route: StoreRoute, parts: Parts): Accept =>
  route.tls === undefined ? acceptPlain(route, parts) : acceptSecure(route, route.tls, parts);
