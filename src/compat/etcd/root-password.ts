import { setTimeout as sleep } from "node:timers/promises";
import type { Log } from "../../lib/host/index.ts";
import { type AuthApi, type CallContext, EtcdError } from "../../store/etcd/api/index.ts";
import type { StoreMember } from "../../store/etcd/member/index.ts";

const ROOT = "root";
const ATTEMPT_MS_MAX = 10_000;
const RETRY_MS = 200;
const WARNING_MS = 10_000;

/**
 * Gives the user root this password and enables authentication, unless that is enabled already. It waits for a quorum as long as it takes,
 * because the member must not serve clients before. Several members may do this at once, and an interrupted attempt can be repeated.
 */
export async function requireAuthentication(member: StoreMember, auth: AuthApi, password: string, log: Log): Promise<void> {
  let warningDueMs = member.nowMs() + WARNING_MS;
  while (!member.state.auth.enabled) {
    try {
      await enableAuthentication(auth, { user: ROOT, deadlineMonotonicMs: member.nowMs() + ATTEMPT_MS_MAX }, password);
    } catch (error) {
      if (!(error instanceof EtcdError) || member.stopped) throw error;
      if (member.nowMs() >= warningDueMs) {
        log.warn("cannot enable authentication yet; clients are not served until then", { why: error.message });
        warningDueMs = member.nowMs() + WARNING_MS;
      }
      await sleep(RETRY_MS);
    }
  }
  log.info("authentication is enabled, as ETCD_ROOT_PASSWORD requires");
}

async function enableAuthentication(auth: AuthApi, context: CallContext, password: string): Promise<void> {
  // This read is linearizable. A member that lags behind must not reset a password that was changed later.
  if ((await auth.status(context)).enabled) return;
  const { users } = await auth.userList(context);
  if (users.includes(ROOT)) await auth.userChangePassword(context, { name: ROOT, password });
  else await auth.userAdd(context, { name: ROOT, password, noPassword: false });
  await auth.userGrantRole(context, { user: ROOT, role: ROOT });
  await auth.enable(context);
}
