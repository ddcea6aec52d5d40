export const SICKNESSES = ["cut off", "one link", "one way", "paused", "slow link", "hanging disk", "full disk", "damaged state"] as const;
export type Sickness = (typeof SICKNESSES)[number];
export const PLACES = ["follower", "leader", "loops"] as const;
export type Place = (typeof PLACES)[number];

/** This delay applies in each direction. */
export const SLOW_LINK_MS = 300;

/** Positions in `Subject.stores`. */
export interface Patient {
  readonly sick: number;
  /** The other end of a link that is cut. */
  readonly partner: number;
  /** All its links and its disk work. */
  readonly healthy: number;
}

/** The cluster under test has three members and an API. It is either Trimast, or etcd with kube-apiserver. */
export interface Subject {
  readonly name: string;
  readonly kubeconfig: string;
  readonly stores: readonly string[];
  /** It has a scheduler, controllers and nodes. */
  readonly hasLoops: boolean;
  /** Returns the URL of an API server that stays reachable if another member is faulty. */
  apiAt(member: number): string;
  can(sickness: Sickness, place: Place): boolean;
  /** The member that runs the controllers. */
  loopsAt(): Promise<number>;
  sicken(sickness: Sickness, patient: Patient): Promise<void>;
  heal(): Promise<void>;
  stop(): Promise<void>;
}
