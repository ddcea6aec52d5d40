import * as grpc from "@grpc/grpc-js";
import { asBuffer, utf8, withoutStackTraces } from "../../../../lib/base/index.ts";
import type { Clock, Timer } from "../../../../lib/host/index.ts";
import { type AuthenticateResponse, AuthService, KVService, MaintenanceService } from "../../../../lib/wire/gen/etcd-rpc.ts";
import { Reader as ReaderClass } from "../../../../lib/wire/index.ts";
import { asUnsent, type CallContext, type Credentials, EtcdError, GRPC, isUnavailable, RemoteError } from "../../api/index.ts";
import { type Calls, CancellationMonitor, type ClientMethod, type Duplex, errorOf, type StreamEnds } from "../stub/index.ts";
import { type ChannelOptions, createGrpcClient, failureMessage } from "./channel.ts";
import { Endpoints, type Role } from "./endpoints.ts";
import { ABANDONED_READ_GRACE_MS, ATTEMPTS_PER_ENDPOINT, PROBE_TIMEOUT_MS, STREAM_SILENCE_MS } from "./limits.ts";
import { deferred, isStaleLogin, Login } from "./login.ts";
import { type Outcome, UnaryCall, type UnaryOptions, wasNeverSent } from "./unary.ts";

/** Calls that were refused for their token or its age, the first included. */
const LOGIN_ATTEMPTS = 4;
/** The key that `etcdctl endpoint health` reads. */
const PROBE = { key: utf8("health"), countOnly: true } as const;

const identity = (bytes: Buffer): Buffer => bytes;

/** Timers use the real clock. A caller's `nowMs` is only used to interpret its deadlines. */
export const CLOCK: Pick<Clock, "after" | "monotonicMs"> = {
  monotonicMs: () => performance.now(),
  after: (delayMs, run) => {
    const timer = setTimeout(run, delayMs);
    return { cancel: () => clearTimeout(timer) };
  },
};

export interface ConnectionOptions extends ChannelOptions {
  readonly endpoints: readonly string[];
  readonly nowMs: () => number;
  /** Where auth is on: a token is fetched with it, and again when it is no longer taken. */
  readonly user?: Credentials;
}

interface Request<Q, A> {
  readonly method: ClientMethod<Q, A>;
  readonly context: CallContext;
  readonly request: Q;
}

/** Manages gRPC connections to several endpoints. Calls go to a healthy one, and repeatable calls fail over if it is down or unresponsive. */
export class Connection implements Calls {
  readonly #endpoints: Endpoints<grpc.Client>;
  /** `close` cancels these calls, which are probes and abandoned reads, because nothing else refers to them. */
  readonly #unownedCalls = new Set<{ cancel(): void }>();
  readonly #ends = new CancellationMonitor();
  readonly #nowMs: () => number;
  readonly #login: Login | undefined;

  constructor(options: ConnectionOptions) {
    this.#nowMs = options.nowMs;
    if (options.user !== undefined) {
      this.#login = new Login(options.user, async (context, user) => (await this.authenticate(context, user)).token);
    }
    const open = (url: string): grpc.Client => createGrpcClient(url, options);
    this.#endpoints = new Endpoints(options.endpoints, {
      clock: CLOCK,
      open,
      probe: (client) => this.#probe(client),
      readRole: (client) => this.#readRole(client),
    });
  }

  get isClosed(): boolean {
    return this.#endpoints.isClosed;
  }
  /** How many times a broken stream is reopened. It is 0 if there is no other endpoint. */
  get maxStreamReopens(): number {
    const { count, isClosed } = this.#endpoints;
    return count === 1 || isClosed ? 0 : count * ATTEMPTS_PER_ENDPOINT;
  }

  /** Goes on with these endpoints; false: they are the same. Streams to one that is gone end when it ends them. */
  moveTo(endpoints: readonly string[]): boolean {
    return this.#endpoints.setUrls(endpoints);
  }

  /** `repeatable`: a read, which may be asked again elsewhere; a write whose outcome is unknown is never repeated. */
  unary<Q, A>(method: ClientMethod<Q, A>, context: CallContext, request: Q, repeatable = false): Promise<A> {
    return this.asSomebody(context, (known) => this.#anywhere(method, known, request, repeatable));
  }

  /** Calls with the login's token, and once more with a new one when it is refused. */
  async asSomebody<A>(context: CallContext, call: (context: CallContext) => Promise<A>): Promise<A> {
    const login = this.#loginOf(context);
    for (let attempt = 1; ; attempt++) {
      try {
        return await call(login ? await login.of(context).catch(beforeSending) : context);
      } catch (error) {
        if (attempt >= LOGIN_ATTEMPTS || !isStaleLogin(error, login)) throw error;
        await login?.refresh(context).catch(beforeSending);
      }
    }
  }

  /** Without a token of its own. */
  authenticate(context: CallContext, credentials: Credentials): Promise<AuthenticateResponse> {
    return this.#anywhere(AuthService.authenticate, context, credentials, true);
  }
  /** A call that brings its own token is not another's business. */
  #loginOf(context: CallContext): Login | undefined {
    return context.token === undefined ? this.#login : undefined;
  }

  #anywhere<Q, A>(method: ClientMethod<Q, A>, context: CallContext, request: Q, isIdempotent: boolean): Promise<A> {
    return new Promise((resolve, reject) => {
      const send = (client: grpc.Client, done: (outcome: Outcome<A>) => void) =>
        isIdempotent ? this.#read(client, { method, context, request }, done) : this.#once(client, { method, context, request }, done);
      const options: UnaryOptions<grpc.Client, A> = {
        endpoints: this.#endpoints,
        clock: CLOCK,
        isIdempotent,
        context,
        remainingMs: this.#leftMs(context),
        send,
      };
      const unfollow = this.#ends.cancelWhenEnded(context, () => call.cancel());
      const call = new UnaryCall(options, (outcome) => {
        unfollow();
        if ("response" in outcome) resolve(outcome.response);
        else reject(outcome.error);
      });
    });
  }

  /** Unlike a write, a read does no harm if it goes on after it was cancelled. */
  #read<Q, A>(client: grpc.Client, request: Request<Q, A>, done: (outcome: Outcome<A>) => void): { cancel(): void } {
    let grace: Timer | undefined;
    const call = this.#once(client, request, (outcome) => {
      grace?.cancel();
      this.#unownedCalls.delete(call);
      done(outcome);
    });
    const cancel = (): void => {
      if (this.isClosed) return call.cancel();
      this.#unownedCalls.add(call);
      grace = CLOCK.after(ABANDONED_READ_GRACE_MS, () => call.cancel());
    };
    return { cancel };
  }

  #once<Q, A>(client: grpc.Client, { method, context, request }: Request<Q, A>, done: (outcome: Outcome<A>) => void): { cancel(): void } {
    const bytes = asBuffer(method.request.bytes(request));
    const respond: grpc.requestCallback<Buffer> = (error, answer) =>
      done(error ? { error: this.#failure(client, error) } : { response: method.response.decode(ReaderClass.create(answer as Buffer)) });
    // grpc-js captures a stack trace for every call, in case it fails.
    return withoutStackTraces(() =>
      client.makeUnaryRequest(method.path, identity, identity, bytes, this.#metadata(context), this.#options(context), respond),
    );
  }

  /** A linearizable read succeeds only on a member that has a quorum and applies entries. An unhealthy Trimast member refuses it immediately. */
  #probe(client: grpc.Client): Promise<boolean> {
    const context = { requireLeader: true, deadlineMonotonicMs: this.#nowMs() + PROBE_TIMEOUT_MS };
    return this.#callUnowned(client, { method: KVService.range, context, request: PROBE }).then(
      () => true,
      (error: unknown) => !isUnfit(error),
    );
  }

  #readRole(client: grpc.Client): Promise<Role | undefined> {
    const readStatus = (context: CallContext) => this.#callUnowned(client, { method: MaintenanceService.status, context, request: {} });
    return this.asSomebody({ deadlineMonotonicMs: this.#nowMs() + PROBE_TIMEOUT_MS }, readStatus).then(roleOf, () => undefined);
  }

  #callUnowned<Q, A>(client: grpc.Client, request: Request<Q, A>): Promise<A> {
    return new Promise((resolve, reject) => {
      const call = this.#once(client, request, (outcome) => {
        this.#unownedCalls.delete(call);
        if ("response" in outcome) resolve(outcome.response);
        else reject(outcome.error);
      });
      this.#unownedCalls.add(call);
    });
  }

  /** Reads alone are streamed: until the first answer another endpoint may be asked. */
  async *serverStream<Q, A>(method: ClientMethod<Q, A>, asked: CallContext, request: Q): AsyncGenerator<A> {
    const context = await this.#freshly(asked);
    for (let attempt = 1; ; attempt++) {
      const endpoint = this.#endpoints.current;
      let hasAnswered = false;
      try {
        for await (const answer of this.#streamOnce(endpoint.channel, { method, context, request })) {
          hasAnswered = true;
          yield answer;
        }
        return;
      } catch (error) {
        if (hasAnswered || attempt >= this.#endpoints.count * ATTEMPTS_PER_ENDPOINT || !isUnavailable(error)) throw error;
        this.#endpoints.reportUnavailable(endpoint);
      }
    }
  }
  async *#streamOnce<Q, A>(client: grpc.Client, { method, context, request }: Request<Q, A>): AsyncGenerator<A> {
    const bytes = asBuffer(method.request.bytes(request));
    const call = client.makeServerStreamRequest(method.path, identity, identity, bytes, this.#metadata(context), this.#options(context));
    let waitsSinceMs = CLOCK.monotonicMs();
    let isLeft = false;
    const release = this.#endpoints.registerCall(() => {
      if (CLOCK.monotonicMs() - waitsSinceMs < STREAM_SILENCE_MS) return;
      isLeft = true;
      call.cancel();
    });
    try {
      for await (const answer of call) {
        waitsSinceMs = Number.POSITIVE_INFINITY;
        yield method.response.decode(ReaderClass.create(answer as Buffer));
        waitsSinceMs = CLOCK.monotonicMs();
      }
    } catch (error) {
      throw isLeft ? new EtcdError("timeoutConnectionLost") : this.#failure(client, error as grpc.ServiceError);
    } finally {
      release();
      call.cancel();
    }
  }

  /** A stream cannot be asked again in the middle: it begins with a token that was fetched for it. */
  async #freshly(context: CallContext): Promise<CallContext> {
    const login = this.#loginOf(context);
    await login?.refresh(context);
    return login ? login.of(context) : context;
  }

  duplex<Q, A>(method: ClientMethod<Q, A>, context: CallContext, on: StreamEnds<A>): Duplex<Q> {
    if (this.#loginOf(context) === undefined) return this.#duplex(method, context, on);
    return deferred(this.#freshly(context), (known) => this.#duplex(method, known, on), on.closed);
  }
  /** Goes on with the next endpoint as long as none took the stream. */
  #duplex<Q, A>(method: ClientMethod<Q, A>, context: CallContext, on: StreamEnds<A>): Duplex<Q> {
    /** Until an endpoint answers: what the next one has to be sent too. */
    let sent: Buffer[] | undefined = [];
    let open = true;
    let tries = 0;
    let release = (): void => {};
    const close = (error: Error | undefined): void => {
      if (!open) return;
      open = false;
      release();
      on.closed(error);
    };
    const begin = (): grpc.ClientDuplexStream<Buffer, Buffer> => {
      tries++;
      const endpoint = this.#endpoints.current;
      const begun = endpoint.channel.makeBidiStreamRequest(
        method.path,
        identity,
        identity,
        this.#metadata(context),
        this.#options(context),
      );
      release();
      release = this.#endpoints.registerCall(() => {
        close(new EtcdError("timeoutConnectionLost"));
        begun.cancel();
      });
      for (const bytes of sent ?? []) begun.write(bytes);
      begun.on("data", (bytes: Buffer) => {
        sent = undefined;
        if (open) on.message(method.response.decode(ReaderClass.create(bytes)));
      });
      begun.on("error", (status: grpc.ServiceError) => {
        const error = this.#failure(endpoint.channel, status);
        if (isUnavailable(error)) this.#endpoints.reportUnavailable(endpoint);
        if (open && sent !== undefined && wasNeverSent(error) && tries < this.#endpoints.count && !this.#endpoints.isClosed) call = begin();
        else close(error);
      });
      // One that failed and was replaced ends, too.
      begun.on("end", () => call === begun && close(undefined));
      return begun;
    };
    let call = begin();
    return {
      send: (request) => {
        if (!open) return;
        const bytes = asBuffer(method.request.bytes(request));
        sent?.push(bytes);
        call.write(bytes);
      },
      end: () => void (open && call.end()),
      cancel: () => {
        open = false;
        release();
        call.cancel();
      },
      pause: () => void call.pause(),
      resume: () => void call.resume(),
    };
  }

  close(): void {
    this.#endpoints.close();
    for (const call of this.#unownedCalls) call.cancel();
  }

  #failure(client: grpc.Client, error: grpc.ServiceError): Error {
    return errorOf(error.code ?? grpc.status.UNKNOWN, failureMessage(client, error), { cause: error });
  }

  #metadata(context: CallContext): grpc.Metadata {
    const metadata = new grpc.Metadata();
    if (context.requireLeader) metadata.set("hasleader", "true");
    if (context.token !== undefined) metadata.set("token", context.token);
    return metadata;
  }
  #options(context: CallContext): grpc.CallOptions {
    const leftMs = this.#leftMs(context);
    return leftMs === undefined ? {} : { deadline: Date.now() + leftMs };
  }
  #leftMs({ deadlineMonotonicMs }: CallContext): number | undefined {
    return deadlineMonotonicMs === undefined ? undefined : Math.max(0, deadlineMonotonicMs - this.#nowMs());
  }
}

export const roleOf = ({
  header,
  leader,
  raftTerm,
}: {
  header?: { memberId: bigint } | undefined;
  leader: bigint;
  raftTerm: number;
}): Role => ({
  term: raftTerm,
  isLeader: leader === header?.memberId,
});

/** Other errors, such as for missing credentials, show that the member is serving. */
function isUnfit(error: unknown): boolean {
  if (isUnavailable(error)) return true;
  if (error instanceof EtcdError) return error.code === "corrupt" || error.code === "notForLearner" || error.code === "contextDeadline";
  return error instanceof RemoteError && (error.code === GRPC.deadlineExceeded || error.code === GRPC.cancelled);
}

/** If the login fails, the call itself was never sent. */
function beforeSending(error: unknown): never {
  throw asUnsent(error);
}
