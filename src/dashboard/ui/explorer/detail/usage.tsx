import { useEffect, useState } from "preact/hooks";
import { fetchJson } from "../../api.ts";
import { kinds, pathOf } from "../../parts/kinds.ts";
import { megabytes } from "../../parts/text.ts";
import type { TabProps } from "./pane.tsx";

const AGAIN_MS = 15_000;

type Amounts = Readonly<Record<string, string>>;
interface Metrics {
  /** Of a node. */
  readonly usage?: Amounts;
  readonly containers?: readonly { readonly usage?: Amounts }[];
}

/** What a pod or a node uses now, where the cluster measures it. */
export function Usage({ kind, object: { metadata } }: TabProps) {
  const measured = kinds.value.find(({ id }) => id === `${kind.id}.metrics.k8s.io`);
  const [usage, use] = useState("");
  const path = measured && pathOf(measured, metadata.namespace, metadata.name);
  useEffect(() => {
    if (path === undefined) return;
    const look = (): void => {
      fetchJson<Metrics>(path).then(
        ({ usage: own, containers = [] }) => use(textOf(own ? [own] : containers.map((c) => c.usage ?? {}))),
        // A young pod has none yet, and not everybody may ask.
        () => use(""),
      );
    };
    look();
    const timer = setInterval(look, AGAIN_MS);
    return () => clearInterval(timer);
  }, [path]);
  return usage === "" ? null : (
    <div>
      <dt>Uses now</dt>
      <dd>{usage}</dd>
    </div>
  );
}

const FACTORS: Readonly<Record<string, number>> = {
  n: 1e-9,
  u: 1e-6,
  m: 1e-3,
  k: 1e3,
  M: 1e6,
  G: 1e9,
  Ki: 1024,
  Mi: 1024 ** 2,
  Gi: 1024 ** 3,
};
function amount(text = "0"): number {
  const value = Number.parseFloat(text);
  return value * (FACTORS[text.replace(/^[\d.]+/, "")] ?? 1);
}
function textOf(all: readonly Amounts[]): string {
  if (all.length === 0) return "";
  const sum = (name: string): number => all.reduce((total, amounts) => total + amount(amounts[name]), 0);
  return `${Math.round(sum("cpu") * 1_000)}m of a processor, ${megabytes(sum("memory"))}`;
}
