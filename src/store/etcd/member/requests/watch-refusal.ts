import { type CallContext, ETCD_ERRORS, type EtcdCode, EtcdError, type WatchCreateRequest } from "../../api/index.ts";
import { type Identity, NOBODY } from "../../auth/index.ts";
import type { StatePort } from "../ports.ts";
import type { Gate } from "./gate.ts";

/** As Go prints a status: clients read the code's name out of the reason. */
const CODE_NAMES = { invalidAuthToken: "Unauthenticated", authOldRevision: "InvalidArgument", userEmpty: "InvalidArgument" } as const;
const FIRST_KEY = Uint8Array.of(0);

export interface WatchRefusalPort extends Pick<StatePort, "state"> {
  readonly gate: Pick<Gate, "on" | "identify">;
}

/** Why the user of the stream may not create this watcher, in the words of the answer; undefined when it is allowed. */
export function watchRefusal(
  member: WatchRefusalPort,
  context: CallContext,
  request: WatchCreateRequest,
): string | undefined | Promise<string | undefined> {
  // An impossible start revision is reported before a missing permission.
  if (request.startRevision < 0) return undefined;
  const decide = (identity: Identity | undefined): string | undefined => {
    const key = request.key.length === 0 ? FIRST_KEY : request.key;
    const fault = member.state.auth.keyFault(identity ?? NOBODY, { key, rangeEnd: request.rangeEnd }, "read");
    return fault === undefined ? undefined : reason(fault);
  };
  try {
    const identity = member.gate.identify(context);
    return identity instanceof Promise ? identity.then(decide).catch(reasonOf) : decide(identity);
  } catch (error) {
    return reasonOf(error);
  }
}

function reasonOf(error: unknown): string {
  if (error instanceof EtcdError) return reason(error.code);
  throw error;
}
function reason(code: EtcdCode): string {
  const reported = code === "invalidAuthToken" || code === "authOldRevision" || code === "userEmpty" ? code : "permissionDenied";
  const name = reported === "permissionDenied" ? "PermissionDenied" : CODE_NAMES[reported];
  return `rpc error: code = ${name} desc = ${ETCD_ERRORS[reported].text}`;
}
