import type { Mvcc } from "../../../mvcc/types.ts";
import {
  type Access,
  type AuthFault,
  type AuthState,
  deleteFault,
  type Identity,
  leaseFault,
  putFault,
  txnFault,
} from "../../auth/index.ts";
import type { LogCommand } from "../commands.ts";

/** What a check needs of the replicated state. */
export interface Checked {
  readonly mvcc: Mvcc;
  readonly auth: AuthState;
}

export const accessOf = ({ auth, mvcc }: Checked, identity: Identity): Access => ({
  auth,
  who: identity,
  leaseKeys: (id) => mvcc.leaseKeys(id),
});

/** Why this user may not have the command carried out. Compactions, alarms and changes of membership are checked at the gate alone, as etcd
 *  does: the member itself proposes them too. */
export function commandFault(state: Checked, command: LogCommand, identity: Identity): AuthFault {
  switch (command.kind) {
    case "put":
      return putFault(accessOf(state, identity), command);
    case "deleteRange":
      return deleteFault(accessOf(state, identity), command);
    case "txn":
      return txnFault(accessOf(state, identity), command);
    case "leaseRevoke":
      return leaseFault(accessOf(state, identity), command.id, "write");
    case "compact":
    case "leaseGrant":
    case "leaseCheckpoint":
    case "alarm":
    case "publish":
    case "clusterVersion":
    case "membership":
    case "authenticate":
      return undefined;
    default:
      return state.auth.adminFault(identity);
  }
}

/** The same when the entry is applied, for the user that the log names. */
export const applyFault = (
  state: Checked,
  command: LogCommand,
  logged: { readonly user: string; readonly authRevision: number },
): AuthFault => commandFault(state, command, { user: logged.user, revision: logged.authRevision });
