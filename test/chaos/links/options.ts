export interface LinksOptions {
  readonly only: readonly string[] | undefined;
  /** This folder has the programs `etcd` and `kube-apiserver`. */
  readonly peers: string | undefined;
  readonly progress: (line: string) => void;
}

export function selectCases<Case>(cases: Readonly<Record<string, Case>>, { only }: LinksOptions): readonly (readonly [string, Case])[] {
  const unknown = only?.find((name) => !Object.hasOwn(cases, name));
  if (unknown !== undefined) throw new Error(`no case "${unknown}"; there are: ${Object.keys(cases).join(", ")}`);
  return Object.entries(cases).filter(([name]) => only?.includes(name) ?? true);
}
