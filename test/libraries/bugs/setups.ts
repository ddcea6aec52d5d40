// The store runs in plain text, with TLS or with users. The verdicts must be the same in all three.
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { AuthService } from "../../../src/lib/wire/gen/etcd-rpc.ts";
import { callUnary, connect } from "../store-calls.ts";

export const SETUPS = ["plain", "tls", "users"] as const;
export type Setup = (typeof SETUPS)[number];

const LOGIN = { name: "root", password: "a password of the test" };
const CALL_MS_MAX = 60_000;

/** Writes the setup's cluster file into the directory, and returns the flags for it. */
export function prepareSetup(setup: Setup, directory: string): readonly string[] {
  if (setup === "plain") return [];
  const [file, keyFile] = [join(directory, "cluster.yaml"), join(directory, "token.key")];
  writeFileSync(keyFile, randomBytes(32).toString("hex"));
  // A signed token outlives a restart, so the clients without a library need no code that logs in again.
  const spec = setup === "tls" ? { tls: { cluster: true } } : { store: { authToken: `jwt,sign-method=HS256,priv-key=${keyFile},ttl=24h` } };
  writeFileSync(file, JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", metadata: { name: setup }, spec }));
  return ["--config", file];
}

/** Returns the variables from which the clients take their credentials. */
export async function turnOnUsers([endpoint = ""]: readonly string[]): Promise<NodeJS.ProcessEnv> {
  const client = connect(endpoint);
  await callUnary(client, AuthService.userAdd, LOGIN, CALL_MS_MAX);
  await callUnary(client, AuthService.userGrantRole, { user: LOGIN.name, role: "root" }, CALL_MS_MAX);
  await callUnary(client, AuthService.authEnable, {}, CALL_MS_MAX);
  const { token } = await callUnary(client, AuthService.authenticate, LOGIN, CALL_MS_MAX);
  client.close();
  const { name, password } = LOGIN;
  return { STORE_TOKEN: token, STORE_USER: name, STORE_PASSWORD: password, TRIMAST_USER: `${name}:${password}` };
}
