// Lists what can be done to a whole process. A fault is one of these verbs and a victim, which is a master, a hollow node
// or a service of a chaos run.

export interface VerbDefinition {
  /** Describes the effect on a master. */
  readonly master: string;
  /** Describes the effect on a service. It is absent if the verb has none. */
  readonly service?: string;
  /** Describes the effect on a hollow node. It is absent if the verb has none. */
  readonly node?: string;
  /** Completes the sentence "NAME is ...". */
  readonly participle: string;
  /** This command ends the fault. `heal` also ends those that name `resume`. */
  readonly endedBy: "start" | "resume" | "heal";
  /** A master in this state cannot serve its clients. */
  readonly masterState?: "down" | "paused" | "cut off";
  /** `trimast/testing` has a method of this name. */
  readonly existsInMemory?: true;
}

export const VERBS = {
  kill: {
    master: "it gets SIGKILL, as when its machine loses power",
    service: "its processes get SIGKILL",
    node: "it falls silent, and its containers have crashed when it starts again",
    participle: "killed",
    endedBy: "start",
    masterState: "down",
    existsInMemory: true,
  },
  stop: {
    master: "it hands over its work and its clients, and then exits",
    service: "its processes get SIGTERM, and SIGKILL 10 s later",
    node: "it falls silent, and its containers have ended in order when it starts again",
    participle: "stopped",
    endedBy: "start",
    masterState: "down",
  },
  pause: {
    master: "it gets SIGSTOP, so its connections stay open but nothing responds",
    service: "its processes get SIGSTOP",
    node: "it falls silent, and its containers stand still",
    participle: "paused",
    endedBy: "resume",
    masterState: "paused",
    existsInMemory: true,
  },
  cut: {
    master: "nothing passes between it and the other masters, but clients still reach it",
    service: "nothing passes between it and the cluster, and its connections are reset at the end",
    node: "it falls silent, while its containers go on working",
    participle: "cut off from the cluster",
    endedBy: "heal",
    masterState: "cut off",
    existsInMemory: true,
  },
  slow: {
    master: "its traffic with the other masters is delayed",
    service: "its traffic with the cluster is delayed in each direction",
    participle: "slowed",
    endedBy: "heal",
  },
  disk: { master: "the syncs of its log and state are delayed, or hang", participle: "on a faulty disk", endedBy: "heal" },
  clock: { master: "its wall clock jumps forward or back", participle: "on a wrong clock", endedBy: "heal" },
} as const satisfies Record<string, VerbDefinition>;

export type FaultVerb = keyof typeof VERBS;
type VerbWith<Field> = { [Verb in FaultVerb]: (typeof VERBS)[Verb] extends Field ? Verb : never }[FaultVerb];
export type ServiceVerb = VerbWith<{ service: string }>;
export type NodeVerb = VerbWith<{ node: string }>;
/** This begins or ends a fault of a hollow node. `heal` ends a pause or a cut, if there is one. */
export type HollowNodeAction = NodeVerb | VerbDefinition["endedBy"];
export type InMemoryVerb = VerbWith<{ existsInMemory: true }>;

export const FAULT_VERBS = Object.keys(VERBS) as readonly FaultVerb[];
export const getVerbDefinition = (verb: FaultVerb): VerbDefinition => VERBS[verb];
export const isServiceVerb = (verb: string): verb is ServiceVerb => FAULT_VERBS.some((each) => each === verb && "service" in VERBS[each]);
export const isNodeVerb = (verb: string): verb is NodeVerb => FAULT_VERBS.some((each) => each === verb && "node" in VERBS[each]);
export const NODE_VERBS: readonly NodeVerb[] = FAULT_VERBS.filter(isNodeVerb);
export const SERVICE_VERBS: readonly ServiceVerb[] = FAULT_VERBS.filter(isServiceVerb);
export const listVerbsEndedBy = (...commands: readonly VerbDefinition["endedBy"][]): readonly FaultVerb[] =>
  FAULT_VERBS.filter((verb) => commands.includes(VERBS[verb].endedBy));
