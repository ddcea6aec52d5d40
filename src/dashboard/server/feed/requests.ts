/** The last requests to the API. */
export interface RequestsFrame {
  readonly atMs: number;
  readonly rows: readonly RequestRow[];
  readonly slowest: readonly SeenRequest[];
  /** Newest first. */
  readonly refused: readonly SeenRequest[];
  /** The masters that did not report, and whose requests are missing. */
  readonly unknown?: readonly string[];
}
/** Counts since the master's start; times of the last few hundred requests. */
export interface RequestRow {
  readonly verb: string;
  readonly resource: string;
  readonly count: number;
  readonly errors: number;
  readonly p50Ms: number;
  readonly p99Ms: number;
}
export interface SeenRequest {
  readonly atMs: number;
  readonly method: string;
  readonly path: string;
  readonly resource: string;
  readonly code: number;
  readonly tookMs: number;
  readonly user: string;
  /** Why it was refused. */
  readonly message: string;
}
