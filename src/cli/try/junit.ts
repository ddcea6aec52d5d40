import XmlBuilder from "fast-xml-builder";
import { redactCommand } from "./redact.ts";

// Writes the JUnit XML of `trimast try` and `trimast run --chaos`.

interface Problem {
  readonly type?: string;
  readonly message: string;
  readonly text: string;
}

export interface JunitCase {
  readonly classname: string;
  readonly name: string;
  readonly tookMs?: number;
  readonly failure?: Problem | undefined;
  readonly error?: Problem;
  /** The reason why the case was skipped. */
  readonly skipped?: string | undefined;
  readonly output?: string | undefined;
}

export interface JunitSuite {
  readonly title: string;
  readonly command: readonly string[];
  readonly tookMs?: number;
  readonly cases: readonly JunitCase[];
  readonly output?: string | undefined;
}

/** XML 1.0 (section 2.2) cannot represent most control characters, U+FFFE and U+FFFF. */
const toXmlCharacters = (_name: string, value: unknown): string => String(value).replace(/[^\t\n -\uFFFD]/g, "\uFFFD");
const BUILDER = new XmlBuilder({
  format: true,
  ignoreAttributes: false,
  attributesGroupName: "attributes",
  attributeNamePrefix: "",
  suppressEmptyNode: true,
  suppressBooleanAttributes: false,
  tagValueProcessor: toXmlCharacters,
  attributeValueProcessor: toXmlCharacters,
});

const timeOf = (ms: number | undefined): { readonly time?: string } => (ms === undefined ? {} : { time: (ms / 1_000).toFixed(3) });
const toProblemNode = ({ text, ...attributes }: Problem): object => ({ attributes, "#text": text });

const toCaseNode = ({ classname, name, tookMs, failure, error, skipped, output }: JunitCase): object => ({
  attributes: { classname, name, ...timeOf(tookMs) },
  failure: failure && toProblemNode(failure),
  error: error && toProblemNode(error),
  skipped: skipped === undefined ? undefined : { attributes: { message: skipped } },
  "system-out": output,
});

export function toJunitXml({ title, command, tookMs, cases, output }: JunitSuite): string {
  const count = (field: keyof JunitCase): number => cases.filter((one) => one[field] !== undefined).length;
  const counts = { tests: cases.length, failures: count("failure"), errors: count("error") };
  const name = `${title}: ${redactCommand(command).join(" ")}`;
  const attributes = { name, ...counts, skipped: count("skipped"), ...timeOf(tookMs) };
  const testsuite = { attributes, testcase: cases.map(toCaseNode), "system-out": output };
  // The schema of Jenkins' xUnit plugin does not allow `skipped` at the root.
  return `<?xml version="1.0" encoding="UTF-8"?>\n${BUILDER.build({ testsuites: { attributes: { ...counts, ...timeOf(tookMs) }, testsuite } })}`;
}

/** Formats an error that aborted the command, so that a CI server shows the reason instead of an earlier run's results. */
export function junitErrorText(command: readonly string[], text: string, title?: string): string {
  const place =
    title === undefined ? { classname: "reference", name: "runs without faults" } : { classname: "chaos", name: "the whole run" };
  return toJunitXml({ title: title ?? "trimast try", command, cases: [{ ...place, error: { message: text.split("\n")[0] ?? "", text } }] });
}
