import type { GroupVersionKind, JsonObject, KubeObject } from "../../../kube/meta/index.ts";
import { inTurn, type Soon, whenAvailable } from "../../../lib/host/index.ts";
import type { AdmissionRequest, MutationRounds, ParentObject } from "../admission/types.ts";
import type { Admit } from "../registry/index.ts";
import type { DeleteOptions } from "../resources/index.ts";
import type { Exchange } from "./exchange.ts";
import { isLarge, pause } from "./pieces.ts";

interface About {
  readonly operation: AdmissionRequest["operation"];
  readonly name: string;
  readonly object: KubeObject | undefined;
  readonly old: KubeObject | undefined;
  readonly dryRun: boolean;
  readonly kind?: GroupVersionKind;
  readonly subresource?: string;
  readonly options?: DeleteOptions | undefined;
  readonly createWithin?: (parent: ParentObject) => void;
}

/** As Kubernetes decodes them: absent options are left out. */
function givenOptions({ info: { query } }: Exchange, { operation, options }: About): JsonObject | undefined {
  // Options of a connection are its object.
  if (operation === "CONNECT") return undefined;
  const apiVersion = "meta.k8s.io/v1";
  if (operation === "DELETE") return { ...(options as JsonObject | undefined), kind: "DeleteOptions", apiVersion };
  const dryRun = query.getAll("dryRun").filter((d) => d !== "");
  const texts = ["fieldManager", "fieldValidation"].flatMap((key) => {
    const value = query.get(key) ?? "";
    return value === "" ? [] : [[key, value] as const];
  });
  const kind = operation === "CREATE" ? "CreateOptions" : "UpdateOptions";
  return { kind, apiVersion, ...(dryRun.length === 0 ? {} : { dryRun }), ...Object.fromEntries(texts) };
}

/** A class and no literal: plugins read it at each write, so all requests are of one shape. */
class Asked implements AdmissionRequest {
  readonly operation: AdmissionRequest["operation"];
  readonly row: AdmissionRequest["row"];
  readonly subresource: string;
  readonly kind: GroupVersionKind;
  readonly namespace: string;
  readonly name: string;
  readonly object: KubeObject | undefined;
  readonly old: KubeObject | undefined;
  readonly options: DeleteOptions | undefined;
  readonly version: string;
  readonly rounds: MutationRounds | undefined;
  readonly dryRun: boolean;
  readonly user: AdmissionRequest["user"];
  readonly nowMs: number;
  readonly #x: Exchange;
  readonly #about: About;
  constructor(x: Exchange, about: About, rounds: MutationRounds | undefined) {
    const { row, version } = x.found;
    this.operation = about.operation;
    this.row = row;
    // A status write that creates its object is admitted as any other creation, or it would bypass quotas, policies and webhooks.
    const createsByStatus = x.part !== undefined && about.operation === "CREATE";
    this.subresource = about.subresource ?? (createsByStatus ? "" : x.info.subresource);
    this.kind = about.kind ?? { group: row.group, version: version.name, kind: row.kind };
    this.namespace = row.resource === "namespaces" && row.group === "" ? about.name : x.info.namespace;
    this.name = about.name;
    this.object = about.object;
    this.old = about.old;
    this.options = about.options;
    this.version = version.name;
    this.rounds = rounds;
    this.dryRun = about.dryRun;
    this.user = x.user;
    this.nowMs = x.nowMs;
    this.#x = x;
    this.#about = about;
  }
  get work(): AdmissionRequest["work"] {
    return this.#x.work;
  }
  get verb(): string {
    return this.#x.info.verb;
  }
  get given(): JsonObject | undefined {
    return givenOptions(this.#x, this.#about);
  }
  warn(text: string): void {
    this.#x.warnings.add(text);
  }
  annotate(key: string, value: string): void {
    this.#x.annotate?.(key, value);
  }
  createWithin(parent: ParentObject): void {
    this.#about.createWithin?.(parent);
  }
}

class Rounds implements MutationRounds {
  isSecond = false;
  isWanted = false;
  wantSecond(): void {
    this.isWanted = true;
  }
}
/** Every mutating plugin in order, and all once more if one of them wants it; `about.object` is changed. */
export function admitMutating(x: Exchange, about: About): Soon<void> {
  const rounds = new Rounds();
  const request = new Asked(x, about, rounds);
  const { admitting } = x.api.admission.about(request);
  const ask = (plugin: (typeof admitting)[number]): Soon<void> => plugin.admit(request);
  return whenAvailable(inTurn(admitting, ask), () => {
    if (!rounds.isWanted) return;
    rounds.isSecond = true;
    return inTurn(admitting, ask);
  });
}
/** Every validating plugin in order, on the complete object. */
export function admitValidating(x: Exchange, about: About): Soon<void> {
  const request = new Asked(x, about, undefined);
  return inTurn(x.api.admission.about(request).validating, (plugin) => plugin.validate(request));
}
/** The registry's last question before it writes. */
export const validating =
  (x: Exchange, { name, dryRun, options }: { readonly name: string; readonly dryRun: boolean; readonly options?: DeleteOptions }): Admit =>
  ({ operation, object, old }) => {
    const about = { operation, object, old, dryRun, options, name: name || (object?.metadata.name ?? "") };
    return isLarge(x) ? pause(x).then(() => admitValidating(x, about)) : admitValidating(x, about);
  };
