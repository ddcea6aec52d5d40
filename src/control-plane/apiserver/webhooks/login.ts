import type { ServerAt } from "./configured-server.ts";

/** With what the API logs in to another server, as a kubeconfig's user says. */
export type Credentials = Pick<ServerAt, "cert" | "key" | "token" | "credentials" | "headers">;
/** What one request carries of them. */
export interface Login {
  /** Names and values in turn. */
  readonly headers: readonly string[];
  readonly cert?: string;
  readonly key?: string;
  /** Tells a program's credentials that the server did not take them. */
  answered(code: number): void;
}
const UNAUTHORIZED = 401;

/** Runs the program of `at`, if it names one whose credentials have expired. */
export async function logIn(at: Credentials): Promise<Login> {
  const { credentials } = at;
  const own = await credentials?.current();
  const { cert, key } = own ?? at;
  const token = own === undefined ? at.token?.() : own.token;
  const headers = Object.entries(at.headers ?? {}).flatMap(([name, value]) => [value].flat().flatMap((one) => [name, one]));
  return {
    headers: token === undefined ? headers : [...headers, "Authorization", `Bearer ${token}`],
    ...(cert === undefined ? {} : { cert }),
    ...(key === undefined ? {} : { key }),
    answered: (code) => {
      if (own !== undefined && code === UNAUTHORIZED) credentials?.refused(own);
    },
  };
}

/** Users of a kubeconfig that are named after servers. */
export interface NamedCredentials {
  readonly users: ReadonlyMap<string, Credentials>;
  /** The user of the file's current context. */
  readonly current?: string | undefined;
}
const HTTPS = ":443";
/**
 * The user for a webhook at HOST:PORT: the one of its name, else the one that is named after most of it behind "*.", then the same without
 * the port of https, then "*", then the current one. Source: Kubernetes' defaultAuthenticationInfoResolver.
 */
export function credentialsFor(server: string, { users, current }: NamedCredentials): Credentials | undefined {
  const bare = server.endsWith(HTTPS) ? [server.slice(0, -HTTPS.length)] : [];
  const names = [server, ...bare].flatMap((name) => {
    const parts = name.split(".");
    return [name, ...parts.slice(1).map((_, i) => `*.${parts.slice(i + 1).join(".")}`)];
  });
  const name = [...names, "*", current ?? ""].find((one) => users.has(one));
  return name === undefined ? undefined : users.get(name);
}
