#!/usr/bin/env node
import { execFileSync } from "node:child_process";
import { readFileSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { clusterSchema, referenceRows } from "../src/cluster/settings/schema.ts";
import { assertDefined } from "../src/lib/base/index.ts";
import { CALLERS, LISTENERS, ROUTES } from "../src/master/access/index.ts";
import { faultPage } from "./fault-page.ts";
// Writes docs/setup/cli.md from the built program's own help, docs/setup/configuration.md and cluster-configs/cluster.schema.json from the table of
// configuration keys, docs/testing/fault-list.md from the tables of faults, and a section of docs/security/access.md from the table of access.
// `--check`: says what is out of date instead, and ends with 1.
import { GATES_TITLE, gatesSection } from "./kubernetes/page.ts";
import { code, table } from "./markdown.ts";

type Pair = readonly [name: string, text: string];
type Group = readonly [title: string, sections: readonly string[]];
type KeyRow = ReturnType<typeof referenceRows>[number];
type Listener = (typeof LISTENERS)[keyof typeof LISTENERS];
type Route = (typeof ROUTES)[number];

const ROOT = resolve(import.meta.dirname, "..");
const spoken: Record<string, string> = JSON.parse(
  execFileSync(process.execPath, [join(ROOT, "scripts/pages.ts"), join(ROOT, "dist/trimast.js")], {
    encoding: "utf8",
    env: { ...process.env, NO_COLOR: "1", COLUMNS: "120" },
    maxBuffer: 64 * 1024 * 1024,
  }),
);
const help = (...args: readonly string[]): string => assertDefined(spoken[args.join(" ")], `the output of trimast ${args.join(" ")}`);
const capture = (pattern: RegExp, text: string): string => assertDefined(pattern.exec(text)?.[1], `${pattern} in ${text}`);
const firstWord = (text: string): string => text.split(" ")[0] ?? "";
const cell = (text: string): string => text.replaceAll("|", "\\|").replace(/\s+/g, " ").trim();
/** Outside a code span, Markdown would take `<name>` for a tag and `*` for emphasis. */
const prose = (text: string): string => cell(text).replace(/[<*]/g, "\\$&");

/** Lines of a section of commander's help: what is called, and what it does; long ones go on below. */
function entries(text: string, title: string): readonly Pair[] {
  const section = text.split(`\n${title}:\n`)[1]?.split(/\n\n|\n(?=\S)/)[0] ?? "";
  const found: [string, ...string[]][] = [];
  for (const line of section.split("\n")) {
    const [, name, what] = /^ {2}(\S.*?)(?: {2,}(\S.*))?$/.exec(line) ?? [];
    if (name === undefined) found.at(-1)?.push(line.trim());
    else found.push([name, what ?? ""]);
  }
  return found.map(([name, ...what]) => [name, what.join(" ")]);
}

const flagsOf = (...path: readonly string[]) => entries(help(...path, "--help"), "Options").filter(([name]) => !name.includes("--help"));
const flagTable = (flags: readonly Pair[]): string =>
  table(
    ["flag", "description and default"],
    flags.map(([name, does]) => [code(cell(name)), prose(does)]),
  );
const CLUSTER_FLAGS = flagsOf("down");
const CONNECTION_FLAGS = flagsOf("kv", "lease", "list").filter(([name]) => !name.includes("--output"));
const link = (title: string): string => `[${title}](#${title.replaceAll(" ", "-")})`;

const FOREIGN_FLAGS: Readonly<Record<string, string>> = {
  etcd: "It takes [etcd's flags](../store/replacing-etcd.md), which `trimast etcd --help` lists.",
  etcdctl: "It takes [etcdctl's commands and flags](../store/etcdctl.md).",
  "kube-apiserver": "It takes [kube-apiserver's flags](../testing/envtest.md#flags).",
};
const SHARED_FLAGS: readonly (readonly [string, readonly Pair[]])[] = [
  ["connection flags", CONNECTION_FLAGS],
  ["cluster flags", CLUSTER_FLAGS],
];
const isSameFlag = (a: Pair, b: Pair): boolean => a[0] === b[0] && cell(a[1]) === cell(b[1]);
const toSentence = (text: string): string => `${text.charAt(0).toUpperCase()}${prose(text.slice(1))}.`;

/** A shared set of flags is linked only if the command has all of them with the same descriptions, so that no other default is hidden. */
function describeFlags(path: readonly string[]): string {
  const flags = flagsOf(...path);
  const [title, shared = []] = SHARED_FLAGS.find(([, set]) => set.every((flag) => flags.some((other) => isSameFlag(flag, other)))) ?? [];
  const own = flags.filter((flag) => !shared.some((other) => isSameFlag(flag, other)));
  if (title === undefined) return flagTable(own);
  return own.length === 0 ? `\nIt takes the ${link(title)}.\n` : `\nIt takes the ${link(title)}, and these:\n${flagTable(own)}`;
}

/** Returns the sections of a command and of its subcommands. */
function commandSections(path: readonly [string, ...string[]], about: string): readonly string[] {
  const head = `### ${path.join(" ")}\n\n${toSentence(about)}`;
  if (Object.hasOwn(FOREIGN_FLAGS, path[0])) return [`${head} ${FOREIGN_FLAGS[path[0]]}\n`];
  const text = help(...path, "--help");
  const inner = entries(text, "Commands").filter(([name]) => !name.startsWith("help"));
  const nested = inner.flatMap(([name, does]) => commandSections([...path, firstWord(name)], does));
  const examples = entries(text, "Examples").map((example) => example.join(" ").trim());
  // A command without examples only groups others.
  if (examples.length === 0) return nested;
  const usage = capture(/^Usage: (.*)$/m, text);
  const argumentRows = entries(text, "Arguments").map(([name, meaning]) => [code(name), prose(meaning)]);
  const synopsis = `Usage: ${code(usage)}\n\n\`\`\`sh\n${examples.join("\n")}\n\`\`\`\n`;
  return [`${head}\n\n${synopsis}${table(["argument", "description"], argumentRows)}${describeFlags(path)}`, ...nested];
}

const GROUPS = [...help("--help").matchAll(/^(.* commands):$/gm)].map(
  ([, title = ""]): Group => [
    title,
    entries(help("--help"), title).flatMap(([usage, about]) => commandSections([firstWord(usage)], about)),
  ],
);
const groupPage = ([title, sections]: Group) => `## ${title}\n\n${sections.join("\n")}`;
const indexRow = ([title, sections]: Group) => [title, sections.map((section) => link(capture(/^### (.*)/, section))).join(", ")];

const VARIABLES = [
  ["TRIMAST_DATA_DIR TRIMAST_NAME", "the cluster flags"],
  ["TRIMAST_ENDPOINTS TRIMAST_USER TRIMAST_PASSWORD TRIMAST_CACERT TRIMAST_CERT TRIMAST_KEY", "the connection flags of the same names"],
  ["TRIMAST_CONFIG TRIMAST_MASTERS TRIMAST_ROLES TRIMAST_SCHEDULER_CONFIG TRIMAST_GRPC_SERVER", "the flags of the same names"],
  ["TRIMAST_ALLOWED_USERS", "`--allowed-users` for the ports of `try` and of the libraries; the masters of a cluster take only the flag"],
  ["TRIMAST_TEMPORARY_CLUSTER", "is set for [the commands of a temporary cluster](../testing/ci.md)"],
  ["TRIMAST_NODES TRIMAST_RUNTIME TRIMAST_CONTAINER_NODES TRIMAST_PORTS TRIMAST_LISTEN", "the flags of `trimast up` of the same names"],
  [
    "TRIMAST_CONTROLLERS",
    "[controllers that run in `trimast kube-apiserver`](../testing/envtest.md#garbage-collection-and-namespace-deletion)",
  ],
  ["TRIMAST_DEBUG", "prints the stack of an unexpected error"],
  ["TRIMAST_VERIFY", "`1` turns on costly internal checks"],
  ["TRIMAST_PEER_NET", "`grpc-js` uses that library between masters; not with TLS"],
  ["TRIMAST_RECORDINGS", "where `trimast/testing` saves recordings of failed tests"],
  ["ETCD_*", "the flags of `trimast etcd`"],
  ["KUBECONFIG", "the kubeconfig to which `trimast up` adds its context, if it is a regular file"],
  ["DOCKER_CONFIG", "where `trimast image` finds registry credentials"],
  [
    "HTTP_PROXY HTTPS_PROXY NO_PROXY",
    "the [proxy](../security/outbound.md#proxies) for registries, and for stores that you name; also in lower case",
  ],
  [
    "XDG_DATA_HOME XDG_CACHE_HOME",
    "where the list of clusters (`LOCALAPPDATA` on Windows), the code cache, the peer key and the folders of `trimast envtest` are kept",
  ],
  ["NO_COLOR FORCE_COLOR", "turn colours off or on"],
].map(([names = "", effect = ""]) => [names.split(" ").map(code).join(", "), effect]);

function errorRows() {
  return [...help("explain").matchAll(/^ {2}(TE\d{4}) +(.*)$/gm)].map(([, code = "", title = ""]) => {
    const page = help("explain", code);
    return [code, cell(title), capture(/exit code: (\d+)/, page)];
  });
}

const cli = () => `# The command line

This page lists every command with its flags and their defaults. It is generated from what \`npx trimast COMMAND --help\` prints.
The ${link("environment variables")} and ${link("errors")} are at its end.
${table(["group", "commands"], GROUPS.map(indexRow))}
${GROUPS.map(groupPage).join("\n")}
## Cluster flags

These flags choose the cluster on which a command acts. If there is no \`.trimast\`, commands use \`/var/lib/trimast\`, the directory of \`init\` and \`join\`.
${flagTable(CLUSTER_FLAGS)}
## Connection flags

These flags tell a command how to reach the store.
${flagTable(CONNECTION_FLAGS)}
## Environment variables

A flag overrides its variable, and a variable overrides the configuration file. Other flags have no variable.
${table(["variable", "meaning"], VARIABLES)}
## Errors

\`trimast explain CODE\` prints the cause of an error and its fix. A command exits with 0 if it is done, 1 if it failed, 2 after wrong usage,
3 if something was not ready in time, 4 if there is no quorum, 5 if the data directory is locked, and 130 if it was interrupted.
${table(["code", "error", "exit code"], errorRows())}`;

const typeOf = (s: { readonly const?: unknown; readonly enum?: readonly unknown[]; readonly type?: unknown }): string => {
  if (s.const !== undefined) return code(s.const);
  return s.enum ? [...new Set(s.enum.map(String))].map(code).join(", ") : [s.type].flat().join(" or ");
};
const keyRow = ({ path, about, schema, byDefault, etcd }: KeyRow) => [
  code(path),
  typeOf(schema),
  byDefault,
  cell(about.replace(/[;,] relative to this file(, \{name\} stands for the master's name|,)?/, "")),
  etcd === "" ? "" : code(etcd),
];
/** The peer port's keys that mean the same as the client port's share their rows. */
function keyRows() {
  const rows = referenceRows();
  const twinOf = (row: KeyRow) =>
    rows.find((other) => other !== row && other.path === row.path.replace(".tls.client.", ".tls.peer.") && other.about === row.about);
  const twins = rows.map(twinOf);
  return rows.flatMap((row, i) => {
    if (twins.includes(row)) return [];
    const other = keyRow(twins[i] ?? row);
    return [keyRow(row).map((text, column) => (text === other[column] ? text : `${text}, ${other[column]}`))];
  });
}

const configuration = () => `# Configuration

A cluster's file lists its masters and their settings: [cluster-configs](../../cluster-configs/README.md) has examples.
\`npx trimast up --config FILE\` takes it, and \`npx trimast config print --show-origin\` shows the effective values. Editors can complete the keys with the schema
\`cluster-configs/cluster.schema.json\`.

## Change a setting

This file raises the store's limit on the size of a request. It leaves out \`masters\`, and so fits a cluster with the usual three.
For another cluster, list the masters as \`trimast config print\` shows them.

\`\`\`yaml
apiVersion: trimast.dev/v1alpha1
kind: Cluster
spec:
  store: { maxRequest: 8Mi }
\`\`\`

Save it as \`cluster.yaml\`, and restart the cluster with it. The cluster keeps its data, and later starts keep the setting.

\`\`\`sh
npx trimast down
npx trimast up --detach --config cluster.yaml
\`\`\`

## Precedence

A flag (\`--roles\`) overrides the environment (\`TRIMAST_ROLES\`), which overrides the file. Next come the settings recorded in the data directory, and
last the defaults. The masters' names and peer addresses are part of a cluster's identity, so a data directory that has different ones is refused. [resize](../operations/resize.md) changes their number.

\`trimast up\` remembers flags, and follows the file as it changes:

\`\`\`sh
trimast up --config c.yaml --nodes 7    # c.yaml has history: 1m
trimast up                              # nothing changes: 7 nodes, history 1m
trimast up --config c.yaml              # with that line deleted: still 7 nodes, and history is back at its default, with a warning
\`\`\`

\`spec.unset: [nodes]\` returns a key to its default, whatever set it. Deleting \`encryptionConfig\` or \`tls\` is refused unless \`unset\` lists it. \`dualStack\` and
\`--ports auto\` cannot be undone. \`trimast master\` remembers no flags and follows its file.
TLS between masters [changes only through a restore](../security/access.md#on-one-machine).

The settings for encryption, TLS, admission, auditing, authentication, authorization and seccomp, and the \`allowed...\` keys, are *protections*. Only your own file can weaken one.
If a backup or the defaults have a weaker setting, a command either keeps the protection, or refuses before it changes any setting or data.

On machines of \`init\`, the file is [\`settings.yaml\`](../operations/across-machines.md#change-settings), without \`masters\` and \`tls\`.
If you delete a key there, it returns to the value that it had at \`init\`. After \`recover --from\`, it returns to the backup's value. To get the default, use \`unset: [KEY]\`.

## Keys

An empty default means that the key is unset. A list of names may be one string with commas. Paths are relative to the cluster file, and \`~\` is your home; in \`spec.tls\`, \`{name}\` stands for the master's name.
The roles \`scheduler\`, \`controllers\` and \`registry\`, and all nodes, need the role \`apiserver\`.
The last column has the flag of \`trimast etcd\` for the same setting; its units and defaults are etcd's.
${table(["key", "type", "default", "description", "etcd flag"], keyRows())}`;

function admitted(callers: readonly string[]): string {
  if (callers.length === Object.keys(CALLERS).length) return "everyone";
  return callers.includes("local user") ? "all local users" : callers.join(", ") || "none of them";
}
function rightsOf({ requiredPermissions, exemptUrlRulePrefix, exemptGroup }: Route): string {
  const rights = requiredPermissions
    .map(({ verb, resource }) => `${code(verb)} on ${resource === "*" ? "all resources" : resource}`)
    .join(" and ");
  return [
    rights || "Nothing",
    exemptUrlRulePrefix && `a rule that begins with ${code(exemptUrlRulePrefix)}`,
    exemptGroup && `the group ${code(exemptGroup)}`,
  ]
    .filter(Boolean)
    .join(", or ");
}
const listenerRow = ([name, { address, accessControl, allowedCallers }]: readonly [string, Listener]) => [
  name,
  address,
  accessControl,
  admitted(allowedCallers),
];
const routeRow = (route: Route) => [
  `${route.methods.join(", ")} ${route.paths.map(code).join(", ")}`,
  route.purpose,
  rightsOf(route),
  admitted(route.allowedCallers),
];
const ACCESS_TITLE = "## Who may do what\n";
const access = () => `${ACCESS_TITLE}
This section is generated from a table in the source. It lists who is admitted besides the administrator.
${table(["Caller", "Meaning"], Object.entries(CALLERS))}${table(["Port or socket", "Where", "Guard", "Admits"], Object.entries(LISTENERS).map(listenerRow))}
Trimast adds these routes to the API. Each needs a rule with its URL in \`nonResourceURLs\`, and the further rights in all namespaces. With the dashboard off,
only the last three rows are served.
${table(["Route", "Purpose", "Also needs", "Admits"], ROUTES.map(routeRow))}`;
function security() {
  const text = readFileSync(join(ROOT, "docs/security/access.md"), "utf8");
  const from = text.indexOf(ACCESS_TITLE);
  return text.slice(0, from) + access() + text.slice(text.indexOf("\n## ", from));
}
function compatibility() {
  const text = readFileSync(join(ROOT, "docs/compatibility.md"), "utf8");
  const from = text.indexOf(GATES_TITLE);
  return text.slice(0, from) + gatesSection() + text.slice(text.indexOf("\n## ", from));
}

const pages = {
  "docs/compatibility.md": compatibility(),
  "docs/security/access.md": security(),
  "docs/testing/fault-list.md": faultPage(),
  "docs/setup/cli.md": cli(),
  "docs/setup/configuration.md": configuration(),
  "cluster-configs/cluster.schema.json": `${JSON.stringify(clusterSchema(), undefined, 2)}\n`,
};
const stale = Object.entries(pages).filter(([file, text]) => {
  try {
    return readFileSync(join(ROOT, file), "utf8") !== text;
  } catch {
    return true;
  }
});
if (process.argv.includes("--check")) {
  for (const [file] of stale) console.log(`${file} is out of date: npm run docs`);
  process.exitCode = stale.length > 0 ? 1 : 0;
} else for (const [file, text] of stale) writeFileSync(join(ROOT, file), text);
