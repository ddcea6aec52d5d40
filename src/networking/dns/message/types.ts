import type { Bytes } from "../../../lib/base/index.ts";

/** Types of records that this server knows. Source: RFC 1035, 3596, 2782, 6891. */
export const TYPE = { A: 1, NS: 2, CNAME: 5, SOA: 6, PTR: 12, TXT: 16, AAAA: 28, SRV: 33, OPT: 41, ANY: 255 } as const;
export const CODE = { ok: 0, format: 1, failure: 2, noName: 3, notImplemented: 4, refused: 5, version: 16 } as const;
export type Code = (typeof CODE)[keyof typeof CODE];

/** Names are without the last dot; only those of questions may have capitals. */
export interface Question {
  readonly name: string;
  readonly type: number;
}
export interface Query {
  readonly id: number;
  readonly question: Question;
  readonly wantsRecursion: boolean;
  /** The client's extended DNS (EDNS); undefined: it has none, and takes no answers beyond 512 bytes. */
  readonly edns: { readonly payloadBytes: number; readonly version: number } | undefined;
}

export type RecordData =
  | { readonly kind: "A"; readonly address: string }
  | { readonly kind: "AAAA"; readonly bytes: Bytes }
  | { readonly kind: "CNAME" | "PTR" | "NS"; readonly target: string }
  | { readonly kind: "TXT"; readonly text: string }
  | { readonly kind: "SRV"; readonly priority: number; readonly weight: number; readonly port: number; readonly target: string }
  | { readonly kind: "SOA"; readonly server: string; readonly mailbox: string; readonly serial: number; readonly negativeSeconds: number };
export type ResourceRecord = RecordData & { readonly name: string; readonly ttlSeconds: number };

export interface Answer {
  readonly code: Code;
  /** False for what another server said. */
  readonly isAuthoritative: boolean;
  readonly answers: readonly ResourceRecord[];
  readonly authority: readonly ResourceRecord[];
  readonly additional: readonly ResourceRecord[];
}
