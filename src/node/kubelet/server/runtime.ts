import type { Duplex, Readable } from "node:stream";
import type { ProcessStreams } from "../../cri/api/index.ts";
import type { VolumeFolder } from "../claims/index.ts";

export interface ContainerRef {
  readonly namespace: string;
  readonly pod: string;
  readonly container: string;
}
/** Query of /containerLogs. */
export interface LogOptions {
  readonly follow: boolean;
  readonly previous: boolean;
  readonly timestamps: boolean;
  readonly tailLines: number | undefined;
  readonly limitBytes: number | undefined;
  readonly sinceSeconds: number | undefined;
  readonly sinceTime: string | undefined;
  readonly stream: "All" | "Stdout" | "Stderr";
}
export type Refused = { readonly kind: "refused"; readonly code: 400 | 404 | 500; readonly message: string };
export type CommandEnd = { readonly kind: "exited"; readonly code: number } | { readonly kind: "failed"; readonly message: string };

/** A page about the node. */
export interface NodeDocument {
  readonly type: string;
  readonly text: string;
}

/** What is behind a node's endpoint: containers, or something that stands for them. */
export interface NodeRuntime {
  /** v1 Pods that are on this node. */
  pods(): readonly object[];
  /** This is set if the endpoint serves a single node. Authorization for that node then covers all of its paths. */
  readonly nodeName?: string;
  /** The node that a pod is on, where one endpoint serves several: rights may be for some nodes only. */
  nodeOf?(namespace: string, pod: string): string | undefined;
  /** The same of what really runs, by the runtime's account; undefined: there is no such page. */
  runningPods?(): Promise<readonly object[]>;
  /** The machine's logs; undefined: the node shows none. */
  readonly logFiles?: string;
  /** Logs of the machine's services may be asked for too. Default: false. */
  readonly hasLogQuery?: boolean;
  /** Resolves with the path of the archive; rejects with the reason. undefined: no container can be written down. */
  checkpoint?(ref: ContainerRef, timeoutSeconds: number): Promise<string>;
  /** Manages the volumes of the class `standard`. It is undefined if the node has none. */
  readonly volumes?: VolumeFolder | undefined;
  /** Usage, metrics, configuration, by their path; undefined: there is none. */
  document?(path: string): Promise<NodeDocument> | undefined;
  /** undefined: it is there and may be asked. */
  refuses(ref: ContainerRef | (Omit<ContainerRef, "container"> & { readonly container: undefined })): Refused | undefined;
  /** undefined: there is a log. */
  refusesLogs?(ref: ContainerRef, options: LogOptions): Refused | undefined;
  /** Ends when there are no more lines, or when the reader disconnects. */
  logs(ref: ContainerRef, options: LogOptions): Readable;
  exec(ref: ContainerRef, command: readonly string[], streams: ProcessStreams): Promise<CommandEnd>;
  attach(ref: ContainerRef, streams: ProcessStreams): Promise<CommandEnd>;
  /** Opens a connection to a port of the pod; rejects with the message for the client. */
  connect(namespace: string, pod: string, port: number): Promise<Duplex>;
}
