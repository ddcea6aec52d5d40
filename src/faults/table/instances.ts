// An instance is a process that `trimast run --chaos` starts with endpoints and a kubeconfig of its own: a replica of the application,
// or the user's check. Its name becomes part of the user name in faults and journals, so every judge tells instances apart.

export const CHECK_INSTANCE = "trimast-check";
export const toReplicaName = (number: number): string => `replica-${number}`;

/** A client that logs in to the store keeps its own name in front, as in "root@replica-1". */
export const toInstanceUser = (instance: string, login: string | undefined): string => (login ? `${login}@${instance}` : instance);
export const toInstance = (user: string): string => user.slice(user.lastIndexOf("@") + 1);

export const isCheckUser = (user: string): boolean => toInstance(user) === CHECK_INSTANCE;
export const isReplicaUser = (user: string): boolean => /^replica-\d+$/.test(toInstance(user));
