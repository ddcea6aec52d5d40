import { generateKeyPairSync } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";

/** Writes the files that `kube-apiserver` needs to start, and returns its flags. The bearer token `admin` is in system:masters. */
export function kubeApiserverFlags(directory: string, store: number, port: number): readonly string[] {
  const [key, tokens] = [join(directory, "sa.key"), join(directory, "tokens.csv")];
  writeFileSync(key, generateKeyPairSync("ec", { namedCurve: "P-256" }).privateKey.export({ type: "pkcs8", format: "pem" }));
  writeFileSync(tokens, "admin,admin,1,system:masters\n");
  return [
    `--etcd-servers=http://127.0.0.1:${store}`,
    "--bind-address=127.0.0.1",
    `--secure-port=${port}`,
    `--cert-dir=${directory}`,
    "--authorization-mode=RBAC",
    `--token-auth-file=${tokens}`,
    "--service-account-issuer=test",
    `--service-account-key-file=${key}`,
    `--service-account-signing-key-file=${key}`,
  ];
}
