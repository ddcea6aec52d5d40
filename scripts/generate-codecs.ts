#!/usr/bin/env node
// Writes src/lib/wire/gen/*.ts from proto/: an interface, an encoder and a decoder a message over protobufjs's minimal reader and
// writer. 64-bit ids become bigint, other 64-bit fields numbers, byte fields views, unknown fields are skipped.
// `--check` writes nothing and fails when the committed files differ.
import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join, relative, resolve } from "node:path";
import protobuf from "protobufjs";
import descriptor from "protobufjs/ext/descriptor.js";
import { assertDefined } from "../src/lib/base/index.ts";

/** How a field is typed, read and written. A message has `message` and `type`, and a scalar has the others. */
type Kind =
  | {
      readonly message: string;
      readonly type: protobuf.ReflectionObject;
      readonly wire: number;
      readonly wide?: never;
      readonly ts?: never;
    }
  | {
      readonly message?: never;
      readonly ts: string;
      readonly zero: string;
      readonly read: string;
      readonly write?: string;
      readonly wide?: string;
      readonly wire: number;
    };
interface CodecField {
  readonly f: protobuf.Field;
  readonly key: string;
  readonly k: Kind;
  readonly one: boolean;
  readonly opt: boolean;
}
/** Returns `what`, and imports it if another file defines `type`. */
type Use = (type: protobuf.ReflectionObject, what: string) => string;

const ROOT = resolve(import.meta.dirname, "..");
const PROTO = join(ROOT, "proto");
const OUT = join(ROOT, "src/lib/wire/gen");
const ID_FIELDS = /^(cluster_id|member_id|ID|lease|watch_id|memberID|targetID|leader|to_id|from_id|removed_id)$/;
/** Nanoseconds since 1970 are beyond 2^53 too. */
const NANOSECONDS = /^(created_at|started_at|finished_at|timestamp|nanoseconds)$/;
const WIDE = new Set(["int64", "uint64", "sint64", "fixed64", "sfixed64"]);
const SIGNED = new Set(["int64", "sint64"]);
const NARROW = new Set(["int32", "uint32", "sint32", "fixed32", "sfixed32"]);

const root = new protobuf.Root();
root.resolvePath = (_origin, target) => join(PROTO, target);
const files = readdirSync(PROTO, { recursive: true, encoding: "utf8" })
  .filter((f) => f.endsWith(".proto"))
  .sort();
root.loadSync(files, { keepCase: true });
root.resolveAll();

const camel = (name: string): string =>
  name
    .replace(/_([a-zA-Z0-9])/g, (_, c) => c.toUpperCase())
    .replace(/([A-Z])([A-Z]+)(?=s?$)/g, (_, a, b) => a + b.toLowerCase())
    .replace(/^([A-Z]+)/, (m) => m.toLowerCase());
const flat = (type: protobuf.ReflectionObject): string => {
  const parts = [type.name];
  for (let p = type.parent; p instanceof protobuf.Type; p = p.parent) parts.unshift(p.name);
  return parts.join("");
};
const fileOf = (item: protobuf.ReflectionObject): string =>
  relative(PROTO, assertDefined(item.filename ?? item.parent?.filename ?? undefined, `the file of ${item.name}`));
const isOptional = (field: protobuf.Field): boolean => field.options?.["proto3_optional"] === true;
const moduleOf = (type: protobuf.ReflectionObject): string =>
  fileOf(type)
    .replace(/\.proto$/, "")
    .replace("/", "-");

function kindOf(field: protobuf.Field): Kind {
  if (field.resolvedType instanceof protobuf.Enum) return { ts: "number", zero: "0", read: "r.int32()", write: "int32", wire: 0 };
  if (field.resolvedType) return { message: flat(field.resolvedType), type: field.resolvedType, wire: 2 };
  const t = field.type;
  // Clients get Buffers, whose text is their text; between members a plain view does, at half the cost.
  const ours = moduleOf(field.parent ?? field).startsWith("trimast-");
  if (t === "bytes") return { ts: "Bytes", zero: "EMPTY", read: ours ? "readBytes(r)" : "r.bytes()", write: "bytes", wire: 2 };
  if (t === "string") return { ts: "string", zero: '""', read: "r.string()", write: "string", wire: 2 };
  if (t === "bool") return { ts: "boolean", zero: "false", read: "r.bool()", write: "bool", wire: 0 };
  if (t === "double") return { ts: "number", zero: "0", read: "r.double()", write: "double", wire: 1 };
  if (NARROW.has(t)) return { ts: "number", zero: "0", read: `r.${t}()`, write: t, wire: t.includes("fixed") ? 5 : 0 };
  if (!WIDE.has(t)) throw new Error(`no codec for ${t}`);
  if (t === "fixed64") return { ts: "bigint", zero: "0n", read: "readFixed64(r)", wide: "writeFixed64", wire: 1 };
  const signed = SIGNED.has(t);
  if (ID_FIELDS.test(field.name) || NANOSECONDS.test(field.name))
    return {
      ts: "bigint",
      zero: "0n",
      read: signed ? "readInt64(r)" : "readUint64(r)",
      wide: "writeId",
      wire: 0,
    };
  return {
    ts: "number",
    zero: "0",
    read: signed ? "readSigned(r)" : "readCounter(r)",
    wide: "writeCounter",
    wire: 0,
  };
}

function generate(file: string) {
  const name = file.replace(/\.proto$/, "").replace("/", "-");
  const types: protobuf.Type[] = [];
  const enums: protobuf.Enum[] = [];
  const services: protobuf.Service[] = [];
  (function walk(ns: protobuf.NamespaceBase): void {
    for (const item of ns.nestedArray) {
      if (item.filename && fileOf(item) !== file && !(item instanceof protobuf.Namespace && !(item instanceof protobuf.Type))) continue;
      if (item instanceof protobuf.Enum) enums.push(item);
      else if (item instanceof protobuf.Service) services.push(item);
      else if (item instanceof protobuf.Type) {
        if (fileOf(item) === file) types.push(item);
        walk(item);
      } else if (item instanceof protobuf.Namespace) walk(item);
    }
  })(root);
  const mine = (x: protobuf.ReflectionObject): boolean => fileOf(x) === file;
  const out = [];
  const imports = new Map<string, Set<string>>();
  const use: Use = (type, what) => {
    if (mine(type)) return what;
    const from = moduleOf(type);
    imports.getOrInsert(from, new Set()).add(what);
    return what;
  };
  for (const e of enums.filter(mine)) {
    out.push(
      `export const ${flat(e)} = { ${Object.entries(e.values)
        .map(([k, v]) => `${k}: ${v}`)
        .join(", ")} } as const;\n`,
    );
  }
  for (const type of types) out.push(messageCode(type, use));
  for (const s of services.filter(mine)) out.push(serviceCode(s, use));
  const head = [
    `// Made by scripts/generate-codecs.ts from proto/${file}. Do not edit.`,
    `import type { Bytes } from "../../base/index.ts";`,
    `import { EMPTY, Reader, readBytes, readCounter, readFixed64, readInt64, readSigned, readUint64, Writer, writeCounter, writeFixed64, writeId } from "../protobuf.ts";`,
    ...[...imports].sort().map(([from, names]) => `import { ${[...names].sort().join(", ")} } from "./${from}.ts";`),
    "",
  ];
  const body = out.join("\n");
  const usedHead = head
    .map((line) => (line.includes("../protobuf.ts") ? pruned(line, body) : line))
    .filter((line) => !(line.includes("type { Bytes }") && !/\bBytes\b/.test(body)));
  return { name, text: `${usedHead.join("\n")}\n${body}` };
}
function pruned(line: string, body: string): string {
  const names = (line.match(/\{ (.*) \}/)?.[1] ?? "").split(", ").filter((n) => new RegExp(`\\b${n}\\b`).test(body));
  return `import { ${names.join(", ")} } from "../protobuf.ts";`;
}

function messageCode(type: protobuf.Type, use: Use): string {
  const T = flat(type);
  const fields = type.fieldsArray.map((f) => ({
    f,
    key: camel(f.name),
    k: kindOf(f),
    one: f.partOf !== null && !isOptional(f),
    opt: isOptional(f),
  }));
  const tsOf = ({ f, k }: CodecField, init = false): string => {
    const base = k.message !== undefined ? use(k.type, k.message) + (init ? "Init" : "") : k.ts;
    if (k.message && init) use(k.type, `type ${k.message}Init`);
    return f.repeated ? `readonly ${base}[]` : base;
  };
  const lines = [];
  lines.push(`export interface ${T} {`);
  for (const x of fields) lines.push(`  ${x.key}: ${tsOf(x)}${!x.f.repeated && (x.k.message || x.one || x.opt) ? " | undefined" : ""};`);
  lines.push("}", `export interface ${T}Init {`);
  for (const x of fields) lines.push(`  readonly ${x.key}?: ${tsOf(x, true)} | undefined;`);
  lines.push("}", `export const ${T} = {`);
  lines.push(`  encode(${fields.length ? "m" : "_m"}: ${T}Init, w: Writer = Writer.create()): Writer {`);
  for (const x of fields) lines.push(...encodeField(x, `m.${x.key}`));
  lines.push("    return w;", "  },", `  decode(r: Reader, end: number = r.len): ${T} {`);
  lines.push(
    `    const m: ${T} = { ${fields.map((x) => `${x.key}: ${x.f.repeated ? "[]" : x.k.message !== undefined || x.one || x.opt ? "undefined" : x.k.zero}`).join(", ")} };`,
  );
  for (const x of fields.filter((y) => y.f.repeated)) lines.push(`    const ${x.key}: ${tsOf(x).replace("readonly ", "")} = [];`);
  lines.push("    while (r.pos < end) {", "      const tag = r.uint32();", "      switch (tag) {");
  for (const x of fields) lines.push(...decodeField(x, use));
  lines.push("        default:", "          r.skipType(tag & 7);", "      }", "    }");
  lines.push(`    if (r.pos !== end) throw new RangeError("${T} runs past its end");`);
  for (const x of fields.filter((y) => y.f.repeated)) lines.push(`    m.${x.key} = ${x.key};`);
  lines.push("    return m;", "  },");
  lines.push(`  bytes(m: ${T}Init): Uint8Array {`, `    return ${T}.encode(m).finish();`, "  },");
  lines.push(`  from(bytes: Uint8Array): ${T} {`, `    return ${T}.decode(Reader.create(bytes));`, "  },", "};", "");
  return lines.join("\n");
}

function encodeField({ f, k, one, opt }: CodecField, v: string): string[] {
  const tag = ((f.id << 3) | (f.repeated && !k.message && k.wire !== 2 ? 2 : k.wire)) >>> 0;
  const put = (x: string, pad: string): string => {
    if (k.message !== undefined) return `${pad}${k.message}.encode(${x}, w.uint32(${tag}).fork()).ldelim();`;
    if (k.wide) return `${pad}${k.wide}(w.uint32(${tag}), ${x});`;
    return `${pad}w.uint32(${tag}).${k.write}(${x});`;
  };
  if (f.repeated && k.message === undefined && k.wire !== 2) {
    const item = k.wide ? `${k.wide}(w, x);` : `w.${k.write}(x);`;
    return [
      `    if (${v}?.length) {`,
      `      w.uint32(${tag}).fork();`,
      `      for (const x of ${v}) ${item}`,
      "      w.ldelim();",
      "    }",
    ];
  }
  if (f.repeated) return [`    if (${v}) for (const x of ${v}) ${put("x", "")}`];
  if (k.message || one || opt) return [`    if (${v} !== undefined) ${put(v, "")}`];
  const cond = k.ts === "Bytes" ? `${v}?.length` : k.ts === "string" ? `${v}` : v;
  return [`    if (${cond}) ${put(v, "")}`];
}

function decodeField({ f, key, k }: CodecField, use: Use): string[] {
  const read = k.message !== undefined ? `${use(k.type, k.message)}.decode(r, r.uint32() + r.pos)` : k.read;
  const tag = ((f.id << 3) | k.wire) >>> 0;
  const set = f.repeated ? `${key}.push(${read});` : `m.${key} = ${read};`;
  const lines = [`        case ${tag}:`, `          ${set}`, "          break;"];
  if (f.repeated && !k.message && k.wire !== 2) {
    lines.push(
      `        case ${((f.id << 3) | 2) >>> 0}:`,
      `          for (const stop = r.uint32() + r.pos; r.pos < stop; ) ${key}.push(${read});`,
      "          break;",
    );
  }
  return lines;
}

const typesOf = ({ name, resolvedRequestType, resolvedResponseType }: protobuf.Method): readonly protobuf.Type[] =>
  [resolvedRequestType, resolvedResponseType].map((type) => assertDefined(type ?? undefined, `the messages of ${name}`));

function serviceCode(s: protobuf.Service, use: Use): string {
  const full = s.fullName.replace(/^\./, "");
  const lines = [`export const ${s.name}Service = {`];
  for (const m of s.methodsArray) {
    const [req, res] = typesOf(m).map((type) => use(type, flat(type)));
    lines.push(
      `  ${m.name.charAt(0).toLowerCase()}${m.name.slice(1)}: { path: "/${full}/${m.name}", request: ${req}, response: ${res}, requestStream: ${!!m.requestStream}, responseStream: ${!!m.responseStream} },`,
    );
  }
  lines.push("} as const;", "");
  return lines.join("\n");
}

/** Container runtimes' messages are no part of the store's servers, which describe all others to their clients. */
const isRuntimes = (item: protobuf.ReflectionObject): boolean => fileOf(item).startsWith("cri");

/** What the JSON gateway needs to know of each message: names as in proto/, in field order. */
function jsonTypes() {
  const rows: string[] = [];
  const kinds: Record<string, string> = { bytes: "bytes", string: "string", bool: "bool", double: "number" };
  const kind = (f: protobuf.Field): string => {
    if (f.resolvedType instanceof protobuf.Enum) return `enum:${flat(f.resolvedType)}`;
    if (f.resolvedType) return `message:${flat(f.resolvedType)}`;
    if (WIDE.has(f.type)) return `${ID_FIELDS.test(f.name) ? "id" : "wide"}${SIGNED.has(f.type) ? "" : ":unsigned"}`;
    return kinds[f.type] ?? "number";
  };
  const enums: string[] = [];
  (function walk(ns: protobuf.NamespaceBase): void {
    for (const item of ns.nestedArray) {
      if (item instanceof protobuf.Enum && !isRuntimes(item)) enums.push(`  ${flat(item)}: ${JSON.stringify(Object.keys(item.values))},`);
      else if (item instanceof protobuf.Type && /etcd/.test(fileOf(item))) {
        const fields = item.fieldsArray.map((f) =>
          JSON.stringify([f.name, camel(f.name), kind(f), f.repeated, f.partOf && !isOptional(f) ? f.partOf.name : ""]),
        );
        rows.push(`  ${flat(item)}: [${fields.join(", ")}],`);
        walk(item);
      } else if (item instanceof protobuf.Namespace && !(item instanceof protobuf.Type)) walk(item);
    }
  })(root);
  return [
    "// Made by scripts/generate-codecs.ts from proto/. Do not edit.",
    "/** Name in proto/, name in the codec, kind, repeated, oneof (empty for none). */",
    "export type JsonField = readonly [string, string, string, boolean, string];",
    "export const JSON_MESSAGES: Readonly<Record<string, readonly JsonField[]>> = {",
    ...rows,
    "};",
    "export const JSON_ENUMS: Readonly<Record<string, readonly string[]>> = {",
    ...enums,
    "};",
    "",
  ].join("\n");
}

/** Each file of proto/ as the message that gRPC reflection hands out, with the names of what it defines. */
function descriptors() {
  const served = files.filter((file) => !file.startsWith("cri/"));
  const rows = served.map((file) => {
    const text = readFileSync(join(PROTO, file), "utf8");
    const mine = (x: protobuf.ReflectionObject): boolean => fileOf(x) === file;
    const found: { types: protobuf.Type[]; services: protobuf.Service[]; enums: protobuf.Enum[] } = { types: [], services: [], enums: [] };
    (function walk(ns: protobuf.NamespaceBase): void {
      for (const item of ns.nestedArray) {
        if (item instanceof protobuf.Type) mine(item) && found.types.push(item);
        else if (item instanceof protobuf.Service) mine(item) && found.services.push(item);
        else if (item instanceof protobuf.Enum) mine(item) && found.enums.push(item);
        else if (item instanceof protobuf.Namespace) walk(item);
      }
    })(root);
    const dependencies = [...text.matchAll(/^import "([^"]+)";/gm)].map((m) => m[1]);
    const message = descriptor.FileDescriptorProto.create({
      name: file,
      package: /^package ([\w.]+);/m.exec(text)?.[1],
      dependency: dependencies,
      messageType: found.types.map((t) => absolute(t.toDescriptor("proto3"), t)),
      enumType: found.enums.map((e) => e.toDescriptor()),
      service: found.services.map((s) => methodsOf(s)),
      syntax: "proto3",
    });
    const bytes = Buffer.from(descriptor.FileDescriptorProto.encode(message).finish());
    const symbols = [...found.types, ...found.services, ...found.enums].map((x) => x.fullName.slice(1));
    return `  ${JSON.stringify({ file, dependencies, services: found.services.map((s) => s.fullName.slice(1)), symbols, base64: bytes.toString("base64") })},`;
  });
  return [
    "// Made by scripts/generate-codecs.ts from proto/. Do not edit.",
    "/** `base64` is a serialized FileDescriptorProto; `symbols` are its top-level names. */",
    "export interface ProtoFile {",
    "  readonly file: string;",
    "  readonly dependencies: readonly string[];",
    "  readonly services: readonly string[];",
    "  readonly symbols: readonly string[];",
    "  readonly base64: string;",
    "}",
    "export const PROTO_FILES: readonly ProtoFile[] = [",
    ...rows,
    "];",
    "",
  ].join("\n");
}
/** Names of types from the root on: the shortest form is ambiguous where packages share a word. */
function absolute(message: descriptor.IDescriptorProto, type: protobuf.Type): descriptor.IDescriptorProto {
  for (const field of message.field ?? []) {
    const resolved = type.fields[field.name ?? ""]?.resolvedType;
    if (resolved) field.typeName = resolved.fullName;
  }
  for (const nested of message.nestedType ?? []) absolute(nested, type.lookupType(nested.name ?? ""));
  return message;
}
function methodsOf(service: protobuf.Service): descriptor.IServiceDescriptorProto {
  const message = service.toDescriptor();
  for (const method of message.method ?? []) {
    const [request, response] = typesOf(assertDefined(service.methods[method.name ?? ""], `the method ${method.name}`));
    Object.assign(method, { inputType: request?.fullName, outputType: response?.fullName });
  }
  return message;
}

const WHOLE: Record<string, () => string> = { json: jsonTypes, descriptors };

mkdirSync(OUT, { recursive: true });
let stale = 0;
for (const file of [...files, ...Object.keys(WHOLE)]) {
  const { name, text } = WHOLE[file] !== undefined ? { name: file, text: WHOLE[file]() } : generate(file);
  const path = join(OUT, `${name}.ts`);
  if (process.argv.includes("--check")) {
    let old = "";
    try {
      old = readFileSync(path, "utf8");
    } catch {}
    if (old !== text) {
      stale++;
      console.error(`${relative(ROOT, path)} is not what proto/${file} gives: npm run generate`);
    }
  } else {
    mkdirSync(dirname(path), { recursive: true });
    writeFileSync(path, text);
  }
}
process.exitCode = stale > 0 ? 1 : 0;
