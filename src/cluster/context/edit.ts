import { isMap, isScalar, isSeq, Scalar, visit, type YAMLMap, type YAMLSeq } from "yaml";
import { readYaml } from "../../lib/base/yaml/index.ts";

// Changes a kubeconfig as text: comments, order, quotes and fields that we do not know stay. Loaded only for files that have something in them.

/** The lists of a kubeconfig, and the field of their entries that holds the content. */
const LISTS = { clusters: "cluster", users: "user", contexts: "context" } as const;
type List = keyof typeof LISTS;
/** Of the extension that names the data directory of a cluster. */
const OURS = "trimast";

export class NotAKubeconfig extends Error {
  override readonly name = "NotAKubeconfig";
}

/** What a kubeconfig knows under a cluster's name. */
export interface KnownCluster {
  readonly ca: string | undefined;
  /** The data directory, where we wrote the entry. */
  readonly directory: string | undefined;
}

/** These values distinguish the entries of a Trimast cluster from foreign ones of the same name. The certificates are in base64. */
export interface OwnMarks {
  readonly directory: string;
  readonly ca: string | undefined;
  readonly certificate: string | undefined;
}

/** Trimast writes only the first list into a user's entry. A field of the second list shows that the entry is foreign. */
const OWN_CREDENTIALS = ["client-certificate-data", "client-key-data"] as const;
const OTHER_CREDENTIALS = [
  "token",
  "tokenFile",
  "username",
  "password",
  "exec",
  "auth-provider",
  "client-certificate",
  "client-key",
] as const;

export class Kubeconfig {
  readonly #text: string;
  readonly #root: ReturnType<typeof parse>;
  /** `file`: for messages. */
  constructor(text: string, file: string) {
    this.#text = text;
    this.#root = parse(text, file);
  }

  get current(): string {
    return textIn(this.#root.contents, "current-context");
  }
  set current(name: string) {
    const value = new Scalar(name);
    // Plain, an empty one would be null.
    if (name === "") value.type = Scalar.QUOTE_DOUBLE;
    this.#root.set("current-context", value);
  }

  cluster(name: string): KnownCluster | undefined {
    const entry = this.#find("clusters", name);
    if (entry === undefined) return undefined;
    const cluster = entry.get("cluster");
    return { ca: textIn(cluster, "certificate-authority-data") || undefined, directory: directoryOf(cluster) };
  }

  /** Returns the kind of a foreign entry that has this name, or undefined if there is none. */
  foreignEntry(name: string, own: OwnMarks): "cluster" | "user" | "context" | undefined {
    const cluster = this.cluster(name);
    if (cluster !== undefined && cluster.directory !== own.directory && cluster.ca !== own.ca) return "cluster";
    if (this.#leadsElsewhere(name)) return "context";
    const user = this.#find("users", name)?.get("user");
    if (user === undefined || textIn(user, "client-certificate-data") === own.certificate) return undefined;
    // If the cluster entry is Trimast's, a different client certificate is just one from before a renewal.
    return cluster === undefined || hasOtherCredentials(user) ? "user" : undefined;
  }
  #leadsElsewhere(name: string): boolean {
    const context = this.#find("contexts", name);
    return context !== undefined && textIn(context.get("context"), "cluster") !== name;
  }

  /** Takes the cluster, user and context of that name over from another kubeconfig. Fields that only this one has stay. */
  take(name: string, from: Kubeconfig): void {
    for (const list of listNames()) {
      const [ours, theirs] = [from.#find(list, name), this.#find(list, name)];
      if (ours === undefined) continue;
      const [next, before] = [ours.get(LISTS[list]), theirs?.get(LISTS[list])];
      if (!isMap(next) || !isMap(before)) {
        this.#remove(list, name);
        this.#list(list).add(ours);
        continue;
      }
      const others = othersIn(before);
      for (const { key, value } of next.items) before.set(key, value);
      const extensions = before.get("extensions");
      if (isSeq(extensions)) extensions.items.push(...others);
    }
  }

  /** Takes away what we wrote for the cluster in that directory, and the current context if it is that. */
  forget(directory: string): boolean {
    const names = this.#entries("clusters")
      .filter((entry) => directoryOf(entry.get("cluster")) === directory)
      .map((entry) => textIn(entry, "name"));
    for (const name of names) {
      this.#remove("clusters", name);
      this.#forgetUser(name);
      if (this.#leadsElsewhere(name)) continue;
      this.#remove("contexts", name);
      if (this.current === name) this.current = "";
    }
    return names.length > 0;
  }
  /** Earlier releases merged their key into a user of the same name: that user's own credentials stay. */
  #forgetUser(name: string): void {
    const user = this.#find("users", name)?.get("user");
    if (!isMap(user) || !hasOtherCredentials(user)) this.#remove("users", name);
    else for (const field of OWN_CREDENTIALS) user.delete(field);
  }

  #remove(list: List, name: string): void {
    const entry = this.#find(list, name);
    const entries = this.#root.get(list);
    if (entry !== undefined && isSeq(entries)) entries.items.splice(entries.items.indexOf(entry), 1);
  }

  toString(): string {
    if (isJson(this.#text)) return `${JSON.stringify(this.#root.toJS(), undefined, /^[ \t]+/m.exec(this.#text)?.[0] ?? 2)}\n`;
    const indentSeq = /^ +- /m.test(this.#text) && !/^- /m.test(this.#text);
    // kubectl reads only the first document. Any others stay as they are.
    const laterDocuments = this.#text.slice(this.#root.range?.[2] ?? this.#text.length);
    const first = this.#root.toString({ lineWidth: 0, indentSeq, flowCollectionPadding: this.#text.includes("{ ") });
    return /^---/m.test(laterDocuments) ? first + laterDocuments : first;
  }

  #entries(list: List): readonly YAMLMap[] {
    const entries = this.#root.get(list);
    return isSeq(entries) ? entries.items.filter((entry) => isMap(entry)) : [];
  }
  #find(list: List, name: string): YAMLMap | undefined {
    return this.#entries(list).find((entry) => textIn(entry, "name") === name);
  }
  /** kubectl writes `null` or `[]` where nothing is left. */
  #list(list: List): YAMLSeq {
    const entries = this.#root.get(list);
    if (isSeq(entries) && entries.items.length > 0) return entries;
    const empty = this.#root.createNode([]) as YAMLSeq;
    empty.flow = false;
    this.#root.set(list, empty);
    return empty;
  }
}

const hasOtherCredentials = (user: unknown): boolean => isMap(user) && OTHER_CREDENTIALS.some((field) => user.has(field));
const listNames = (): readonly List[] => Object.keys(LISTS) as List[];

/** Without a schema every value stays as it is written: `0123` is no number here. */
function parse(text: string, file: string) {
  const read = readYaml(text, { schema: isJson(text) ? "json" : "failsafe", uniqueKeys: false, extraDocuments: "ignored" });
  if (read.kind === "error") throw new NotAKubeconfig(`${file} is not YAML: ${read.message} at line ${read.line}, column ${read.col}`);
  const { document } = read;
  if (isEmpty(document.contents)) document.contents = document.createNode({});
  if (!isMap(document.contents)) throw new NotAKubeconfig(`${file} is not a kubeconfig`);
  // kubectl takes the last of two equal keys, and the library would find the first.
  visit(document, {
    Map(_, map) {
      const lastPairs = new Map(map.items.map((pair) => [String(pair.key), pair]));
      map.items = map.items.filter((pair) => lastPairs.get(String(pair.key)) === pair);
    },
  });
  return document;
}

const isEmpty = (node: unknown): boolean => node === null || (isScalar(node) && node.value === "");

function isJson(text: string): boolean {
  try {
    return typeof JSON.parse(text) === "object";
  } catch {
    return false;
  }
}

function textIn(map: unknown, key: string): string {
  const value = isMap(map) ? map.get(key) : undefined;
  return typeof value === "string" && value !== "null" && value !== "~" ? value : "";
}
const extensionsOf = (cluster: unknown): readonly unknown[] => {
  const extensions = isMap(cluster) ? cluster.get("extensions") : undefined;
  return isSeq(extensions) ? extensions.items : [];
};
const othersIn = (cluster: unknown): readonly unknown[] => extensionsOf(cluster).filter((one) => textIn(one, "name") !== OURS);
function directoryOf(cluster: unknown): string | undefined {
  const ours = extensionsOf(cluster).find((one) => textIn(one, "name") === OURS);
  return (isMap(ours) && textIn(ours.get("extension"), "directory")) || undefined;
}
