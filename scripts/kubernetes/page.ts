// Writes the section on feature gates of docs/compatibility.md from the table of decisions.
import { LATEST_RELEASE } from "../../src/kube/meta/index.ts";
import { code, table } from "../markdown.ts";
import { DECISIONS, type Decision } from "./decisions.ts";

export const GATES_TITLE = "## Feature gates";

const listSubjects = ({ gates = [], fields = [] }: Decision): readonly string[] => [...gates, ...fields];
const formatSubjects = (subjects: readonly string[]): string => subjects.toSorted().map(code).join(", ");
const rowsOf = (verdict: Decision["verdict"]): string[][] =>
  DECISIONS.flatMap((row) => (row.verdict === verdict && "why" in row ? [[formatSubjects(listSubjects(row)), row.why]] : []));

export const gatesSection = (): string => `${GATES_TITLE}

Gates keep the defaults of the served release. This section names each gate that is on in ${LATEST_RELEASE.name}, and each field that is new in it.
${table(["Known difference", "What happens"], rowsOf("a known difference"))}${table(["Without effect", "Why"], rowsOf("without effect"))}
The others are served: ${formatSubjects(DECISIONS.filter(({ verdict }) => verdict === "served").flatMap(listSubjects))}.
`;
