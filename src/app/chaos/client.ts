import type { Gap } from "../../faults/chaos/index.js";
import { ConductJudge, latestCases, type Misconduct } from "../../faults/conduct/index.js";
import { type ClientEvent, isOwnComponent } from "../../faults/table/index.js";
import { issue } from "../../lib/pki/index.js";
import { adminAccess, type ClusterSpec, kubeconfigText, readPki } from "../cluster/index.js";

/** The cluster's own nodes use this name. Their heartbeats would fill the command's gaps. */
const ADMINISTRATOR = "kubernetes-admin";
const COMMAND_USER = "trimast-run";
const MISCONDUCT_MAX = 10_000;

/** The administrator's rights under another name. Undefined for a cluster without an API. */
export function commandKubeconfig(dataDir: string, spec: ClusterSpec): string | undefined {
  const access = adminAccess(dataDir, spec);
  const keyPem = access && readPki(dataDir).caKey;
  if (access === undefined || keyPem === undefined) return undefined;
  const admin = issue({ certPem: access.ca, keyPem }, { commonName: COMMAND_USER, organizations: ["system:masters"], usages: ["client"] });
  return kubeconfigText({ ...access, admin }, { alsoNamed: ["trimast"] });
}

export interface ClientSummary {
  readonly requests: number;
  /** Changes of objects and keys that were acknowledged. */
  readonly writes: number;
  readonly failedWrites: number;
  /** Between two responses or watch events, or after the last one. Undefined: there was none. */
  readonly longestGap: Gap | undefined;
  readonly conduct: ReturnType<typeof latestCases>;
}

const REQUESTS: readonly ClientEvent["kind"][] = ["read", "write", "watch opened", "lease granted"];

/** Sums up the events of the command: those of all users but the cluster's own. */
export class ClientTally {
  readonly #judge = new ConductJudge();
  readonly #misconduct: Misconduct[] = [];
  readonly #counts = { requests: 0, writes: 0, failedWrites: 0 };
  #lastMs: number | undefined;
  #longestGap: Gap | undefined;

  add(event: ClientEvent): void {
    if (event.user === ADMINISTRATOR || isOwnComponent(event.user)) return;
    const misconduct = this.#judge.judge(event);
    if (misconduct !== undefined && this.#misconduct.length < MISCONDUCT_MAX) this.#misconduct.push(misconduct);
    const isRequest = REQUESTS.includes(event.kind);
    if (isRequest) this.#counts.requests++;
    if (event.kind === "write") this.#counts.writes += event.changed.length;
    if (event.kind === "write" && event.outcome === "failed") this.#counts.failedWrites++;
    else if (isRequest || event.kind === "sent") this.#endGap(event.atMs);
  }
  finish(endMs: number): ClientSummary {
    this.#endGap(endMs);
    return { ...this.#counts, longestGap: this.#longestGap, conduct: latestCases(this.#misconduct) };
  }

  #endGap(endMs: number): void {
    const [startMs, longest] = [this.#lastMs, this.#longestGap];
    this.#lastMs = endMs;
    if (startMs !== undefined && endMs - startMs >= (longest ? longest.endMs - longest.startMs : 0)) this.#longestGap = { startMs, endMs };
  }
}
