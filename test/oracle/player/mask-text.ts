// Replaces what two correct servers may word differently. Recordings hold masked text: a changed rule needs a new recording.

type Rule = readonly [pattern: RegExp, replacement: string];

/** The alphabet of Kubernetes' generated names. */
const SUFFIX = "[bcdfghjklmnpqrstvwxz2456789]";

/** Values that differ from run to run. Order matters: later rules see the result of earlier ones. */
const VARYING: readonly Rule[] = [
  [/[0-9a-f]{8}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{4}-[0-9a-f]{12}/g, "<uid>"],
  [/eyJ[\w-]{10,}\.[\w-]+\.[\w-]+/g, "<jwt>"],
  [/LS0tLS1CRUdJTi[\w+/=]+/g, "<pem>"],
  [/\d{4}-\d\d-\d\dT\d\d:\d\d:\d\d(\.\d+)?(Z|[+-]\d\d:\d\d)/g, "<time>"],
  [/\b(Mon|Tue|Wed|Thu|Fri|Sat|Sun), \d\d \w{3} \d{4} \d\d:\d\d:\d\d (GMT|[+-]\d{4})/g, "<time>"],
  [/https:\/\/(127\.0\.0\.1|localhost|\[::1\]):\d+/g, "<server>"],
  [/\b(127\.0\.0\.1|localhost):\d{4,5}\b/g, "<host>"],
  [/\b(?!127\.0\.0\.1\b|0\.0\.0\.0\b|255\.255\.255)\d{1,3}\.\d{1,3}\.\d{1,3}\.\d{1,3}\b(?!\.\d)/g, "<ip>"],
  [/(resourceVersion"?[:=] ?"?)[1-9]\d*/gi, "$1<rv>"],
  [/\b(3[0-2]\d{3})(\/(TCP|UDP|SCTP))/g, "<port>$2"],
  [/(nodePort"?: ?)3[0-2]\d{3}/gi, "$1<port>"],
  [new RegExp(`-(?=[a-z]*\\d|[bcdfghjklmnpqrstvwxz]{8,10}\\b)${SUFFIX}{8,10}\\b`, "g"), "-<hash>"],
  [/\b(pod-template-hash|controller-revision-hash)([=:] ?"?)[\w-]+/g, "$1$2<hash>"],
  [new RegExp(`(-<hash>-|[a-z0-9]-)(?!debug|first|other)${SUFFIX}{5}\\b`, "g"), "$1<5>"],
  [/\(x\d+ over [\dydhms.]+\)/g, "(x<n> over <age>)"],
  [/\b[0-9a-f]{64}\b/g, "<sha256>"],
  [
    /(RBAC: allowed by ClusterRoleBinding) "system:(discovery|basic-user|public-info-viewer)" of ClusterRole "system:[a-z-]+"/g,
    '$1 "<any>" of ClusterRole "<any>"',
  ],
  [/(resource version: \d+, current: )\d+/g, "$1<rv>"],
  [/proto:[ \u00a0]+/g, "proto: "],
  [/\0/g, "␀"],
];

/** Wording that comes from Go and its libraries, and facts of the build. */
const INCIDENTAL: readonly Rule[] = [
  [/((?:Forbidden|Invalid value): [^\n]*)\n@@ -\d+(?:,\d+)? \+\d+(?:,\d+)? @@(?:\n(?:[ +-].*|@@ .*))*/g, "$1 <diff>"],
  [/proto:[\s\u00a0]*(syntax error )?\(line \d+:\d+\):.*/g, "<bad json>"],
  [/(invalid character '.*|unexpected end of JSON input.*|json: unsupported value: .*)/g, "<bad json>"],
  [/error parsing regexp: .*/g, "<bad regexp>"],
  [
    /json: cannot unmarshal (\w+)( number \S+)? into Go (struct field \S+|value) of type [^\s"\\,\]]+/g,
    "json: cannot unmarshal $1 into <type>",
  ],
  [/in scheme \\?"[^"]*\.go:\d+\\?"/g, "in scheme <scheme>"],
  [/Invalid value: (&?\{?map\[|&\{\[).*?(?=: [a-z(])/g, "Invalid value: <value>"],
  [/converting \([\w.]+\) to \([\w.]+\)/g, "converting (<type>) to (<type>)"],
  [/unrecognized \(must be of type (\w+)\).*/g, "unrecognized (must be of type $1)"],
  [/parsing time .*/g, "<bad time>"],
  [/illegal base64 data at input byte \d+/g, "illegal base64 data"],
  [/strconv\.\w+: parsing .*?: (invalid syntax|value out of range)/g, "<bad number>"],
  [/(netip\.)?Parse(Addr|Prefix)\(.*?\): [^"]*? (?=evaluating)/g, ""],
  [/yaml: (line \d+: )?.*/g, "yaml: <bad yaml>"],
  [/Syntax error: [^\n|]*/g, "Syntax error: <words>"],
  [/runtime error: [^"\n]*/g, "runtime error: <words>"],
  [/(GitCommit|GoVersion|BuildDate|Platform|GitTreeState):"[^"]*"/g, '$1:"<fact>"'],
  // The patch number and build of a server are masked. Older releases appear only as fixed values of the scenarios.
  [/\b(v1\.(?:3[6-9]|[4-9]\d))\.\d+([+-][\w.]+)*/g, "$1.x"],
];
const RULES = [...VARYING, ...INCIDENTAL];

export function maskText(text: string): string {
  const masked = RULES.reduce((result, [pattern, replacement]) => result.replace(pattern, replacement), maskDumps(maskAges(text)));
  return masked.split("\n").map(collapseSpaces).join("\n");
}

/** Collapses column padding, which depends on the width of masked values. Indentation is preserved. */
function collapseSpaces(line: string): string {
  const indent = /^ */.exec(line)?.[0] ?? "";
  const rest = line.slice(indent.length).replace(/ {2,}|\t+/g, "  ");
  return indent + rest.trimEnd();
}

const AGE_HEADERS = ["AGE", "LAST SEEN", "FIRST SEEN", "DURATION", "LAST SCHEDULE", "Age"].map((title) => ({
  title,
  pattern: new RegExp(`(^|\\s\\s)${title}(\\s\\s|$)`),
}));
const HEADER_ROW = /^\s*[A-Z][A-Z ]|^\s*Type\s+Reason/;
const AGE = /^(\d+[dhmsy]|<invalid>|<unknown>|\d+[dhms]\d+[hms])+( \(x\d+ over [^)]*\))?/;

/** Offsets of a header row's age columns, rightmost first, so that masking one does not move the others. */
function ageColumns(line: string): readonly number[] {
  if (!HEADER_ROW.test(line)) return [];
  const columns = AGE_HEADERS.flatMap(({ title, pattern }) => {
    const at = line.search(pattern);
    return at < 0 ? [] : [line.indexOf(title, at)];
  });
  return columns.sort((a, b) => b - a);
}

/** Masks the age columns of kubectl's tables. A blank line ends a table. */
function maskAges(text: string): string {
  let columns: readonly number[] = [];
  const lines = text.split("\n").map((line) => {
    const header = ageColumns(line);
    if (header.length === 0 && line.trim() !== "")
      return columns.reduce((row, at) => row.slice(0, at) + row.slice(at).replace(AGE, "<age>$2"), line);
    columns = header;
    return line;
  });
  return lines.join("\n");
}

const INVALID_VALUE = "Invalid value: ";
const DUMP = /Invalid value: \{\\*"[A-Z]/;

/** Masks the object in `Invalid value: {...}` if it is printed with its Go field names. */
function maskDumps(text: string): string {
  const at = text.search(DUMP);
  if (at < 0) return text;
  const open = at + INVALID_VALUE.length;
  return `${text.slice(0, open)}<object>${maskDumps(text.slice(closingBrace(text, open) + 1))}`;
}

function closingBrace(text: string, open: number): number {
  let depth = 0;
  for (let at = open; at < text.length; at++) {
    if (text[at] === "{") depth++;
    else if (text[at] === "}" && --depth === 0) return at;
  }
  return text.length;
}

/** The output of `kubectl explain` without its prose: Trimast describes fields in its own words. */
export function dropDescriptions(text: string): string {
  let section = "";
  const kept = text.split("\n").filter((line) => {
    section = /^([A-Z]+):/.exec(line)?.[1] ?? section;
    if (section === "DESCRIPTION") return line.startsWith("DESCRIPTION");
    if (section === "FIELDS") return /^( {0,2}|\t)\S/.test(line) || /^ {2,}\S+\t</.test(line);
    return line.trim() !== "";
  });
  return kept.join("\n");
}
