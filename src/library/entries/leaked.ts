// Earlier releases exposed two internal objects. Their released members keep working, but nothing is added to them here.
import type { serveRemote } from "../../master/process/api/index.js";
import type { StoreMember } from "../../store/etcd/member/index.js";

/** These optional hooks were declared until release 0.5.0. Their checks now run before the member opens. */
interface RetiredHooks {
  /** @deprecated It is always undefined. */
  readonly beforeBirth?: () => Promise<void>;
  /** @deprecated It is always undefined. */
  readonly mayReplaceLog?: (absent: {
    readonly isLoss: boolean;
    readonly peers: StoreMember["parts"]["config"]["seeds"];
  }) => Promise<boolean>;
}

export interface ReleasedMember extends StoreMember {
  readonly parts: StoreMember["parts"] & RetiredHooks;
}

type InternalApiServer = Awaited<ReturnType<typeof serveRemote>>;

/** A running API server. Send it requests at one of its `listeners`; the deprecated members are its internals. */
export interface ReleasedApiServer extends Pick<InternalApiServer, "listeners" | "ready" | "stop"> {
  /** @deprecated */
  readonly signToken: InternalApiServer["signToken"];
  /** @deprecated */
  readonly server: InternalApiServer["server"];
  /** @deprecated */
  isAnswering: InternalApiServer["isAnswering"];
  /** @deprecated */
  serve: InternalApiServer["serve"];
  /** @deprecated */
  serveGroup: InternalApiServer["serveGroup"];
  /** @deprecated */
  beforeDiscovery: InternalApiServer["beforeDiscovery"];
  /** @deprecated */
  readonly use: InternalApiServer["use"];
  /** @deprecated */
  useKeys: InternalApiServer["useKeys"];
  /** @deprecated */
  resourceNamed: InternalApiServer["resourceNamed"];
  /** @deprecated */
  storedResources: InternalApiServer["storedResources"];
  /** @deprecated */
  recent: InternalApiServer["recent"];
  /** @deprecated */
  measure: InternalApiServer["measure"];
  /** @deprecated */
  requestsElsewhere: InternalApiServer["requestsElsewhere"];
  /** @deprecated */
  listen: InternalApiServer["listen"];
  /** @deprecated */
  stepAside: InternalApiServer["stepAside"];
  /** @deprecated */
  comeBack: InternalApiServer["comeBack"];
  /** @deprecated */
  sendAway: InternalApiServer["sendAway"];
}
