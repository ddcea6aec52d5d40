// An instance is a process that `trimast run --chaos` starts with endpoints and a kubeconfig of its own: a replica of the application,
// or the user's check. Its name becomes part of the user name in faults and journals, so every judge tells instances apart.

export const CHECK_INSTANCE = "trimast-check";
export const toReplicaName = (number: number): string => `replica-${number}`;

/** A client that logs in to the store keeps its own name in front, as in "root@replica-1". */
export const toInstanceUser = (instance: string, login: string | undefined): string => (login ? `${login}@${instance}` : instance);
export const toInstance = (user: string): string => user.slice(user.lastIndexOf("@") + 1);

export const isCheckUser = (user: string): boolean => toInstance(user) === CHECK_INSTANCE;
/** Returns whether the user is one process of the run: a replica of the command, or of a service. */
export const isReplicaUser = (user: string): boolean => /^(replica-\d+$|service:)/.test(toInstance(user));

/** The prefix distinguishes a service from a store user with the same name. */
export const toServiceInstance = (name: string): string => `service:${name}`;
/** Returns the name by which the user knows a process. */
export const toProcessName = (instance: string): string => instance.replace(/^service:/, "");
