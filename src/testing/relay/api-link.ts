import { once } from "node:events";
import type { Socket } from "node:net";
import { checkServerIdentity, connect, createServer, type Server, type TLSSocket } from "node:tls";
import { listLiveMasters, readClusterFile } from "../../cluster/directory/index.ts";
import { type Pki, readPki } from "../../cluster/pki/index.ts";
import { findAcceptor } from "../../cluster/processes/index.ts";
import { toServerName } from "../../faults/table/index.ts";
import { type Issued, issue, makeCa } from "../../lib/pki/index.ts";
import type { Disturbance } from "./disturbance.ts";
import { HANDSHAKE_MS_MAX, holdClient, toAddressKey } from "./handshakes.ts";
import { type End, link, reset } from "./link.ts";
import type { ApiRoute } from "./messages.ts";
import type { RelayPort } from "./port.ts";
import type { Recorder } from "./recorder.ts";

const IMITATED_CERTIFICATES_MAX = 1_000;

/** The relay's own connection must agree with the client's in these. */
interface Terms {
  readonly identity: Issued | undefined;
  readonly protocol: string | false;
}

interface Parts {
  readonly dataDir: string;
  readonly port: RelayPort;
  readonly recorder: Recorder;
  readonly disturbance: Disturbance;
}

const toList = (value: string | readonly string[] | undefined): readonly string[] => [value ?? []].flat();

/** Ends the TLS of one instance's connections to the API, and opens a connection with the same identity for each. */
export class ApiLinks {
  readonly #route: ApiRoute;
  readonly #dataDir: string;
  readonly #port: RelayPort;
  readonly #recorder: Recorder;
  readonly #disturbance: Disturbance;
  readonly #pki: Pki;
  readonly #tls: Server;
  /** The key is the client's address and port. */
  readonly #handshakes = new Map<string, (secured: TLSSocket) => void>();
  /** The key is the fingerprint of the client's certificate. */
  readonly #imitations = new Map<string, Issued>();
  #expected: Terms;

  constructor(route: ApiRoute, { dataDir, port, recorder, disturbance }: Parts) {
    this.#disturbance = disturbance;
    this.#route = route;
    this.#dataDir = dataDir;
    this.#port = port;
    this.#recorder = recorder;
    this.#pki = readPki(dataDir);
    this.#expected = { identity: route.identity, protocol: "h2" };
    const { serverCert: cert, serverKey: key, ca } = this.#pki;
    const options = { cert, key, ca, ALPNProtocols: ["h2", "http/1.1"], handshakeTimeout: HANDSHAKE_MS_MAX };
    this.#tls = createServer({ ...options, requestCert: true, rejectUnauthorized: false });
    this.#tls.on("secureConnection", (secured) => this.#handshakes.get(toAddressKey(secured))?.(secured));
    this.#tls.on("tlsClientError", (_error, socket) => socket.destroy());
  }

  /** The client's handshake begins only when a master has completed the relay's, so a silent master stays silent for the client. */
  async accept(tcp: Socket): Promise<void> {
    const expected = this.#expected;
    let server = this.#connect(expected);
    const closed = new AbortController();
    const abandon = (): void => closed.abort();
    tcp.once("close", abandon);
    const attempt = { ...this.#route, isGrpc: false, master: () => "" };
    this.#recorder.connecting.begin(attempt, Date.now());
    try {
      await holdClient(tcp, once(server.stream, "secureConnect", closed));
      this.#recorder.connecting.end(attempt, "answered", Date.now());
      const client = { tcp, stream: await this.#shakeHands(tcp, closed.signal) };
      const terms = this.#readTerms(client.stream);
      if (terms.identity !== expected.identity || terms.protocol !== expected.protocol) {
        this.#expected = terms;
        server.stream.destroy();
        server = this.#connect(terms);
        await once(server.stream, "secureConnect", closed);
      }
      if (server.stream.destroyed) throw new Error("the master has closed the connection");
      let master = "";
      const setMaster = (name: string): void => {
        master = name;
      };
      // A master that cannot be found stays unknown.
      this.#findMaster(server.tcp).then(setMaster, () => {});
      link({ ...this.#route, client, server, master: () => master, recorder: this.#recorder, disturbance: this.#disturbance });
    } catch {
      this.#recorder.connecting.end(attempt, closed.signal.aborted ? "cancelled" : "failed", Date.now());
      reset(server);
      reset({ tcp, stream: tcp });
    }
  }

  #connect({ identity, protocol }: Terms): End {
    const tcp = this.#port.connect();
    const credentials = identity && { cert: identity.certPem, key: identity.keyPem };
    const { host } = this.#route.target;
    const stream = connect({
      socket: tcp,
      ca: this.#pki.ca,
      // The server name tells the master whose connection this is, so its certificate is checked against the host instead.
      servername: toServerName(this.#route.instance),
      checkServerIdentity: (_, certificate) => checkServerIdentity(host, certificate),
      ...credentials,
      ...(protocol && { ALPNProtocols: [protocol] }),
    });
    return { tcp, stream: stream.on("error", () => {}).on("close", () => void this.#port.sync()) };
  }

  #shakeHands(tcp: Socket, signal: AbortSignal): Promise<TLSSocket> {
    const key = toAddressKey(tcp);
    return new Promise<TLSSocket>((resolve, reject) => {
      signal.addEventListener("abort", () => reject(signal.reason));
      this.#handshakes.set(key, (secured) => resolve(secured.on("error", () => {})));
      this.#tls.emit("connection", tcp);
    }).finally(() => this.#handshakes.delete(key));
  }

  #readTerms(client: TLSSocket): Terms {
    const protocol = client.alpnProtocol ?? false;
    const certificate = client.getPeerX509Certificate();
    if (certificate === undefined) return { identity: undefined, protocol };
    if (certificate.toString().trim() === this.#route.identity.certPem.trim()) return { identity: this.#route.identity, protocol };
    const key = `${certificate.fingerprint256} ${client.authorized}`;
    if (this.#imitations.size >= IMITATED_CERTIFICATES_MAX) this.#imitations.clear();
    const identity = this.#imitations.get(key) ?? this.#imitate(client, certificate.toLegacyObject().subject);
    this.#imitations.set(key, identity);
    return { identity, protocol };
  }

  /** A certificate that the cluster would not accept is imitated by one from an unknown CA, so that the master refuses it in its own words. */
  #imitate(
    { authorized }: TLSSocket,
    subject: { readonly CN?: string | readonly string[]; readonly O?: string | readonly string[] },
  ): Issued {
    const { ca: certPem, caKey: keyPem } = this.#pki;
    const authority = authorized && keyPem !== undefined ? { certPem, keyPem } : makeCa({ commonName: "unknown" });
    return issue(authority, { commonName: toList(subject.CN).at(-1) ?? "", organizations: toList(subject.O), usages: ["client"] });
  }

  async #findMaster({ localPort = 0 }: Socket): Promise<string> {
    const file = readClusterFile(this.#dataDir);
    const masters = file === undefined ? [] : listLiveMasters(file);
    const pid = await findAcceptor(
      { serverPort: this.#route.target.port, clientPort: localPort },
      masters.map((master) => master.pid),
    );
    return masters.find((master) => master.pid === pid)?.name ?? "";
  }
}
