import type { Bytes, ClusterId, MemberId } from "../../../lib/base/index.ts";
import type { Host } from "../../../lib/host/index.ts";
import type { Backend } from "../../backend/types.ts";
import type { BeginLoad } from "../../mvcc/types.ts";
import type { Raft, RaftConfig, RaftStart } from "../../raft/types.ts";
import type { CreateWal, OpenWal, WalOptions } from "../../wal/types.ts";
import type { Member, PasswordHash } from "../api/index.ts";
import type { Identity } from "../auth/index.ts";
import type { Tuning } from "./limits.ts";
import type { OnRule } from "./rules.ts";
import type { Sha256 } from "./snapshots/backup.ts";

export type AutoCompaction =
  | { readonly kind: "off" }
  | { readonly kind: "periodic"; readonly retentionMs: number }
  | { readonly kind: "revision"; readonly retention: number };

/** What a member is; every number has its default in limits.ts. */
export interface MemberConfig {
  readonly name: string;
  readonly id: MemberId;
  readonly clusterId: ClusterId;
  /** All members at the cluster's birth, the same list on each. Empty for one that joins a cluster that exists. */
  readonly initialMembers: readonly Member[];
  /** Addresses to find the others by before the log names them. */
  readonly seeds: readonly Member[];
  /** The ids of `seeds` are not known, so a member without a state waits until the others dial it. */
  readonly waitsForPeers?: boolean;
  readonly clientUrls: readonly string[];
  readonly peerListenUrls: readonly string[];
  readonly advertisePeerUrls: readonly string[];
  readonly heartbeatMs: number;
  readonly electionMs: number;
  readonly keepEntries: number;
  readonly quotaBytes: number;
  readonly requestBytesMax: number;
  readonly txnOpsMax: number;
  readonly learnersMax: number;
  readonly strictReconfigCheck: boolean;
  readonly leaseReads: boolean;
  /** If true, a follower suspects a silent leader before the election timeout. Lease reads rule that out. */
  readonly earlySuspicion?: boolean;
  readonly progressNotifyMs: number;
  readonly autoCompaction: AutoCompaction;
  /** If true, the quota limits only the current values and raises no alarm, and the leader compacts old revisions. etcd does neither. */
  readonly compactsNearQuota?: boolean;
  /** With `compactsNearQuota`: the backend is in memory, so the quota also counts its objects, and less history is kept. */
  readonly isInMemory?: boolean;
  /** How often the leader compares the data of all members. Absent or 0: never. */
  readonly corruptCheckMs?: number;
  /** Advice on replacing this member, for errors that have no other fix. The default advice uses etcdctl. */
  readonly rejoinFix?: string;
  /** Advice on forcing a single-member cluster. The default advice uses etcd's flag. */
  readonly forceFix?: string;
  /** If set, a peer that connects with an address other than the one in the log is dialled there. By default only the log counts, as in etcd. */
  readonly followsMoves?: boolean;
  /** Continues as a single-member cluster after a permanent loss of quorum. It takes effect only once, until there is a start without it. */
  readonly forceNewCluster: boolean;
}

/** The costly and the secret part of auth, outside of what is replicated. */
export interface AuthParts {
  readonly passwords: {
    hash(password: string): Promise<PasswordHash>;
    /** False for a stored form that it did not make. */
    matches(password: string, stored: PasswordHash): Promise<boolean>;
  };
  readonly tokens: Tokens;
}
export type Tokens =
  /** Remembered by every member; `newPrefix` cannot be guessed. */
  | { readonly kind: "simple"; readonly ttlMs: number; newPrefix(): string }
  /** Carry their own proof. `sign` rejects with verifyOnly where there is no private key. */
  | { readonly kind: "signed"; sign(claims: Identity): Promise<string>; verify(token: string): Identity | undefined };

/** Everything a member is built from; the composition root chooses adapters. */
export interface MemberDeps {
  readonly host: Host;
  readonly config: MemberConfig;
  /** The release of Trimast, which the member announces to its peers. A member whose peers all run in its own process needs none. */
  readonly release?: string;
  readonly walDirectory: string;
  readonly walLimits?: WalOptions["limits"];
  readonly openBackend: () => Promise<Backend>;
  /** Renames a damaged backend (`setAside`), so that `openBackend` makes an empty one. It must not delete it. */
  readonly discardBackend: () => Promise<void>;
  readonly openWal: OpenWal;
  readonly createWal: CreateWal;
  readonly createRaft: (config: RaftConfig, start: RaftStart) => Required<Raft>;
  readonly beginLoad: BeginLoad;
  readonly mvccRange: { readonly from: string; readonly to: string };
  readonly auth: AuthParts;
  readonly sha256: () => Sha256;
  readonly sha1: (data: Bytes) => Bytes;
  /** The process must stop: a failed sync, a bug, an entry from a newer program. */
  readonly fatal: (error: unknown) => void;
  /** This member was removed from its cluster: its host should stop it. */
  readonly removed?: () => void;
  /** Told how long a question to another member takes. */
  readonly roundTrip?: (to: MemberId, ms: number) => void;
  /** Told several times a second by how many milliseconds the loop is late. */
  readonly late?: (ms: number) => void;
  /** Called when --force-new-cluster takes effect, with the last revision that this member knew to be committed. */
  readonly onForceNewCluster?: (state: { readonly committedRevision: number }) => void;
  /** Called when an election or repair rule decides. */
  readonly onRule?: OnRule;
  readonly tuning?: Tuning;
  /** The cluster version of a new cluster. The simulator lowers it, to cover clusters that an earlier release has founded. */
  readonly foundingVersion?: number | undefined;
}
