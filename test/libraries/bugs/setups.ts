// The store runs in plain text, with TLS, with users, or with both. The verdicts must be the same in all four.
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

export const SETUPS = ["plain", "tls", "users", "secured"] as const;
export type Setup = (typeof SETUPS)[number];

const hasTls = (setup: Setup): boolean => setup === "tls" || setup === "secured";
export const hasUsers = (setup: Setup): boolean => setup === "users" || setup === "secured";

/** Writes the setup's cluster file into the directory, and returns the flags for it. */
export function prepareSetup(setup: Setup, directory: string): readonly string[] {
  if (setup === "plain") return [];
  const [file, keyFile] = [join(directory, "cluster.yaml"), join(directory, "token.key")];
  writeFileSync(keyFile, randomBytes(32).toString("hex"));
  // A signed token outlives a restart, so the clients without a library need no code that logs in again.
  const store = { authToken: `jwt,sign-method=HS256,priv-key=${keyFile},ttl=24h` };
  const spec = { ...(hasTls(setup) && { tls: { cluster: true } }), ...(hasUsers(setup) && { store }) };
  writeFileSync(file, JSON.stringify({ apiVersion: "trimast.dev/v1alpha1", kind: "Cluster", metadata: { name: setup }, spec }));
  return ["--config", file];
}
