// An instance is a process that `trimast run --chaos` starts with ports and a kubeconfig of its own: a service, a replica, a lone command,
// or the user's check. The masters tell by the port whose request they serve.

export const CHECK_INSTANCE = "trimast-check";
export const toReplicaName = (number: number): string => `replica-${number}`;
/** The prefix distinguishes a service from a store user with the same name. */
export const toServiceInstance = (name: string): string => `service:${name}`;
/** This stands for a command without replicas or services, which may consist of several processes. No service can have its name. */
export const COMMAND_INSTANCE = toServiceInstance("_command");
/** Returns the name by which the user knows a process. */
export const toProcessName = (instance: string): string => instance.replace(/^service:_?/, "");

/** `trimast fault` and `trimast clients` know a replica by this name. One that logs in keeps its own in front, as in "root@replica-1". */
export const toInstanceUser = (instance: string, login: string | undefined): string => (login ? `${login}@${instance}` : instance);
export const isCheckUser = (user: string): boolean => user === CHECK_INSTANCE || user.endsWith(`@${CHECK_INSTANCE}`);
export const isServiceInstance = (name: string): boolean => /^(replica-\d+$|service:)/.test(name);

// All connections to the API arrive at one port, so the relay names the instance in its TLS handshake.
const SERVER_NAME_SUFFIX = ".run.trimast.invalid";
export const toServerName = (instance: string): string => `${instance.replace(":", ".")}${SERVER_NAME_SUFFIX}`;
export const fromServerName = (name: string | undefined): string | undefined =>
  name?.endsWith(SERVER_NAME_SUFFIX) ? name.slice(0, -SERVER_NAME_SUFFIX.length).replace(".", ":") : undefined;
