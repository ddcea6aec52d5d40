import { ExpressionCompiler } from "../../../../kube/expressions/index.ts";
import type { Json, JsonObject, KubeObject } from "../../../../kube/meta/index.ts";
import type { Soon } from "../../../../lib/host/index.ts";
import { type Condition, compileConditions, GROUP, nameOf, objectAt, objectsAt, type StaticObjects, textAt } from "../../policies/index.ts";
import type { ClientConfig } from "../../webhooks/index.ts";
import type { AdmissionReader } from "../types.ts";
import { TIMEOUT_SECONDS } from "./limits.ts";

export type Which = "mutating" | "validating";

/** One webhook of a configuration. */
export interface Hook {
  /** Unique among all webhooks: names may repeat, also within a configuration. */
  readonly id: string;
  /** Its place among all webhooks of its sort. */
  readonly index: number;
  readonly configuration: string;
  /** It comes from a file, and not from the API. */
  readonly isStatic: boolean;
  readonly name: string;
  readonly client: ClientConfig;
  readonly rules: readonly JsonObject[];
  readonly matchesEquivalents: boolean;
  readonly namespaceSelector: JsonObject;
  readonly objectSelector: JsonObject;
  readonly conditions: readonly Condition[];
  readonly ignoresFailures: boolean;
  readonly timeoutMs: number;
  readonly allowsDryRun: boolean;
  readonly runsAgain: boolean;
  /** The first version of AdmissionReview that both sides know. */
  readonly review: "v1" | "v1beta1" | undefined;
  /** Users who were warned that only hollow pods are behind it. */
  readonly told: Set<string>;
}

/** All webhooks of one sort, those from files first, and then by their configurations' names. A configuration counts as soon as it is visible. */
export class Configurations {
  readonly #reader: AdmissionReader;
  readonly #which: Which;
  readonly #changes: () => number;
  readonly #staticObjects: StaticObjects;
  #known: { readonly at: number; readonly all: readonly Hook[] } | undefined;
  /** By the stored object: conditions are compiled again only if their own configuration changed. */
  readonly #hooks = new WeakMap<KubeObject, readonly Omit<Hook, "index">[]>();
  /** `changes`: a number that grows whenever a configuration is written or deleted. */
  constructor(reader: AdmissionReader, which: Which, changes: () => number, staticObjects: StaticObjects = () => []) {
    this.#staticObjects = staticObjects;
    this.#reader = reader;
    this.#which = which;
    this.#changes = changes;
  }
  /** Costs nothing: most writes in most clusters ask only this. */
  get areNone(): boolean {
    return this.#known?.all.length === 0 && this.#known.at === this.#changes();
  }
  now(): Soon<readonly Hook[]> {
    const at = this.#changes();
    return this.#known?.at === at ? this.#known.all : this.#read(at);
  }

  async #read(at: number): Promise<readonly Hook[]> {
    const found = await this.#reader.list(GROUP, `${this.#which}webhookconfigurations`, "");
    const sorted = [...found].sort((a, b) => (nameOf(a) < nameOf(b) ? -1 : 1));
    const fromFiles = this.#staticObjects(this.#which === "mutating" ? "MutatingWebhookConfiguration" : "ValidatingWebhookConfiguration");
    const all = [...fromFiles.flatMap((one) => this.#hooksOf(one, true)), ...sorted.flatMap((one) => this.#hooksOf(one, false))].map(
      (hook, index) => ({ ...hook, index }),
    );
    this.#known = { at, all };
    return all;
  }
  #hooksOf(configuration: KubeObject, isStatic: boolean): readonly Omit<Hook, "index">[] {
    const made = this.#hooks.get(configuration) ?? hooksOf(configuration, isStatic);
    this.#hooks.set(configuration, made);
    return made;
  }
}

const COMPILER = new ExpressionCompiler({ variables: false });
const CONDITION = { params: false, authorizer: true, patches: false } as const;

function hooksOf(configuration: KubeObject, isStatic: boolean): readonly Omit<Hook, "index">[] {
  const seen = new Map<string, number>();
  return objectsAt(configuration as JsonObject, "webhooks").map((hook) => {
    const name = textAt(hook, "name");
    const repeats = seen.get(name) ?? 0;
    seen.set(name, repeats + 1);
    const versions = (hook["admissionReviewVersions"] ?? []) as readonly Json[];
    return {
      id: `${isStatic ? "manifest/" : ""}${nameOf(configuration)}/${name}/${repeats}`,
      isStatic,
      configuration: nameOf(configuration),
      name,
      client: (objectAt(hook, "clientConfig") ?? {}) as ClientConfig,
      rules: objectsAt(hook, "rules"),
      matchesEquivalents: hook["matchPolicy"] === "Equivalent",
      namespaceSelector: objectAt(hook, "namespaceSelector") ?? {},
      objectSelector: objectAt(hook, "objectSelector") ?? {},
      conditions: compileConditions(hook, COMPILER, CONDITION),
      ignoresFailures: hook["failurePolicy"] === "Ignore",
      timeoutMs: Number(hook["timeoutSeconds"] ?? TIMEOUT_SECONDS) * 1_000,
      allowsDryRun: hook["sideEffects"] === "None" || hook["sideEffects"] === "NoneOnDryRun",
      runsAgain: hook["reinvocationPolicy"] === "IfNeeded",
      review: versions.find((v) => v === "v1" || v === "v1beta1") as Hook["review"],
      told: new Set<string>(),
    };
  });
}
