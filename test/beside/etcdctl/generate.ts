// Generates command lines of etcdctl from a seed. Strings have one character for each byte.
import { encodeText } from "../../../src/compat/etcdctl/index.ts";
import { type Random, seededRandom } from "../../../src/lib/base/index.ts";

/** A line may contain placeholders such as `<endpoint>`, `<revision-3>` and `<learner>`, which `store.ts` fills in. */
export interface Line {
  readonly args: readonly string[];
  readonly input?: string;
  readonly env?: Readonly<Record<string, string>>;
  /** The command gets SIGINT after its first output. */
  readonly isInterrupted?: true;
  /** The command starts a program that prints, so it cannot run inside the test's process. */
  readonly needsProcess?: true;
  /** The store raises an alarm before the command. */
  readonly raisesAlarm?: true;
}

export const LEASES = ["1", "abc", "7fffffffffffffff", "20000000000001"] as const;
export const ROOT = { name: "root", password: "secret" } as const;

const PLAIN_KEYS = ["a", "b", "c", "a/1", "a/2", "a/b/c", "job1", "job10", "job2"];
const ODD_TEXTS = ["a b", "--x", "-", "-5", "", 'q"uote', "it's", "back\\slash", "tab\t", "two\nlines", "cr\r\n", "<&>", "=", "\x7f\x01"];
const ODD_BYTES = ["caf\xe9", "caf\xe8", "a\xff", "\xff\xff", "\xe2\x82", "\xed\xa0\x80"];
const UNICODE = ["café", "日本", "😀", "\u00a0x", "\u2028", "\ufffd", "e\u0301", "\u{e0001}"].map(encodeText);
const ODD = [...ODD_TEXTS, ...ODD_BYTES, ...UNICODE];
const NUMBERS = ["0", "1", "2", "3", "-1", "+2", "0x2", "010", "0b11", "1_0", "08", "1.5", "", "9007199254740993", "9223372036854775808"];
const NAMES = ["ann", "bob", "a b", "", "<x>", encodeText("zoë"), "bad\xff"];
const FORMATS = ["simple", "json", "fields", "protobuf", "table"];

type Words = readonly string[];

class Generator {
  readonly #random: Random;
  constructor(seed: number) {
    this.#random = seededRandom(seed);
  }

  pick<T>(items: readonly T[]): T {
    return items[this.#random.below(items.length)] as T;
  }
  oneIn(n: number): boolean {
    return this.#random.chance(1, n);
  }
  sometimes(n: number, ...words: Words): Words {
    return this.oneIn(n) ? words : [];
  }
  upTo<T>(max: number, make: () => T): T[] {
    return Array.from({ length: this.#random.below(max + 1) }, make);
  }

  key(): string {
    return this.pick(this.oneIn(4) ? ODD : PLAIN_KEYS);
  }
  value(): string {
    return this.pick(this.oneIn(2) ? ODD : ["1", "2", "me", "x".repeat(300)]);
  }
  revision(): string {
    return this.oneIn(4) ? this.pick(NUMBERS) : `<revision-${this.#random.below(12)}>`;
  }
  lease(): string {
    return this.pick(this.oneIn(5) ? ["0", "ABC", "-1", "+1", "dead", "xyz", "", "ffffffffffffffff", "0x1"] : LEASES);
  }
  toggle(n: number, name: string): Words {
    return this.sometimes(n, `--${name}${this.oneIn(6) ? this.pick(["=true", "=false", "=1", "=F", "=yes", "="]) : ""}`);
  }
  flag(n: number, name: string, value: string): Words {
    return this.sometimes(n, ...(this.oneIn(2) ? [`--${name}=${value}`] : [`--${name}`, value]));
  }
  format(): Words {
    const format = this.oneIn(60) ? "yaml" : this.pick(FORMATS.slice(0, this.oneIn(3) ? 5 : 4));
    const spelling = this.pick([["-w", format], [`-w${format}`], [`-w=${format}`], [`--write-out=${format}`], ["--write-out", format], []]);
    return [...spelling, ...this.toggle(6, "hex")];
  }

  /** Places flags before or after the arguments, and sometimes abbreviates the command, or adds or drops a word. */
  line(command: string, args: Words, flags: Words = []): Line {
    const path = command.split(" ").map((word) => (this.oneIn(25) && word.length > 5 ? word.slice(0, -1) : word));
    const given = this.oneIn(40) ? args.slice(0, -1) : args;
    const slip = this.sometimes(60, this.pick(["--bogus", "-z", "---", "--limit", "--=x"]));
    const format = this.format();
    if (this.oneIn(6)) return { args: [...format, ...path, ...flags, ...slip, "--", ...given] };
    return { args: this.oneIn(2) ? [...path, ...given, ...flags, ...format, ...slip] : [...path, ...flags, ...format, ...given, ...slip] };
  }
}

interface Request {
  readonly args: Words;
  readonly flags: Words;
}

const rangeFlags = (g: Generator): Words => [...g.toggle(3, "prefix"), ...g.toggle(8, "from-key")];

const getRequest = (g: Generator): Request => ({
  args: [g.key(), ...g.sometimes(5, g.key()), ...g.sometimes(40, "surplus")],
  flags: [
    ...rangeFlags(g),
    ...g.flag(6, "limit", g.pick(NUMBERS)),
    ...g.flag(6, "rev", g.revision()),
    ...g.flag(6, "order", g.pick(["ASCEND", "DESCEND", "descend", "", "up"])),
    ...g.flag(6, "sort-by", g.pick(["KEY", "key", "CREATE", "MODIFY", "VERSION", "VALUE", "size"])),
    ...g.flag(12, "consistency", g.pick(["s", "l", "x"])),
    ...["min-create-rev", "max-create-rev", "min-mod-rev", "max-mod-rev"].flatMap((name) => g.flag(14, name, g.revision())),
    ...["keys-only", "count-only", "print-value-only", "stream"].flatMap((name) => g.toggle(10, name)),
  ],
});

const putRequest = (g: Generator): Request => ({
  args: [g.key(), g.value(), ...g.sometimes(30, "surplus")],
  flags: [...g.flag(5, "lease", g.lease()), ...g.toggle(3, "prev-kv"), ...g.toggle(25, "ignore-value"), ...g.toggle(15, "ignore-lease")],
});

const deleteRequest = (g: Generator): Request => ({
  args: [g.key(), ...g.sometimes(5, g.key()), ...g.sometimes(40, "surplus")],
  flags: [...rangeFlags(g), ...g.toggle(2, "prev-kv"), ...(g.oneIn(100) ? [] : ["--range"])],
});

/** etcdctl damages raw bytes that are not UTF-8 inside double quotes, so these are written as escapes. */
function goQuote(g: Generator, text: string): string {
  const code = (character: string): string =>
    g.oneIn(2)
      ? `\\x${character.charCodeAt(0).toString(16).padStart(2, "0")}`
      : `\\${character.charCodeAt(0).toString(8).padStart(3, "0")}`;
  const escaped = text.replace(/["\\]/g, "\\$&").replaceAll("\n", "\\n");
  const extra = g.oneIn(25) ? g.pick(["\\u00e9", "\\U0001F600", "\\t", "\\q", "\\'", "\\x4", "\\400", "\\ud800", "\\000"]) : "";
  return `"${UNICODE.includes(text) ? escaped : escaped.replace(/[^ -~]/g, code)}${extra}"`;
}

function txnWord(g: Generator, word: string): string {
  if (/^[^\s"']+$/.test(word) && !g.oneIn(5)) return g.oneIn(80) ? `'${word}` : word;
  return g.oneIn(3) && !/['\n]/.test(word) ? `'${word}'` : goQuote(g, word);
}

function comparison(g: Generator): string {
  const target = g.oneIn(40) ? "size" : g.pick(["ver", "version", "c", "create", "m", "mod", "val", "value"]);
  const operand = target.startsWith("val") ? g.value() : g.pick(["0", "1", g.revision()]);
  const operator = g.oneIn(20) ? g.pick(["==", ">=", "<=", "<>"]) : g.pick(["=", "!=", "<", ">"]);
  const space = (): string => (g.oneIn(15) ? g.pick(["", "  ", "\t"]) : " ");
  const key = g.oneIn(20) ? g.pick(["a", "`a`", ' "a"', '"a" ']) : goQuote(g, g.key());
  return `${target}(${key})${space()}${operator}${space()}${goQuote(g, operand)}${g.oneIn(30) ? " junk" : ""}`;
}

function txn(g: Generator): Line {
  const operation = (): string => {
    const [verb, request] = g.pick([["put", putRequest] as const, ["get", getRequest] as const, ["del", deleteRequest] as const]);
    const { args, flags } = request(g);
    const name = g.oneIn(30) ? g.pick([verb.slice(0, 1), "set"]) : verb;
    return [name, ...[...args, ...(g.oneIn(2) ? flags : flags.filter((flag) => flag === "--range"))].map((word) => txnWord(g, word))].join(
      " ",
    );
  };
  const parts = [g.upTo(2, () => comparison(g)), g.upTo(2, operation), g.upTo(2, operation)];
  const lineEnd = g.oneIn(4) ? g.pick(["\r\n", "\r\n", " \n", "\r"]) : "\n";
  const input = parts.flatMap((part) => [...part, ""]).join(lineEnd) + (g.oneIn(20) ? "" : lineEnd);
  return { ...g.line("txn", g.sometimes(50, "surplus"), g.sometimes(6, g.pick(["-i", "--interactive"]))), input };
}

const keyLine = (g: Generator, command: string, { args, flags }: Request): Line => g.line(command, args, flags);

/** The put makes sure that there is an event, at which the failing command ends the watch. */
function watch(g: Generator): readonly Line[] {
  const key = g.pick([...PLAIN_KEYS, ...ODD_BYTES, ...UNICODE]);
  const put = { args: ["put", "--", key, g.value()] };
  const range = g.pick([[key], [key, "--prefix"], ["", "--prefix"], [key, `${key}z`], [key, "\x01"], [key, "z", "--prefix"]]);
  const flags = [`--rev=${g.pick(["<revision-0>", "<revision-9>", "1"])}`, ...g.toggle(2, "prev-kv"), ...g.format()];
  const env = { ETCDCTL_WATCH_KEY: "a", ETCDCTL_WATCH_RANGE_END: g.pick(["", "z"]) };
  if (g.oneIn(8)) return [{ args: ["put", "a", "1"] }, { args: ["watch", ...flags, "--", "false"], env }];
  if (g.oneIn(8))
    return [
      {
        args: ["watch", ...g.pick([[], ["a", "--"], ["--", "true"], ["-i"]])],
        input: g.pick(["", "bogus\n", "watch\n", "watch a --bogus\n"]),
      },
    ];
  if (!g.oneIn(6)) return [put, { args: ["watch", ...range, ...flags, "--", "false"] }];
  const script = 'printf "%s\\n" "$ETCD_WATCH_REVISION $ETCD_WATCH_EVENT_TYPE $ETCD_WATCH_KEY $ETCD_WATCH_VALUE"; exit 3';
  return [put, { args: ["watch", ...range, ...flags, "--", "sh", "-c", script], needsProcess: true }];
}

const lease = (g: Generator): Line =>
  g.pick([
    () => g.line("lease grant", [g.pick(["100", "+600", "9000000001", "x", "0x10", "9223372036854775807"])]),
    () => g.line("lease revoke", [g.lease()]),
    () => g.line("lease timetolive", [g.lease()], g.toggle(2, "keys")),
    () => g.line("lease list", []),
    () => g.line("lease keep-alive", [g.lease()], ["--once"]),
    () => g.line("lease keep-alive", ["dead"]),
  ])();

function concurrency(g: Generator): Line {
  const name = g.pick(["lock", "a b", encodeText("é")]);
  return g.pick<Line>([
    { args: ["lock", name, ...g.flag(2, "ttl", "300"), g.pick(["true", "false", "no-such-program"])] },
    { args: ["lock", name, "--", "sh", "-c", 'echo "$ETCD_LOCK_KEY $ETCD_LOCK_REV"; exit 7'], needsProcess: true },
    { args: ["lock", name], isInterrupted: true },
    { args: ["elect", name, ...g.sometimes(2, "-w", "fields"), "--", g.value()], isInterrupted: true },
    { args: g.pick([["lock"], ["elect"], ["elect", name], ["elect", "-l", name, "x"]]) },
  ]);
}

const observeElection = (g: Generator): readonly Line[] => [
  { args: ["put", "--", "vote/1", g.value()] },
  { args: ["elect", "-l", "vote", ...g.pick([[], ["-w", "json"], ["-w", "fields"], ["--hex"]])], isInterrupted: true },
];

function userOrRole(g: Generator): Line {
  const name = (): string => g.pick(g.oneIn(5) ? NAMES : NAMES.slice(0, 2));
  const keys = (): Words => [g.pick(["a", "a", "", "a\xff"]), ...g.sometimes(3, g.key())];
  const typed = (line: Line): Line => ({
    ...line,
    input: g.pick(["pw\npw\n", "pw\r\npw\r\n", "pw\nother\n", " two words\n two words\n", "\n"]),
  });
  return g.pick([
    () => g.line("user add", [`${name()}:${g.pick(["pw", "p:w"])}`]),
    () => typed(g.line("user add", [name()], g.pick([["--no-password"], ["--new-user-password", "pw"], ["--interactive=false"], []]))),
    () => typed(g.line("user passwd", [name()], g.sometimes(2, "--interactive=false"))),
    () => g.line(g.pick(["user get", "user delete", "role add", "role add", "role get", "role get", "role delete"]), [name()]),
    () => g.line("user get", [name()], ["--detail"]),
    () => g.line(g.pick(["user list", "role list", "auth status"]), g.sometimes(10, "surplus")),
    () => g.line(g.pick(["user grant-role", "user grant-role", "user revoke-role"]), [name(), name()]),
    () => g.line("role grant-permission", [name(), g.pick(["read", "WRITE", "readwrite", "all"]), ...keys()], rangeFlags(g)),
    () => g.line("role revoke-permission", [name(), ...keys()], rangeFlags(g)),
  ])();
}

function authenticated(g: Generator): readonly Line[] {
  const root = `${ROOT.name}:${ROOT.password}`;
  const logins = [
    ["--user", root],
    ["--user=root", "--password", ROOT.password],
    ["--user", "ann:pw"],
    ["--user", "root:wrong"],
    ["--user=root"],
    [],
  ];
  const commands = [
    ["get", "a"],
    ["put", "a", "1"],
    ["user", "get", "root", "--detail"],
    ["endpoint", "health"],
    ["auth", "status"],
    ["lease", "list"],
  ];
  return [
    { args: ["user", "add", root] },
    { args: ["auth", "enable"] },
    ...g.upTo(6, () => ({ args: [...g.pick(logins), ...g.pick(commands)], input: `${ROOT.password}\n` })),
    { args: ["auth", "disable"], env: { ETCDCTL_USER: root } },
  ];
}

/** A second voter would cost the quorum, so only learners are added. */
const members = (g: Generator): readonly Line[] => [
  g.line("member add", ["new"], ["--learner", `--peer-urls=${g.oneIn(5) ? g.pick(["", "no-url", "ftp://x:1"]) : "<peer>"}`]),
  g.line("member list", [], g.flag(3, "consistency", g.pick(["s", "l", "x"]))),
  g.line("member update", [g.pick(["<learner>", "<learner>", "dead", "-"])], g.sometimes(2, "--peer-urls", "<peer>")),
  g.line("member promote", [g.pick(["<learner>", "<self>", "dead"])]),
  g.line("member remove", [g.pick(["<learner>", "<learner>", "dead", "x"])]),
  { args: ["member", "remove", "<learner>"] },
];

const maintenance = (g: Generator): Line =>
  g.pick([
    () => g.line(g.pick(["endpoint health", "endpoint status", "member list"]), []),
    () => g.line(g.pick(["endpoint health", "endpoint status", "defrag"]), [], g.toggle(2, "cluster")),
    () => g.line("endpoint hashkv", [], g.flag(2, "rev", `<revision-${g.pick([0, 1, 5])}>`)),
    () => g.line("endpoint hashkv", [], ["--rev", "<compacted>"]),
    () => g.line("compaction", [g.revision()], ["--physical"]),
    () => g.line(g.pick(["alarm list", "alarm disarm", "version"]), g.sometimes(10, "surplus")),
    () => g.line("move-leader", [g.pick(["<self>", "dead", "x"])]),
    () => g.line("snapshot save", [g.pick(["<folder>/saved.db", "<folder>/missing/saved.db"])]),
  ])();

const alarm = (g: Generator): readonly Line[] => [
  { ...g.line(g.pick(["alarm list", "endpoint health"]), []), raisesAlarm: true },
  { args: ["alarm", "disarm", ...g.sometimes(2, "-w", g.pick(FORMATS))] },
];

const withSettings = (g: Generator): Line => ({
  args: [
    "get",
    "a",
    "--prefix",
    ...g.pick([
      [],
      ["-w", "simple"],
      ["--command-timeout=1m"],
      ["--dial-timeout", "5"],
      ["--cert="],
      ["--max-recv-bytes=9"],
      ["--max-request-bytes=2"],
    ]),
  ],
  env: g.pick([
    { ETCDCTL_WRITE_OUT: "json" },
    { ETCDCTL_HEX: "true" },
    { ETCDCTL_API: "3" },
    { ETCDCTL_PREFIX: "false" },
    { ETCDCTL_WRITE_OUT: "" },
  ]),
});

const SCENES: readonly (readonly [weight: number, scene: (g: Generator) => Line | readonly Line[]])[] = [
  [18, (g) => keyLine(g, "put", putRequest(g))],
  [4, (g) => ({ ...g.line("put", [g.key()], g.toggle(4, "ignore-value")), input: g.pick([g.value(), "\0\x1f\x8b\xff\n", ""]) })],
  [20, (g) => keyLine(g, "get", getRequest(g))],
  [6, (g) => keyLine(g, "del", deleteRequest(g))],
  [20, txn],
  [4, watch],
  [7, lease],
  [4, concurrency],
  [1, observeElection],
  [12, userOrRole],
  [1, authenticated],
  [1, members],
  [6, maintenance],
  [1, alarm],
  [2, withSettings],
];

/** Returns at least `count` lines, because the last scene is played to its end. */
export function generateLines(seed: number, count: number): readonly Line[] {
  const g = new Generator(seed);
  const scenes = SCENES.flatMap(([weight, scene]) => Array.from({ length: weight }, () => scene));
  const lines: Line[] = [];
  while (lines.length < count) {
    const scene = g.pick(scenes);
    // The key of a lock contains a lease ID from the clock, so the hashes of two stores can be compared only before the first lock.
    if (scene !== concurrency || lines.length > count / 2) lines.push(...[scene(g)].flat());
  }
  return lines;
}
