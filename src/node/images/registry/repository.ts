import { type ClientTls, dialByVariables, machineTrust } from "../../../lib/http/index.js";
import type { Reference } from "../format/index.js";
import type { RegistryCredentials, RepositoryAccess } from "./authorizer.js";
import { MIRROR_ATTEMPTS_MAX } from "./limits.js";
import { RegistryClient, type RegistryClientOptions } from "./registry-client.js";
import { registryUrl } from "./registry-url.js";

export interface PullOptions extends RegistryClientOptions {
  /** The login for the registry that the image's name begins with. */
  readonly credentials?: RegistryCredentials | undefined;
  /** Mirrors, which are tried before the registry itself. */
  readonly mirrors?: (registry: string) => readonly Mirror[];
}
export interface Mirror {
  /** Without a path. */
  readonly url: string;
  readonly tls?: ClientTls;
  /** A token that it takes. Asked before every pull, so that a rotated one is used. */
  readonly token?: () => string | undefined;
  /** It is the registry itself, under another address or with its own certificate: no other is asked. */
  readonly isRegistry?: boolean;
}
export interface Repository {
  readonly client: RegistryClient;
  /** The URL ends with `/v2/NAME/`. */
  readonly url: URL;
}

export const registryItself = ({ registry }: Reference): Mirror => ({ url: registryUrl(registry), isRegistry: true });

export function credentialsOf({ token }: Mirror): RegistryCredentials | undefined {
  const registryToken = token?.();
  return registryToken === undefined ? undefined : { username: "", password: "", token: "", registryToken };
}

/** Pulls and pushes reach a registry in the same way: through the machine's proxy, and trusting its CAs. */
export function openRepository(place: Mirror, access: Omit<RepositoryAccess, "url">, options: RegistryClientOptions): Repository {
  const { tls = options.tls ?? { secureContext: machineTrust() }, isRegistry = false } = place;
  // Mirrors are the cluster's own, which no proxy leads to.
  const dial = options.dial ?? (isRegistry ? dialByVariables() : undefined);
  const attempts = isRegistry ? {} : { attemptsMax: MIRROR_ATTEMPTS_MAX };
  const url = new URL(`/v2/${access.name}/`, place.url);
  return { url, client: new RegistryClient({ ...options, ...(dial && { dial }), tls, ...attempts }, { ...access, url }) };
}
