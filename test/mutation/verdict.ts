import { type Mutation, nameMutant } from "./source.ts";

/** The part of Stryker's JSON report that is read here. */
export interface FileReport {
  readonly source: string;
  readonly mutants: readonly (Mutation & { readonly status: string })[];
}

/** One entry of `survivors.yaml`. */
export interface Explanation {
  readonly why: string;
  readonly mutants: readonly string[];
}

export interface Verdict {
  readonly mutants: number;
  readonly killed: number;
  readonly explained: number;
  readonly problems: readonly string[];
}

/** A mutant that never ends fails its test too. Any other status, such as an error of Stryker's own, proves nothing about the tests. */
const KILLED = ["Killed", "Timeout"];

export function judgeFile(file: string, report: FileReport | undefined, explanations: readonly Explanation[]): Verdict {
  const { source = "", mutants = [] } = report ?? {};
  const survivors = mutants.filter(({ status }) => !KILLED.includes(status)).map((one) => ({ ...one, name: nameMutant(source, one) }));
  const accepted = explanations.flatMap(({ why, mutants: names }) => (why?.trim() ? names : []));
  const unexplained = survivors.filter(({ name }) => !accepted.includes(name));
  const outdated = accepted.filter((name) => !survivors.some((one) => one.name === name));
  const problems = [
    ...(mutants.length === 0 ? [`${file}: nothing was mutated`] : []),
    ...unexplained.map(({ location, status, name }) => `${file}:${location.start.line}: ${status}\n  - ${JSON.stringify(name)}`),
    ...outdated.map((name) => `${file}: explained, but killed or gone; remove it from survivors.yaml\n  - ${JSON.stringify(name)}`),
  ];
  return { mutants: mutants.length, killed: mutants.length - survivors.length, explained: survivors.length - unexplained.length, problems };
}
