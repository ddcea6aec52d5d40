import { type Bytes, check, type Index, type Term } from "../../../lib/base/index.ts";
import type { MembershipCommand, PublishCommand } from "../../../lib/wire/gen/trimast-command.ts";
import type { ApplyOutcome, Mvcc } from "../../mvcc/types.ts";
import type { Entry, MembershipChange } from "../../raft/types.ts";
import type { EtcdCode } from "../api/index.ts";
import { type AuthCommand, type AuthState, simpleToken } from "../auth/index.ts";
import { type AlarmCommand, decodeBody, decodeEnvelope, headOf, type LogCommand, sequenceBehind } from "./commands.ts";
import type { ClusterMembers } from "./membership/membership.ts";
import { applyFault } from "./requests/auth-faults.ts";

/** The outcome of a command, for the request that waits for it. */
export type Applied =
  | ApplyOutcome
  | { readonly kind: "membership" }
  /** `token`: "" if the member that received the request signs one. */
  | { readonly kind: "authenticated"; readonly authRevision: number; readonly token: string };

/** The state that the log makes. */
export interface State {
  mvcc: Mvcc;
  auth: AuthState;
  members: ClusterMembers;
  appliedIndex: Index;
  appliedTerm: Term;
}

export interface ApplierHandlers {
  /** The request of this run of this member that proposed the entry; its decoded command is used instead of decoding again. */
  waiting(sequence: number): LogCommand | undefined;
  resolve(sequence: number, applied: Applied): void;
  membershipApplied(index: Index, change: MembershipChange | null): void;
  /** The members, or what they published of themselves, changed. */
  membersChanged(): void;
  /** Entries of a newer term begin. */
  termBegan(term: Term): void;
  compacted(): void;
  noSpaceDisarmed?(): void;
  /** Each member keeps the valid tokens in its own memory: called for whatever creates or revokes them. */
  tokens: TokenHandlers;
}
export interface TokenHandlers {
  assign(token: string, user: string): void;
  forgetUser(user: string): void;
  forgetAll(): void;
}
export const NO_TOKENS: TokenHandlers = { assign: () => {}, forgetUser: () => {}, forgetAll: () => {} };

/** Applies entries outside a running member: no request waits for them. */
export function applyEntriesOffline(state: State, entries: readonly Entry[]): void {
  const ignore = (): void => {};
  const handlers = { resolve: ignore, membershipApplied: ignore, membersChanged: ignore, termBegan: ignore, compacted: ignore };
  new Applier(0, state, { ...handlers, waiting: () => undefined, tokens: NO_TOKENS }).apply(entries);
}

/** These commands hold only bytes and counters, so decoding would not change them. All others are decoded again, as on every other member. */
const SAME_WHEN_DECODED: ReadonlySet<LogCommand["kind"]> = new Set(["put", "deleteRange", "txn"]);

/** The apply chain: synchronous and the same on every member. Nothing here may depend on a clock, a file or the leader. */
export class Applier {
  readonly #origin: number;
  readonly #head: Bytes;
  readonly #state: State;
  readonly #handlers: ApplierHandlers;

  constructor(origin: number, state: State, handlers: ApplierHandlers) {
    this.#origin = origin;
    this.#head = headOf(origin, 1);
    this.#state = state;
    this.#handlers = handlers;
  }

  apply(entries: readonly Entry[]): void {
    for (const entry of entries) {
      check(entry.index === this.#state.appliedIndex + 1, "entries are applied in their order");
      if (entry.term > this.#state.appliedTerm) this.#handlers.termBegan(entry.term);
      this.#applyEntry(entry);
      this.#state.appliedIndex = entry.index;
      this.#state.appliedTerm = entry.term;
    }
  }

  #applyEntry(entry: Entry): void {
    if (entry.kind === "empty") return;
    // A request of this run that waits is known in its decoded form: nothing of the entry need be read but its number.
    const sequence = this.#state.auth.enabled ? 0 : sequenceBehind(this.#head, entry.data);
    const own = sequence === 0 ? undefined : this.#reusableCommand(sequence);
    if (own !== undefined) return this.#handlers.resolve(sequence, this.#applyCommand(own, entry, true));
    const envelope = decodeEnvelope(entry.data);
    const mine = envelope.origin === this.#origin;
    const command = (mine ? this.#reusableCommand(envelope.sequence) : undefined) ?? decodeBody(envelope);
    // Checked again: between gate and log the permission may have been revoked, or its user deleted.
    const fault = this.#state.auth.enabled ? applyFault(this.#state, command, envelope) : undefined;
    const hasClient = mine && this.#handlers.waiting(envelope.sequence) !== undefined;
    const applied: Applied = fault === undefined ? this.#applyCommand(command, entry, hasClient) : { kind: "refused", code: fault };
    if (mine) this.#handlers.resolve(envelope.sequence, applied);
  }

  #reusableCommand(sequence: number): LogCommand | undefined {
    const command = this.#handlers.waiting(sequence);
    return command !== undefined && SAME_WHEN_DECODED.has(command.kind) ? command : undefined;
  }

  #applyCommand(command: LogCommand, entry: Entry, hasClient: boolean): Applied {
    switch (command.kind) {
      case "publish":
        return this.#publish(command.publish);
      case "clusterVersion":
        return this.#setVersion(command);
      case "membership":
        return this.#changeMembership(command.change, entry);
      case "compact": {
        const outcome = this.#state.mvcc.apply(command);
        if (outcome.kind === "ok") this.#handlers.compacted();
        return outcome;
      }
      case "put":
      case "deleteRange":
      case "txn":
      case "leaseGrant":
      case "leaseRevoke":
      case "leaseCheckpoint":
        return this.#state.mvcc.apply(command, hasClient);
      case "alarm":
        return this.#applyAlarm(command);
      default:
        return this.#applyAuth(command, entry);
    }
  }

  /** An alarm that an operator or the quota raised does not end when a disk has room again, even if that disk was also full. */
  #applyAlarm(command: AlarmCommand): Applied {
    const { mvcc, members } = this.#state;
    const { alarm, memberId, isForDiskRoom = false } = command;
    if (alarm === "nospace" && !isForDiskRoom) members.shortOfRoom.delete(memberId);
    else if (isForDiskRoom && !mvcc.alarms().some((each) => each.alarm === alarm && each.memberId === memberId))
      members.shortOfRoom.add(memberId);
    if (alarm === "nospace" && command.action === "deactivate") this.#handlers.noSpaceDisarmed?.();
    return mvcc.apply(command);
  }

  #applyAuth(command: AuthCommand, entry: Entry): Applied {
    const { auth } = this.#state;
    const { tokens } = this.#handlers;
    const fault = auth.apply(command);
    if (fault !== undefined) return { kind: "refused", code: fault };
    switch (command.kind) {
      case "authenticate": {
        const token = command.tokenPrefix === "" ? "" : simpleToken(command.tokenPrefix, entry.index);
        if (token !== "") tokens.assign(token, command.name);
        return { kind: "authenticated", authRevision: auth.revision, token };
      }
      case "authDisable":
        tokens.forgetAll();
        return this.#done();
      case "userDelete":
      case "userChangePassword":
        tokens.forgetUser(command.name);
        return this.#done();
      default:
        return this.#done();
    }
  }

  #setVersion({ version, limits }: Extract<LogCommand, { kind: "clusterVersion" }>): Applied {
    const { members, mvcc } = this.#state;
    members.clusterVersion = Math.max(members.clusterVersion, version);
    if (limits !== undefined) {
      members.limits = limits;
      mvcc.setLimits(limits);
    }
    return this.#done();
  }

  #publish(publish: PublishCommand): Applied {
    this.#state.members.publish(publish);
    this.#handlers.membersChanged();
    return this.#done();
  }

  #changeMembership(change: MembershipCommand, entry: Entry): Applied {
    const refusal: EtcdCode | undefined = this.#state.members.refusal(change);
    const forRaft = refusal === undefined ? this.#state.members.apply(change) : null;
    this.#handlers.membershipApplied(entry.index, forRaft);
    this.#handlers.membersChanged();
    return refusal === undefined ? { kind: "membership" } : { kind: "refused", code: refusal };
  }

  #done(): Applied {
    return { kind: "ok", revision: this.#state.mvcc.revision(), result: { kind: "done" } };
  }
}
