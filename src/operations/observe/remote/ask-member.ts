import type { MasterStatus } from "../../../cluster/control/index.ts";
import type { ClusterFile } from "../../../cluster/directory/index.ts";
import { type FetchMemberStatus, STATUS_TIMEOUT_MS } from "../../../cluster/members/index.ts";
import { RemoteAdmin, type RemoteOptions } from "../../../store/etcd/rpc/client/index.ts";
import type { MemberReport } from "../../../store/raft/story/index.ts";
import { clusterClientOptions } from "../../store-tls/index.ts";

/** This matches OpenSSL's message, because grpc-js passes on no error code of a failed handshake. */
const CERT_VALIDITY_ERROR = /certificate (has expired|is not yet valid)/;

/**
 * Returns a function that fetches the status of a store member on another machine from its client port, with the data
 * directory's certificates. `onCertTimeError` is called if the member's certificate is expired or not yet valid by the
 * local clock.
 */
export function createStatusFetcher(dataDir: string, clusterFile: ClusterFile, onCertTimeError?: (url: string) => void): FetchMemberStatus {
  return async (url) => {
    const context = { deadlineMonotonicMs: performance.now() + STATUS_TIMEOUT_MS };
    try {
      const options = clusterClientOptions({ dataDir, file: clusterFile }, [url]);
      return await fetchJson<MasterStatus>(options, (admin) => admin.status(context));
    } catch (error) {
      if (CERT_VALIDITY_ERROR.test(String(error))) onCertTimeError?.(url);
      // On any failure, including missing local credentials, the member's state is unknown.
      return undefined;
    }
  };
}

/** Resolves with undefined on any failure, also for a member of a release that has no such report. */
export async function fetchRaftReport(dataDir: string, file: ClusterFile, url: string): Promise<MemberReport | undefined> {
  const context = { deadlineMonotonicMs: performance.now() + STATUS_TIMEOUT_MS };
  try {
    return await fetchJson<MemberReport>(clusterClientOptions({ dataDir, file }, [url]), (admin) => admin.raft(context));
  } catch {
    return undefined;
  }
}

async function fetchJson<T>(options: RemoteOptions, call: (admin: RemoteAdmin) => Promise<{ readonly json: string }>): Promise<T> {
  const admin = new RemoteAdmin(options);
  try {
    return JSON.parse((await call(admin)).json) as T;
  } finally {
    admin.close();
  }
}
