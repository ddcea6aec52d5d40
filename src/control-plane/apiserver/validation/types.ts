import type { FieldError, KubeObject, KubernetesRelease } from "../../../kube/meta/index.ts";
import type { KindTable } from "../../../kube/schema/index.ts";

/** Only a rule that follows a feature gate needs it. Without it, the rules of the latest release apply. */
export interface RuleContext {
  readonly release: KubernetesRelease;
  /** The object comes from a folder of static manifests, and not from a request. */
  readonly isStatic?: true;
}

/**
 * The rules of one kind beyond its metadata, which the registry checks first for all kinds alike (`meta.ts`). Objects are in the
 * storage version's normal form with defaults; errors come in Kubernetes' order.
 */
export interface KindRules {
  /** Texts of what is wrong with a name; `prefix`: it is a generateName. Default: DNS subdomain. */
  readonly name?: (name: string, prefix: boolean) => readonly string[];
  /**
   * The kind's own rules check metadata themselves, at the place where Kubernetes does for this kind, or not at all: the registry adds
   * only what it checks of every object. "parts": only in the rules of `parts`; "all": everywhere.
   */
  readonly ownMetadata?: "parts" | "all";
  create(object: KubeObject, context?: RuleContext): readonly FieldError[];
  /** Everything that an update must satisfy, `create`'s rules included where Kubernetes checks them again. */
  update(object: KubeObject, old: KubeObject, context?: RuleContext): readonly FieldError[];
  /** Rules of a write to a subresource: status, approval, resize, ephemeralcontainers, finalize. */
  readonly parts?: Readonly<Record<string, (object: KubeObject, old: KubeObject, context?: RuleContext) => readonly FieldError[]>>;
  /** Texts for `Warning:` headers. */
  warnings?(object: KubeObject, old: KubeObject | undefined, context?: RuleContext): readonly string[];
  readonly partWarnings?: Readonly<Record<string, (object: KubeObject, old: KubeObject) => readonly string[]>>;
}
export type RulesTable = Partial<KindTable<KindRules>>;
