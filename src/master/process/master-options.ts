import type { MasterArguments } from "../../cluster/settings/index.ts";
import type { Log } from "../../lib/host/index.ts";
import type { MemberApi, StoreMember } from "../../store/etcd/member/index.ts";
import type { ClientPort } from "../../store/etcd/rpc/index.ts";
import type { BackupScheduler } from "../backups/index.ts";
import type { MasterFaults } from "../faults/index.ts";
import type { ControlledMaster } from "./control.ts";
import type { LaunchFields, LaunchMode } from "./start/launch-mode.ts";

export interface MasterOptions extends Omit<MasterArguments, "controlSocket" | "attached" | "logFormat" | "logLevel"> {
  readonly log: Log;
  /** Lets the caller inject disk, clock and network faults into this master. */
  readonly faults?: MasterFaults;
  /** If set, the API server starts only when this promise resolves, and `startMaster` does not wait for it. */
  readonly mayServe?: Promise<void>;
  /** Called when the master holds the lock of its directory. */
  readonly locked?: () => void;
  /** Called when all threads have loaded their code. The argument is true if there is no API thread. */
  readonly loaded?: (isStoreOnly: boolean) => void;
  /** Called when the member is open but has not published its name and client URLs yet. A rejection aborts startup. */
  readonly inspect?: (member: StoreMember) => Promise<void>;
  /** Called when the member is open, with the parts that the control socket serves. Startup continues, and may still fail. */
  readonly opened?: (master: ControlledMaster) => void;
  /** Tells whether the master lacks the shared socket that its supervisor should have passed to it. */
  readonly isWithoutSharedSocket?: () => boolean;
  /** Called if the member has no applied state yet, and must receive it from its peers before serving clients. */
  readonly waiting?: (member: StoreMember) => Promise<void>;
  /** Called before the client ports open. A rejection aborts startup. */
  readonly beforeServing?: (member: StoreMember, api: MemberApi) => Promise<void>;
  /** If true, old revisions are compacted before they fill the store's quota. */
  readonly compactsNearQuota?: boolean;
  /** Called when an operator has requested a restart. The process should stop the master and exit. */
  readonly restart?: () => void;
  /** Runs before `restart`. If it rejects, the master keeps running, and the operator gets the reason. */
  readonly checkNextStart?: () => Promise<void>;
  /** Called when the member has failed irrecoverably. The process must exit. */
  readonly fatal: (error: unknown) => void;
  /** Called when the member was removed from its cluster. The process should stop the master and exit. */
  readonly removed?: () => void;
}

export interface RunningMaster {
  readonly member: StoreMember;
  /** The member's etcd API, for callers in this process. */
  readonly api: MemberApi;
  readonly clientPorts: readonly ClientPort[];
  /** Resolves when the Kubernetes API server is ready. It is undefined for a master without one. */
  readonly serving: Promise<void> | undefined;
  /** Undefined if this master saves no automatic backups. */
  readonly backups?: Pick<BackupScheduler, "save"> | undefined;
  /** Returns the file descriptor of the front's socket, if this master has it. */
  frontFd(): number | undefined;
  /** Moves the clients to other masters, as a planned stop does, but keeps the member running, so that it can be removed. */
  leave(): Promise<void>;
  /** By default, leadership is transferred and calls in progress finish first. Pass `transfer: false` when all members stop at once. */
  stop(options?: { readonly transfer: boolean }): Promise<void>;
}

/**
 * `start` is the launch mode, which says how the master was started: on its own (`trimast etcd` or the library), by a command
 * such as `trimast up`, or as a service that a service manager restarts. A service runs either `trimast master`, or
 * `trimast serve`, which `trimast init` and `trimast join` install. `getServiceCommand` returns "master" or "serve"
 * accordingly, and undefined for a master that is not a service.
 */
export type StartOptions = Omit<MasterOptions, keyof LaunchFields> & { readonly start: LaunchMode; readonly faults: MasterFaults };
