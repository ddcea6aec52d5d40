import type { Index } from "../../../../lib/base/index.ts";
import { type CallContext, type EtcdCode, EtcdError } from "../../api/index.ts";
import { type AuthFault, type AuthState, type Identity, indexOfToken, NOBODY, SimpleTokens } from "../../auth/index.ts";
import type { LogCommand } from "../commands.ts";
import type { MemberDeps } from "../options.ts";
import type { ClockPort, ReadPort, StatePort } from "../ports.ts";
import { commandFault } from "./auth-faults.ts";

const BEARER = "Bearer ";
const withoutScheme = (token: string): string => (token.startsWith(BEARER) ? token.slice(BEARER.length) : token);

export interface GatePort extends ClockPort, ReadPort, Pick<StatePort, "state"> {
  readonly parts: Pick<MemberDeps, "auth">;
  /** Resolves when this member has applied the log up to there; rejects at the request's deadline. */
  appliedAt(at: Index, context: CallContext): Promise<void>;
}

/** Identifies the user of a request and checks permissions, before the log, a read or a watch. With auth off none of it is entered. */
export class Gate {
  readonly #member: GatePort;
  readonly tokens: SimpleTokens;

  constructor(member: GatePort) {
    this.#member = member;
    const { tokens } = member.parts.auth;
    this.tokens = new SimpleTokens(tokens.kind === "simple" ? tokens.ttlMs : 0);
  }

  get #auth(): AuthState {
    return this.#member.state.auth;
  }
  get on(): boolean {
    return this.#auth.enabled;
  }

  /** Identifies the user by the token, then the certificate, then `context.user`. Only the embedding program sets that; no network server does. */
  identify(context: CallContext): Identity | undefined | Promise<Identity | undefined> {
    if (!this.on) return this.#isBehind(context) ? this.#later(context) : undefined;
    const { revision } = this.#auth;
    if (context.token === undefined) {
      const user = context.commonName ?? context.user;
      return user === undefined || user === "" ? undefined : { user, revision };
    }
    const token = withoutScheme(context.token);
    const { tokens } = this.#member.parts.auth;
    if (tokens.kind === "simple") return this.#bySimpleToken(token, context);
    const signed = tokens.kind === "signed" ? tokens.verify(token) : undefined;
    if (signed === undefined) throw new EtcdError("invalidAuthToken");
    return signed;
  }

  /** A token from a member that is ahead: authentication may be on there already, and here a moment later. */
  #isBehind({ token }: CallContext): boolean {
    return token !== undefined && (indexOfToken(withoutScheme(token)) ?? 0) > this.#member.state.appliedIndex;
  }
  async #later(context: CallContext): Promise<Identity | undefined> {
    await this.#member.appliedAt((indexOfToken(withoutScheme(context.token ?? "")) ?? 0) as Index, context).catch(() => {
      throw new EtcdError("invalidAuthToken");
    });
    return this.identify(context);
  }

  #bySimpleToken(token: string, context: CallContext): Identity | Promise<Identity> {
    const index = indexOfToken(token);
    if (index === undefined) throw new EtcdError("invalidAuthToken");
    if (index <= this.#member.state.appliedIndex) return this.#remembered(token);
    // Made by a member that is ahead: it is valid here once this member has applied as much.
    return this.#member.appliedAt(index as Index, context).then(
      () => this.#remembered(token),
      () => {
        throw new EtcdError("invalidAuthToken");
      },
    );
  }
  #remembered(token: string): Identity {
    const user = this.tokens.userOf(token, this.#member.nowMs());
    if (user === undefined) throw new EtcdError("invalidAuthToken");
    return { user, revision: this.#auth.revision };
  }

  // ---------------------------------------------------------------- checks of callers

  /** Root alone. */
  async admin(context: CallContext): Promise<void> {
    if (this.on) refuse(this.#auth.adminFault((await this.identify(context)) ?? NOBODY));
  }

  /** Any authenticated user. */
  async somebody(context: CallContext): Promise<void> {
    if (this.on && (await this.identify(context)) === undefined && this.on) throw new EtcdError("userEmpty");
  }

  /** The context to propose with: the user and the auth revision, for the check at apply. A command without permission is refused here
   *  already and costs no place in the log; but this member may be behind the grant of that permission, so a refusal is decided after a
   *  read round. */
  proposer(command: LogCommand, context: CallContext): CallContext | Promise<CallContext> {
    const identity = this.identify(context) ?? NOBODY;
    if (identity instanceof Promise) return identity.then((user) => this.#inTheNameOf(user ?? NOBODY, command, context));
    // At once where nothing has to be waited for: every write passes here.
    return this.#inTheNameOf(identity, command, context);
  }
  #inTheNameOf(identity: Identity, command: LogCommand, context: CallContext): CallContext | Promise<CallContext> {
    if (commandFault(this.#member.state, command, identity) !== undefined) return this.#secondLook(command, context);
    return { ...context, user: identity.user, authRevision: identity.revision };
  }
  async #secondLook(command: LogCommand, context: CallContext): Promise<CallContext> {
    await this.#member.readable(context);
    const identity = (await this.identify(context)) ?? NOBODY;
    refuse(commandFault(this.#member.state, command, identity));
    return { ...context, user: identity.user, authRevision: identity.revision };
  }

  /** For a read: `fault` runs in the same turn in which the caller then reads, and an identity of another revision is refused. */
  check(identity: Identity | undefined, fault: (identity: Identity) => AuthFault): void {
    if (!this.on) return;
    refuse(fault(identity ?? NOBODY));
    this.stillAt(identity);
  }
  /** A result is withheld if users or roles changed since its check. A request without credentials that needed none may pass. */
  stillAt(identity: Identity | undefined): void {
    if (this.on && identity !== undefined && identity.revision !== this.#auth.revision) throw new EtcdError("authOldRevision");
  }
}

export function refuse(code: EtcdCode | undefined): void {
  if (code !== undefined) throw new EtcdError(code);
}
