/** The fields that the tolerations for node taints and for device taints have in common. */
interface TolerationFields {
  readonly key?: string | undefined;
  readonly operator?: string | undefined;
  readonly value?: string | undefined;
  readonly effect?: string | undefined;
}
interface TaintFields {
  readonly key: string;
  readonly value?: string | undefined;
  readonly effect: string;
}

/** An empty key matches every key, an empty effect every effect. Source: Kubernetes' `Toleration.ToleratesTaint`. */
export function tolerates({ key, operator, value = "", effect }: TolerationFields, taint: TaintFields): boolean {
  if (effect && effect !== taint.effect) return false;
  if (key && key !== taint.key) return false;
  if (operator === "Exists") return true;
  if (!operator || operator === "Equal") return value === (taint.value ?? "");
  const bound = parseInt64(value);
  const actual = parseInt64(taint.value ?? "");
  if (bound === undefined || actual === undefined) return false;
  return (operator === "Gt" && actual > bound) || (operator === "Lt" && actual < bound);
}

/** Accepts only canonical decimals, without a plus sign or leading zeros. */
function parseInt64(value: string): bigint | undefined {
  if (!/^(?:0|-?[1-9]\d{0,18})$/.test(value)) return undefined;
  const number = BigInt(value);
  return BigInt.asIntN(64, number) === number ? number : undefined;
}
