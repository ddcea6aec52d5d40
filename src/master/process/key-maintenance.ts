import { prepareOwnCertificates, startCertificateRenewal } from "../../cluster/pki/index.ts";
import type { ClusterSpec } from "../../cluster/settings/index.ts";
import { hexId, utf8 } from "../../lib/base/index.ts";
import type { Disposers, Host } from "../../lib/host/index.ts";
import { type EtcdApi, prefixEnd, rangeRequest } from "../../store/etcd/api/index.ts";
import type { StoreMember } from "../../store/etcd/member/index.ts";
import type { BackupScheduler } from "../backups/index.ts";
import { KEYS_PREFIX, KeyRotationAgent } from "../rotation/index.ts";
import type { ApiThread } from "./api/api-thread-host.ts";
import type { Security } from "./security.ts";

export interface KeyMaintenanceOptions {
  readonly dataDir: string;
  readonly cluster: ClusterSpec;
  readonly member: StoreMember;
  /** The store's etcd API. */
  readonly api: EtcdApi;
  /** The worker thread of the Kubernetes API server, if this master has one. */
  readonly thread: ApiThread | undefined;
  /** The TLS configuration of the store's client and peer ports. */
  readonly security: Security;
  readonly backups: BackupScheduler | undefined;
  readonly host: Pick<Host, "clock" | "log">;
}

const KEY_RECORD_RANGE = rangeRequest({ key: utf8(KEYS_PREFIX), rangeEnd: prefixEnd(utf8(KEYS_PREFIX)), keysOnly: true });

/** Returns a string that changes whenever the key rotation's state changes in this member's copy of the store. */
function readRotationRecordVersion({ hasState, mvcc }: StoreMember): string {
  if (!hasState) return "";
  const { kvs } = mvcc.peek(KEY_RECORD_RANGE);
  return kvs.map(({ modRevision }) => modRevision).join();
}

/**
 * Starts two background tasks of a master: one renews its certificates before they expire, and one applies the
 * rotations of CAs and token keys that `trimast rotate` records in the store.
 */
export function startKeyMaintenance(
  { dataDir, cluster, member, api, thread, security, backups, host }: KeyMaintenanceOptions,
  disposers: Disposers,
): void {
  const { clock, log } = host;
  disposers.use(startCertificateRenewal({ dataDir, cluster, clock, log }));
  disposers.use(
    new KeyRotationAgent({
      dataDir,
      clock,
      log,
      memberId: hexId(member.id),
      etcd: api,
      readRecordVersion: () => readRotationRecordVersion(member),
      reissueCertificates: () => prepareOwnCertificates(dataDir, cluster),
      reloadKeys: async () => thread?.reloadKeys(),
      onOldCasDropped: () => security.closeUntrusted?.(),
      // Save a backup, because all earlier ones contain the old keys. A failure is logged and shown in the status.
      onFinished: () => void backups?.save("scheduled").catch(() => {}),
    }),
  );
}
