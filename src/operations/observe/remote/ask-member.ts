import type { MasterStatus } from "../../../cluster/control/index.ts";
import type { ClusterFile } from "../../../cluster/directory/index.ts";
import { type FetchMemberStatus, STATUS_TIMEOUT_MS } from "../../../cluster/members/index.ts";
import type { CallContext } from "../../../store/etcd/api/index.ts";
import { RemoteAdmin, type RemoteOptions } from "../../../store/etcd/rpc/client/index.ts";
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
      return await fetchAdminStatus(options, context);
    } catch (error) {
      if (CERT_VALIDITY_ERROR.test(String(error))) onCertTimeError?.(url);
      // On any failure, including missing local credentials, the member's state is unknown.
      return undefined;
    }
  };
}

async function fetchAdminStatus(options: RemoteOptions, context: CallContext): Promise<MasterStatus> {
  const admin = new RemoteAdmin(options);
  try {
    return JSON.parse((await admin.status(context)).json) as MasterStatus;
  } finally {
    admin.close();
  }
}
