import type { Resource } from "../api/index.ts";
import { StatusError } from "../meta/index.ts";
import type { Context } from "./context.ts";
import { REFUSAL_QUIET_MS } from "./limits.ts";

/** Says what a program lacks if the server refuses its use of a resource, or returns undefined for other errors. */
export function adviseOnRefusal(error: unknown, { group, version, resource }: Resource, verbs: readonly string[]): string | undefined {
  const code = error instanceof StatusError ? error.status.code : undefined;
  if (code === 401) return "check the client's credentials";
  if (code === 403) return `grant the rule {apiGroups: ["${group}"], resources: [${resource}], verbs: [${verbs.join(", ")}]}`;
  if (code !== 404) return undefined;
  if (!verbs.includes("watch")) return "create the namespace";
  return group.includes(".")
    ? `install the CRD ${resource}.${group} with the version ${version}`
    : `the server has no ${version} ${resource}`;
}

/** Warns once about a refusal that lasts. A short one is normal, because rights and CRDs are often applied together with their program. */
export class RefusalLog {
  readonly #context: Pick<Context, "clock" | "log">;
  readonly #resource: Resource;
  readonly #verbs: readonly string[];
  #current: { readonly fix: string; readonly why: string; readonly sinceMs: number; isLogged: boolean } | undefined;

  constructor(context: Pick<Context, "clock" | "log">, resource: Resource, verbs: readonly string[]) {
    this.#context = context;
    this.#resource = resource;
    this.#verbs = verbs;
  }

  /** The refusal with its remedy, unless a request has succeeded since. */
  get description(): string | undefined {
    return this.#current && `${this.#current.why}: ${this.#current.fix}`;
  }

  failed(error: unknown): void {
    const { clock, log } = this.#context;
    const { group, resource } = this.#resource;
    const why = error instanceof Error ? error.message : String(error);
    log.debug("a request failed", { group, resource, why });
    const fix = adviseOnRefusal(error, this.#resource, this.#verbs);
    if (fix === undefined) return;
    if (this.#current?.fix !== fix) this.#current = { fix, why, sinceMs: clock.monotonicMs(), isLogged: false };
    if (this.#current.isLogged || clock.monotonicMs() - this.#current.sinceMs < REFUSAL_QUIET_MS) return;
    this.#current.isLogged = true;
    log.warn(`the server refuses ${resource}; still trying`, { why, fix });
  }

  succeeded(): void {
    this.#current = undefined;
  }
}
