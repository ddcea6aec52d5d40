import { type ActiveFault, FaultRefused, type Injector } from "../../faults/injector/index.ts";
import {
  type ClientFault,
  type FaultKind,
  getFaultDefinition,
  isFaultKind,
  killsClient,
  type Side,
  targetsPath,
} from "../../faults/table/index.ts";
import { omitUndefined } from "../../lib/base/index.ts";
import type { Masters } from "./masters.ts";
import type { Ports } from "./ports.ts";
import { type Duration, toMilliseconds } from "./world.ts";

// Implements `TestCluster.fault()`, which injects a failure into the requests of one client.

/** A fault for one client. The fields are the arguments and flags of `trimast fault`. */
export interface FaultOptions<Kind extends FaultKind = FaultKind>
  extends Pick<ClientFault, "user" | "target" | "verb" | "subresource" | "skip" | "times" | "revision"> {
  readonly kind: Kind;
  /**
   * If true, the fault affects the client's gRPC calls to the etcd-compatible store. Otherwise it affects the client's
   * Kubernetes API requests, unless this kind of fault exists only for the store.
   */
  readonly store?: boolean;
  /** Limits the fault to one object, given as "namespace/name". */
  readonly object?: string;
  readonly delay?: Duration;
  readonly for?: Duration;
  /**
   * The faults "kill" and "kill-before" crash the client during a write, after or before the write is stored. They call this
   * function, which must terminate the client. The response is withheld until the function has returned.
   */
  readonly kill?: () => unknown;
}

export interface FaultHandle {
  /** The number of requests that the fault has affected. */
  readonly hits: number;
  end(): void;
}

const FIELDS = ["kind", "user", "target", "verb", "subresource", "skip", "times", "revision", "store", "object", "delay", "for", "kill"];

/** Validates the options, resolves the resource name and the revision, and sets the fault. */
export async function setFault(options: FaultOptions, injector: Injector, masters: Masters, ports: Ports): Promise<FaultHandle> {
  checkFields(options);
  const { store, object: objectName, delay, for: duration, kill, ...fields } = options;

  // An unknown kind has no definition. `injector.set` rejects it below.
  const definition = isFaultKind(options.kind) ? getFaultDefinition(options.kind) : undefined;
  const existsOnlyForStore = definition !== undefined && definition.api === undefined;
  const side = store || existsOnlyForStore ? "store" : "api";
  if (definition?.injectionPoint === "connection") requireRelays(ports, side, options);

  const runningMaster = masters.serving;
  if (runningMaster === undefined) throw new Error("no master is running");

  let { target } = fields;
  // The target of an API fault is a resource, except for "discovery-error", which targets a URL path such as /apis.
  const targetsResource = side === "api" && !targetsPath(fields.kind);
  if (target !== undefined && targetsResource) {
    // Expand a name as kubectl accepts it, such as "deploy", to the full name, "deployments.apps".
    const api = await runningMaster.ready();
    target = await api.resourceNamed(target, objectName);
  }

  const currentRevision = runningMaster.store.member.mvcc.revision();
  if ((fields.revision ?? 0) > currentRevision) throw new FaultRefused(`the store is only at revision ${currentRevision}`);
  const defaultRevision = definition?.extraParameter === "revision" ? currentRevision : undefined;
  const revision = fields.revision ?? defaultRevision;
  const delayMs = delay === undefined ? undefined : toMilliseconds(delay);
  const forMs = duration === undefined ? undefined : toMilliseconds(duration);

  const activeFault = injector.set({ ...fields, side, ...omitUndefined({ target, revision, name: objectName, delayMs, forMs }) });
  if (kill !== undefined) onFirstHit(injector, activeFault, kill);
  if (options.kind === "kill-leader") onFirstHit(injector, activeFault, () => masters.kill("leader"));
  return {
    get hits() {
      return activeFault.hits;
    },
    end: () => injector.end(activeFault.id),
  };
}

function checkFields(options: FaultOptions): void {
  const unknownField = Object.keys(options).find((field) => !FIELDS.includes(field));
  if (unknownField !== undefined) throw new TypeError(`a fault has no field "${unknownField}": its fields are ${FIELDS.join(", ")}`);

  const hasKillFunction = options.kill !== undefined;
  if (killsClient(options.kind) !== hasKillFunction)
    throw new TypeError(
      'the fault "kill" or "kill-before" needs a function `kill` that terminates the client; other faults do not accept one',
    );
}

/** A connection fault can be injected only if the client connects through TCP relays of its own, one for each endpoint. */
function requireRelays(ports: Ports, side: Side, { kind, user }: FaultOptions): void {
  const testsFailover = kind === "endpoint-down";
  const relaysNeeded = testsFailover ? 3 : 1;
  if (ports.countRelays(side, user) >= relaysNeeded) return;

  const option = testsFailover ? "endpoints: 3" : "outages: true";
  throw new FaultRefused(`${kind} needs dedicated ports for this client: first call env(), https() or grpc() with { user, ${option} }`);
}

/** Runs `action` at the fault's first hit, and then ends the fault. */
export function onFirstHit(injector: Injector, activeFault: ActiveFault, action: () => unknown): void {
  const subscription = injector.listen((event) => {
    if (event.kind !== "fault" || event.fault !== activeFault.id) return;
    subscription.stop();
    // This listener runs inside the request that was hit. Defer the action, so that the request first starts waiting for
    // the fault to end. A rejection is left unhandled, so that the test sees it.
    void Promise.resolve()
      .then(action)
      .finally(() => injector.end(activeFault.id));
  });
  activeFault.whenEnded(() => subscription.stop());
}
