import { createHash } from "node:crypto";
import type { Lease } from "../../../kube/api/index.ts";
import { formatTime } from "../../../kube/meta/index.ts";
import { LEASE_SECONDS } from "./limits.ts";

export const COMPONENT = "kube-apiserver";
export const IDENTITY_LABEL = "apiserver.kubernetes.io/identity";
const HOSTNAME_LABEL = "kubernetes.io/hostname";
/** Where other apiservers reach this one. */
const ADDRESS = "kubernetes.io/peer-advertise-address";
const HASH_BYTES = 16;
const BASE32 = "abcdefghijklmnopqrstuvwxyz234567";
const BASE32_BITS = 5;

export interface ApiServerIdentity {
  readonly hostname: string;
  /** Tells apart the apiservers of one machine. Absent: the machine has only this one. */
  readonly among?: string;
  /** HOST:PORT at which other apiservers reach this one. */
  readonly address: string;
}

/** Kubernetes' rule: machines that keep their name keep their Lease. */
export function leaseNameOf({ hostname, among }: Omit<ApiServerIdentity, "address">): string {
  const hash = createHash("sha256");
  for (const text of [hostname, COMPONENT, ...(among === undefined ? [] : [among])]) {
    const bytes = Buffer.from(text);
    const length = Buffer.alloc(2);
    length.writeUInt16BE(bytes.length);
    hash.update(length).update(bytes);
  }
  return `apiserver-${base32(hash.digest().subarray(0, HASH_BYTES))}`;
}
/** RFC 4648 in lower case, without padding. */
function base32(bytes: Uint8Array): string {
  const bits = [...bytes].map((byte) => byte.toString(2).padStart(8, "0")).join("");
  let text = "";
  for (let i = 0; i < bits.length; i += BASE32_BITS)
    text += BASE32[Number.parseInt(bits.slice(i, i + BASE32_BITS).padEnd(BASE32_BITS, "0"), 2)];
  return text;
}

/** What every renewal writes. */
export const renewalOf = ({ hostname, address }: ApiServerIdentity, nowMs: number) => ({
  metadata: { labels: { [IDENTITY_LABEL]: COMPONENT, [HOSTNAME_LABEL]: hostname }, annotations: { [ADDRESS]: address } },
  spec: {
    leaseDurationSeconds: LEASE_SECONDS,
    renewTime: formatTime({ seconds: Math.floor(nowMs / 1_000), nanoseconds: (nowMs % 1_000) * 1e6 }, "microTime"),
  },
});

/** A Lease without a time or duration was made by no apiserver, and counts as expired. */
export function isExpired({ spec }: Pick<Lease, "spec">, nowMs: number): boolean {
  if (typeof spec?.renewTime !== "string" || typeof spec.leaseDurationSeconds !== "number") return true;
  return Date.parse(spec.renewTime) + spec.leaseDurationSeconds * 1_000 < nowMs;
}
