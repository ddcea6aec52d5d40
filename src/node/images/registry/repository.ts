import { type ClientTls, dialWithProxyFromEnv } from "../../../lib/http/index.ts";
import type { Reference } from "../format/index.ts";
import type { RegistryCredentials, RepositoryAccess } from "./authorizer.ts";
import { MIRROR_ATTEMPTS_MAX } from "./limits.ts";
import { RegistryClient, type RegistryClientOptions } from "./registry-client.ts";
import { registryUrl } from "./registry-url.ts";

// This module creates the client for one image repository, at its registry or at a mirror of it.

export interface PullOptions extends RegistryClientOptions {
  /** The credentials for the registry in the image reference. */
  readonly credentials?: RegistryCredentials | undefined;
  /** Mirrors, which are tried before the registry itself. */
  readonly mirrors?: (registry: string) => readonly RegistryEndpoint[];
}
/** An endpoint that serves a registry's images: a mirror or, with `isRegistry`, the registry itself. */
export interface RegistryEndpoint {
  /** The endpoint's base URL, without a path. */
  readonly url: string;
  readonly tls?: ClientTls;
  /** Returns the mirror's bearer token. It is called before every pull, so that a rotated token is used. */
  readonly token?: () => string | undefined;
  /**
   * True if this endpoint is the registry itself, possibly with a different address or certificate. No other endpoint
   * is then tried.
   */
  readonly isRegistry?: boolean;
}
export interface Repository {
  readonly client: RegistryClient;
  /** The URL ends with `/v2/NAME/`. */
  readonly url: URL;
}

export const originRegistry = ({ registry }: Reference): RegistryEndpoint => ({ url: registryUrl(registry), isRegistry: true });

export function mirrorCredentials({ token: getBearerToken }: RegistryEndpoint): RegistryCredentials | undefined {
  const registryToken = getBearerToken?.();
  // A mirror needs only the bearer token, so the user name, the password and the OAuth refresh token (`token`) stay empty.
  return registryToken === undefined ? undefined : { username: "", password: "", token: "", registryToken };
}

/** Creates a client for pulls or pushes. It uses the machine's HTTP proxy variables and trusts the machine's CAs. */
export function openRepository(
  endpoint: RegistryEndpoint,
  access: Omit<RepositoryAccess, "url">,
  options: RegistryClientOptions,
): Repository {
  const { tls = options.tls ?? {}, isRegistry = false } = endpoint;
  // Mirrors run inside the cluster, so they are dialed without a proxy.
  const dial = options.dial ?? (isRegistry ? dialWithProxyFromEnv() : undefined);
  const attempts = isRegistry ? {} : { attemptsMax: MIRROR_ATTEMPTS_MAX };
  const url = new URL(`/v2/${access.name}/`, endpoint.url);
  return { url, client: new RegistryClient({ ...options, ...(dial && { dial }), tls, ...attempts }, { ...access, url }) };
}
