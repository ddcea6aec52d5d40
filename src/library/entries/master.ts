// The public forms of a master and of a standalone API server. Their types leave out the internals, which may therefore change freely.
import type { MasterArguments } from "../../cluster/settings/index.ts";
import type { Log } from "../../lib/host/index.ts";
import type { ServeRemote } from "../../master/process/api/index.ts";
import * as remoteApi from "../../master/process/api/index.ts";
import * as internal from "../../master/process/index.ts";
import type { EtcdApi } from "../../store/etcd/api/index.ts";

export interface MasterOptions extends Omit<MasterArguments, "controlSocket" | "attached" | "logFormat" | "logLevel"> {
  readonly log: Log;
  /** If set, the API server starts only when this promise resolves, and `startMaster` does not wait for it. */
  readonly mayServe?: Promise<void>;
  /** Called when all threads have loaded their code. The argument is true if there is no API thread. */
  readonly loaded?: (isStoreOnly: boolean) => void;
  /** Called when an operator has requested a restart. The process should stop the master and exit. */
  readonly restart?: () => void;
  /** Runs before `restart`. If it rejects, the master keeps running, and the operator gets the reason. */
  readonly checkNextStart?: () => Promise<void>;
  /** Called when the member has failed irrecoverably. The process must exit. */
  readonly fatal: (error: unknown) => void;
  /** Called when the member was removed from its cluster. The process should stop the master and exit. */
  readonly removed?: () => void;
}

interface ClientPort {
  readonly port: number;
  /** Returns the bytes of all connections so far. */
  traffic(): { readonly receivedBytes: number; readonly sentBytes: number };
  /** Prompts clients to reconnect. Calls in progress continue. */
  sendAway(): void;
  close(): Promise<void>;
}

export interface RunningMaster {
  /** The member's etcd API, for callers in this process. */
  readonly api: EtcdApi;
  readonly clientPorts: readonly ClientPort[];
  /** Resolves when the Kubernetes API server is ready. It is undefined for a master without one. */
  readonly serving: Promise<void> | undefined;
  /** This is undefined if the master saves no automatic backups. */
  readonly backups?: { save(reason: "scheduled" | "upgrade" | "recovery"): Promise<{ readonly path: string }> } | undefined;
  /** Returns the file descriptor of the socket of the API's shared address, if this master has it. */
  frontFd(): number | undefined;
  /** By default, leadership is transferred and calls in progress finish first. Pass `transfer: false` when all members stop at once. */
  stop(options?: { readonly transfer: boolean }): Promise<void>;
}

export interface RunningApiServer {
  readonly listeners: readonly { readonly port: number; close(): Promise<void> }[];
  readonly ready: Promise<void>;
  stop(): Promise<void>;
}

/** Starts a master in this process. If startup fails, nothing is left open, so the caller may try again. */
export const startMaster: (options: MasterOptions) => Promise<RunningMaster> = internal.startMaster;

/** This is the main function of a master's process. Unlike `startMaster`, it also handles the process's signals. */
export const runMaster: (
  args: MasterArguments & Pick<MasterOptions, "checkNextStart">,
  log?: Log,
  onControlSocketOpen?: () => void,
) => Promise<RunningMaster> = internal.runMaster;

/** Starts a standalone API server whose store runs in another process. */
export const serveRemote: (options: ServeRemote) => Promise<RunningApiServer> = remoteApi.serveRemote;
