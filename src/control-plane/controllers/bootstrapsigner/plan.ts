import type { ConfigMap, Secret } from "../../../kube/api/index.ts";
import { leftMs } from "../tokencleaner/plan.ts";

export interface BootstrapToken {
  readonly id: string;
  readonly secret: string;
}
export type SignContent = (content: string, token: BootstrapToken) => string;

/** What is signed, and how the keys of signatures begin. */
const CONTENT = "kubeconfig";
const SIGNATURE = "jws-kubeconfig-";
const NAME = /^bootstrap-token-([a-z0-9]{6})$/;

/** The token of a secret that may sign, until it expires. */
export function signingToken(secret: Secret, nowMs: number): BootstrapToken | undefined {
  const text = (key: string): string => Buffer.from(secret.data?.[key] ?? "", "base64").toString("utf8");
  const [, id] = NAME.exec(secret.metadata.name) ?? [];
  const isOver = leftMs(secret, nowMs) === 0;
  if (id === undefined || isOver || text("token-id") !== id || text("token-secret") === "") return undefined;
  return text("usage-bootstrap-signing") === "true" ? { id, secret: text("token-secret") } : undefined;
}

/** The ConfigMap's data with a signature of each token, and no others; undefined: it is so already, or has nothing to sign. */
export function signedData(
  { data }: ConfigMap,
  tokens: readonly BootstrapToken[],
  sign: SignContent,
): Readonly<Record<string, string>> | undefined {
  const content = data?.[CONTENT];
  if (data === undefined || content === undefined) return undefined;
  const others = Object.entries(data).filter(([key]) => !key.startsWith(SIGNATURE));
  const next = Object.fromEntries([...others, ...tokens.map((token) => [`${SIGNATURE}${token.id}`, sign(content, token)] as const)]);
  const isSame = Object.keys(data).length === Object.keys(next).length && Object.entries(next).every(([key, value]) => data[key] === value);
  return isSame ? undefined : next;
}
