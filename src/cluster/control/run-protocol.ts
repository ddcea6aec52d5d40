import type { FaultVerb } from "../../faults/table/index.ts";

// `trimast run --chaos` serves these requests on a socket in its cluster's directory. Through them, a command such as `trimast kill`
// reaches the run's services, and has its fault recorded in the report.

/** The run sends this response when it refuses a request. */
export interface RunRefusal {
  readonly refusal: { readonly text: string; readonly fix: string };
}

/** POST /resolve. In a repair, `used`, `unused` and `holder` stand for the victims that they last named, whose role has passed on since. */
export interface ResolveRequest {
  readonly names: readonly string[];
  readonly isRepair: boolean;
}

/** POST /resolve responds with this. It replaces the names that only the run knows, and keeps all others in their order. */
export interface ResolvedVictims {
  readonly masters: readonly string[];
  /** These are the names of single processes of the run's services. */
  readonly services: readonly string[];
}

/** POST /begin. The run injects a fault of its services itself. For masters, it only records what the command is about to do. */
export interface BeginRequest extends ResolvedVictims {
  readonly verb: FaultVerb;
  /** The fault leaves these masters connected to some of the others. */
  readonly isPartial?: boolean;
  readonly delayMs?: number | undefined;
  readonly forMs?: number | undefined;
}

/** POST /end. The command is about to end the faults with these verbs. Without `victims`, it ends them for all. */
export interface EndRequest {
  readonly verbs: readonly FaultVerb[];
  readonly victims?: ResolvedVictims;
}
