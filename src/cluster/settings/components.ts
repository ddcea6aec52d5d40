export interface Component {
  readonly name: string;
  /** In the process of each master, or in a process of its own that `up` starts. */
  readonly runsOn: "master" | "own process";
  /** Components that must run for this one to work. They come before it in the table, which is the order of starting. */
  readonly needs: readonly string[];
  /** Its keys in a cluster's file, below `spec`. */
  readonly config: readonly string[];
  /** Those that make it run; the others only say how. Default: all. */
  readonly runsFor?: readonly string[];
  /** It has much to do before it needs the API, so it begins its work while the masters start, and waits for the API itself. */
  readonly startsEarly?: true;
}

/**
 * What a cluster consists of. Roles, their order and their checks, `--roles`, `spec.roles` and the processes beside the masters
 * are derived from this table. How a component starts is in a table of the process that it runs in, so that the command
 * line loads none of them: `master/loops` and `node/process/component-process.ts`. A missing entry there is a type error.
 */
export const COMPONENTS = [
  { name: "store", runsOn: "master", needs: [], config: ["store", "backups"] },
  {
    name: "apiserver",
    runsOn: "master",
    needs: ["store"],
    config: [
      "front",
      "holdFront",
      "tlsSan",
      "dualStack",
      "kubernetes",
      "auditPolicy",
      "auditWebhook",
      "authenticationConfig",
      "authorizationConfig",
      "admissionConfig",
      "enableAdmissionPlugins",
      "disableAdmissionPlugins",
      "encryptionConfig",
      "encryptionReload",
      "tokenWebhook",
      "tracingConfig",
    ],
  },
  { name: "scheduler", runsOn: "master", needs: ["apiserver"], config: ["schedulerConfig"] },
  { name: "controllers", runsOn: "master", needs: ["apiserver"], config: ["bootstrapSigner"] },
  { name: "registry", runsOn: "master", needs: ["apiserver"], config: ["mirrorOf"] },
  { name: "hollow nodes", runsOn: "own process", needs: ["apiserver"], config: ["nodes", "nodeGroups"] },
  {
    name: "container node",
    runsOn: "own process",
    needs: ["apiserver"],
    config: ["runtime", "containerNodes", "images", "seccompDefault", "podLogsDir", "containerLogsDir"],
    runsFor: ["runtime", "images"],
    startsEarly: true,
  },
] as const satisfies readonly Component[];

type MasterComponent = Extract<(typeof COMPONENTS)[number], { readonly runsOn: "master" }>;
/** What a master can do, as `--roles` and `spec.roles` name it. */
export type Role = MasterComponent["name"];
/** A role beside the store and the API, which it uses. */
export type Loop = Exclude<Role, "store" | "apiserver">;

/** A component whose processes `up` starts beside the masters. */
export type ChildProcessComponent = Extract<(typeof COMPONENTS)[number], { readonly runsOn: "own process" }>["name"];
export const OWN_PROCESSES: readonly ChildProcessComponent[] = COMPONENTS.flatMap((c) => (c.runsOn === "own process" ? [c.name] : []));
/** In the names of its files. */
export const processName = (component: ChildProcessComponent): string => component.replaceAll(" ", "-");

const ofMaster: readonly MasterComponent[] = COMPONENTS.filter((c) => c.runsOn === "master");
export const ROLES: readonly Role[] = ofMaster.map((c) => c.name);
export const isLoop = (role: Role): role is Loop => role !== "store" && role !== "apiserver";
export const LOOPS: readonly Loop[] = ROLES.filter(isLoop);

/** Why masters cannot have these roles; undefined when they can. */
export function refuseRoles(roles: readonly string[]): string | undefined {
  const names: readonly string[] = ROLES;
  if (roles.some((role) => !names.includes(role))) return `roles are ${ROLES.join(", ")}`;
  if (!roles.includes("store")) return "every master has a store (an apiserver elsewhere: trimast apiserver)";
  const lacking = ofMaster.find(({ name, needs }) => roles.includes(name) && needs.some((need) => !roles.includes(need)));
  return lacking && `${lacking.name} needs ${lacking.needs.join(", ")}`;
}
