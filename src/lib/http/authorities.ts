import { createHash, type X509Certificate } from "node:crypto";
import type { Socket } from "node:net";
import type { PeerCertificate, TLSSocket } from "node:tls";
import { authorityId, type Chain, PeerChains, publicKeyHash, readBundle } from "../pki/index.ts";
import type { ClientCertificateInfo } from "./types.ts";

// Verifies the client certificates of TLS connections against a CA bundle that can change while the server runs, and
// remembers the result for each socket.

type Pems = string | readonly string[];

/** Size of the cache of verified certificates. Verifying a chain takes longer than the handshake, and most clients reconnect. */
const CERTIFICATE_CACHE_MAX = 1_000;

/** Holds the verification result of each connection whose client presented a certificate. */
const CERTIFICATES = new WeakMap<Socket, ClientCertificateInfo>();
/** For each connection with a trusted certificate, a function that verifies it again and updates `CERTIFICATES`. */
const REVERIFIERS = new WeakMap<Socket, () => void>();
/** Returns the client's certificate, if it presented one. The caller must check its validity period on each request. */
export function getClientCertificate(socket: Socket): ClientCertificateInfo | undefined {
  const certificate = CERTIFICATES.get(socket);
  if (certificate === undefined || Date.now() <= certificate.untilMs) return certificate;
  // One of its CAs may have expired while another chain is still valid. Verify again, because clients keep their connection after a 401.
  REVERIFIERS.get(socket)?.();
  return CERTIFICATES.get(socket);
}

/** Holds a listener's client CAs. Certificates are not verified per request, so removing a CA closes the connections that relied on it. */
export class ClientCaVerifier {
  readonly #sockets = new Set<TLSSocket>();
  readonly #verified = new Map<string, ClientCertificateInfo>();
  readonly #chains = new PeerChains();
  #trusted: readonly X509Certificate[] = [];

  constructor(pems: Pems) {
    this.setTrustedCas(pems);
  }

  setTrustedCas(pems: Pems): void {
    this.#trusted = readBundle([pems].flat().join("\n"));
    this.#verified.clear();
    const ids = new Set(this.#trusted.map(authorityId));
    for (const socket of this.#sockets) {
      const isStillTrusted = getClientCertificate(socket)?.authorities?.every((id) => ids.has(id));
      if (!isStillTrusted) socket.destroy();
    }
  }

  /** Call this after the TLS handshake. It verifies against the current CAs, which may have changed since the handshake began. */
  verifyConnection(socket: TLSSocket): void {
    const peer: PeerCertificate | null = socket.getPeerCertificate();
    // `authorized` does not show that there is a certificate: Node sets it for each resumed TLS 1.3 session.
    if (peer?.raw === undefined) return;
    const verified = socket.authorized ? (this.#cached(peer) ?? this.#verify(socket, peer)) : undefined;
    CERTIFICATES.set(socket, verified ?? describeUnverified(peer));
    if (verified === undefined) return;
    REVERIFIERS.set(socket, () => this.#verifyAgain(socket));
    this.#sockets.add(socket);
    socket.once("close", () => this.#sockets.delete(socket));
  }

  #verifyAgain(socket: TLSSocket): void {
    const peer: PeerCertificate | null = socket.getPeerCertificate();
    const isLeafUnexpired = peer?.raw !== undefined && Date.now() <= Date.parse(peer.valid_to);
    const verified = isLeafUnexpired ? (this.#cached(peer) ?? this.#verify(socket, peer)) : undefined;
    if (verified === undefined) REVERIFIERS.delete(socket);
    else CERTIFICATES.set(socket, verified);
  }

  #cached({ fingerprint256 }: PeerCertificate): ClientCertificateInfo | undefined {
    const cached = this.#verified.get(fingerprint256);
    // Verify again once the cached chain has expired, because the client may have a renewed intermediate.
    return cached !== undefined && Date.now() <= cached.untilMs ? cached : undefined;
  }

  #verify(socket: TLSSocket, peer: PeerCertificate): ClientCertificateInfo | undefined {
    const chainsByCa = longestLivedChains(this.#chains.verify(socket, this.#trusted, { nowMs: Date.now(), usage: "client" }));
    const chains = [...chainsByCa.values()].sort((a, b) => a.length - b.length);
    // The longest chain ends at the topmost trusted CA, which is reported as the root.
    const [leaf, ...issuers] = chains.at(-1) ?? [];
    if (leaf === undefined) return undefined;
    const certificate = {
      ...describeUnverified(peer),
      rootFingerprint: sha256Fingerprint(issuers.at(-1) ?? leaf),
      isTrusted: true,
      keyHash: publicKeyHash(leaf),
      authorities: [...chainsByCa.keys()],
      // The result holds only while every certificate in these chains is valid.
      fromMs: Math.max(...chains.flat().map(({ validFrom }) => Date.parse(validFrom))),
      untilMs: earliestExpiryMs(chains.flat()),
    };
    setAndEvictOldest(this.#verified, [peer.fingerprint256, certificate], CERTIFICATE_CACHE_MAX);
    return certificate;
  }
}

const earliestExpiryMs = (chain: Chain): number => Math.min(...chain.map(({ validTo }) => Date.parse(validTo)));

/** For each trusted CA, the chain to it that expires last. */
function longestLivedChains(chains: readonly Chain[]): ReadonlyMap<string, Chain> {
  const chainsByCa = new Map<string, Chain>();
  for (const chain of chains) {
    const id = authorityId(chain.at(-1) as X509Certificate);
    const existing = chainsByCa.get(id);
    if (existing === undefined || earliestExpiryMs(chain) > earliestExpiryMs(existing)) chainsByCa.set(id, chain);
  }
  return chainsByCa;
}

function setAndEvictOldest<T>(map: Map<string, T>, [key, value]: readonly [string, T], sizeMax: number): void {
  map.delete(key);
  map.set(key, value);
  const [oldest] = map.keys();
  if (map.size > sizeMax && oldest !== undefined) map.delete(oldest);
}

const sha256Fingerprint = ({ raw }: { readonly raw: Uint8Array }): string => createHash("sha256").update(raw).digest("hex");

/** Describes a certificate from its own fields, and marks it as untrusted. `#verify` overrides some fields if verification succeeds. */
function describeUnverified(peer: PeerCertificate): ClientCertificateInfo {
  const subject = peer.subject as unknown as Readonly<Record<string, string | readonly string[] | undefined>> | undefined;
  return {
    commonName: [subject?.["CN"] ?? []].flat().at(-1) ?? "",
    organizations: [subject?.["O"] ?? []].flat(),
    fingerprint: sha256Fingerprint(peer),
    rootFingerprint: sha256Fingerprint(peer),
    isTrusted: false,
    keyHash: "",
    authorities: [],
    fromMs: Date.parse(peer.valid_from),
    untilMs: Date.parse(peer.valid_to),
  };
}
