// A program may call a member, and may also wrap or implement it. So its parameters and its result must stay assignable in both directions.
// The compiler's own comparison cannot check that: it accepts either direction for a method's parameters, and rejects every addition.
import { symlinkSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import {
  API,
  type Checker,
  type Project,
  type Signature,
  SignatureKind,
  SymbolFlags,
  type Type,
  TypeFlags,
  type Symbol as TypeSymbol,
} from "typescript/unstable/sync";
import { type ReleaseTypes, writeDeclarations } from "./types.js";

/** The two sides of a comparison: something of a release, and its counterpart of today. */
type Pair<T> = readonly [released: T, today: T];

export interface Change {
  /** The nearest named type, and the path from there, such as `TestCluster.etcd.put(1)`. A number counts parameters from 0. */
  readonly place: string;
  readonly text: string;
}

/** Returns for each release the places whose type is another one today. Additions and new members of a set are no changes. */
export function findChanges(releases: ReadonlyMap<string, ReleaseTypes>, today: ReleaseTypes, into: string): Map<string, Change[]> {
  for (const [name, types] of [...releases, ["today", today] as const]) writeDeclarations(join(into, name), types);
  const compilerOptions = { noEmit: true, rootDir: "/", types: ["node"], typeRoots: [resolve("node_modules/@types")] };
  writeFileSync(
    join(into, "tsconfig.json"),
    JSON.stringify({ extends: resolve("tsconfig.json"), compilerOptions, include: ["*/**/*.ts"] }),
  );
  writeFileSync(join(into, "package.json"), '{"type":"module"}');
  symlinkSync(resolve("node_modules"), join(into, "node_modules"));
  const api = new API({ cwd: into });
  try {
    const [project] = api.updateSnapshot({ openProjects: [join(into, "tsconfig.json")] }).getProjects();
    if (project === undefined) throw new Error(`${into} is no project`);
    const exportsNow = exportsOf(project, join(into, "today"), today);
    const changesOf = (version: string, types: ReleaseTypes): Change[] =>
      new Comparison(project.checker).compareExports([exportsOf(project, join(into, version), types), exportsNow]);
    return new Map([...releases].map(([version, types]) => [version, changesOf(version, types)]));
  } finally {
    api.close();
  }
}

/** The keys name the entry point too, because two entry points may use one name. */
function exportsOf({ program, checker }: Project, folder: string, { entries }: ReleaseTypes): ReadonlyMap<string, TypeSymbol> {
  const symbols = Object.entries(entries).flatMap(([entry, file]) => {
    const source = program.getSourceFile(join(folder, `${file}.d.ts`));
    const module = source && checker.getSymbolAtLocation(source);
    if (module === undefined) throw new Error(`the declarations of ${entry} are not in ${folder}`);
    const targetOf = (symbol: TypeSymbol) => (symbol.flags & SymbolFlags.Alias ? checker.getAliasedSymbol(symbol) : symbol);
    return checker.getExportsOfModule(module).map((symbol) => [`${entry} ${symbol.name}`, targetOf(symbol)] as const);
  });
  return new Map(symbols);
}

const membersOf = (type: Type): readonly Type[] => (type.isUnionType() ? type.getTypes() : [type]);
const isStructured = (type: Type): boolean => type.isObjectType() || type.isIntersectionType();
/** These have no shape until a program gives type arguments. The typed programs cover them. */
const isGeneric = (type: Type): boolean =>
  type.isTypeParameter() || type.isConditionalType() || type.isIndexedAccessType() || type.isIndexType() || type.isSubstitutionType();
const isSetMember = (type: Type): boolean => isStructured(type) || type.isStringLiteralType() || type.isNumberLiteralType();
/** Members with a symbol as their key have a number in their name, which differs between the two sides. */
const nameOf = (symbol: TypeSymbol): string => symbol.name.replace(/@\d+$/, "");

function nameOfType(type: Type): string | undefined {
  const name = (type.getAliasSymbol() ?? type.getSymbol())?.name;
  return name !== undefined && /^[A-Z]/.test(name) ? name : undefined;
}

const INSTANCES_MAX = 5;

/** Walks through two types side by side, and compares each pair once. */
class Comparison {
  readonly #checker: Checker;
  readonly #seen = new Set<string>();
  /** The walk goes by breadth, so that a change is reported under its shortest path. */
  readonly #queue: (readonly [place: string, types: Pair<Type>])[] = [];
  readonly #changes: Change[] = [];
  readonly #traits = new Map<Type, ReadonlySet<string>>();
  readonly #instances = new Map<string, number>();

  constructor(checker: Checker) {
    this.#checker = checker;
  }

  compareExports([released, today]: Pair<ReadonlyMap<string, TypeSymbol>>): Change[] {
    const checker = this.#checker;
    for (const [key, before] of released) {
      const now = today.get(key);
      // Another test reports missing exports.
      if (now === undefined) continue;
      if (before.flags & SymbolFlags.Value) this.#add(before.name, checker.getTypeOfSymbol(before), checker.getTypeOfSymbol(now));
      if (before.flags & SymbolFlags.Type)
        this.#add(before.name, checker.getDeclaredTypeOfSymbol(before), checker.getDeclaredTypeOfSymbol(now));
    }
    for (const [place, types] of this.#queue) this.#compare(place, types);
    return this.#changes;
  }

  #add(place: string, before: Type | undefined, now: Type | undefined): void {
    if (before === undefined || now === undefined || before.id === now.id) return;
    // Types such as `string` occur in many places, and each of those counts.
    const key = `${before.id} ${now.id} ${membersOf(before).some(isStructured) || before.getAliasSymbol() ? "" : place}`;
    if (!this.#seen.has(key)) this.#queue.push([place, [before, now]]);
    this.#seen.add(key);
  }

  #compare(place: string, types: Pair<Type>): void {
    const [before, now] = types;
    if (isGeneric(before) && isGeneric(now)) return;
    if (before.isUnionType() || now.isUnionType()) this.#compareUnions(place, types);
    else if (isStructured(before) && isStructured(now)) this.#compareObjects(place, types);
    else if (!this.#isEquivalent(types)) this.#report(place, types);
  }

  #isEquivalent([before, now]: Pair<Type>): boolean {
    if (before.flags & now.flags & TypeFlags.UniqueESSymbol) return true;
    return this.#checker.isTypeAssignableTo(before, now) && this.#checker.isTypeAssignableTo(now, before);
  }

  #report(place: string, [before, now]: Pair<Type>): void {
    this.#changes.push({ place, text: `${this.#checker.typeToString(before)} became ${this.#checker.typeToString(now)}` });
  }

  /** A union of several literals or objects is a set, and may get further members of those kinds. */
  #compareUnions(place: string, types: Pair<Type>): void {
    const concreteMembersOf = (type: Type) => membersOf(type).filter((member) => !isGeneric(member));
    const [before, now] = [concreteMembersOf(types[0]), concreteMembersOf(types[1])];
    const pairs = before.map((member) => [member, this.#counterpartOf(member, now)] as const);
    const added = now.filter((member) => !pairs.some(([, counterpart]) => counterpart === member));
    const mayGrow = (member: Type): boolean => isSetMember(member) && before.filter(({ flags }) => flags === member.flags).length > 1;
    if (pairs.some(([, counterpart]) => counterpart === undefined) || !added.every(mayGrow)) this.#report(place, types);
    else for (const [member, counterpart] of pairs) this.#add(place, member, counterpart);
  }

  #counterpartOf(member: Type, candidates: readonly Type[]): Type | undefined {
    if (candidates.includes(member)) return member;
    if (!isStructured(member)) return candidates.find((each) => this.#isEquivalent([member, each]));
    const structured = candidates.filter(isStructured);
    if (structured.length < 2) return structured[0];
    const traits = this.#traitsOf(member);
    const distances = structured.map((each) => distance(traits, this.#traitsOf(each)));
    return structured[distances.indexOf(Math.min(...distances))];
  }

  #textOf(type: Type): string {
    return this.#checker.typeToString(type);
  }

  /** Objects in a union are told apart by their names, their members' names and their discriminants. */
  #traitsOf(type: Type): ReadonlySet<string> {
    const traitOf = (property: TypeSymbol): string => {
      const value = this.#checker.getTypeOfSymbol(property);
      return value !== undefined && membersOf(value).every((each) => each.isLiteralType()) ? this.#textOf(value) : "";
    };
    const list = () => this.#checker.getPropertiesOfType(type).map((property) => `${nameOf(property)} ${traitOf(property)}`);
    const traits = this.#traits.get(type) ?? new Set([this.#textOf(type), ...list()]);
    this.#traits.set(type, traits);
    return traits;
  }

  #compareObjects(path: string, types: Pair<Type>): void {
    const [before, now] = types;
    const checker = this.#checker;
    if (before.isTypeReference() && now.isTypeReference() && this.#isKnownGeneric(before.getTarget(), now.getTarget())) {
      const argumentsNow = checker.getTypeArguments(now);
      for (const [i, argument] of checker.getTypeArguments(before).entries()) this.#add(path, argument, argumentsNow[i]);
      return;
    }
    // These are different kinds of list, such as a read-only and a mutable one. One report is enough.
    if (checker.isArrayLikeType(before) && checker.isArrayLikeType(now)) return this.#report(path, types);
    const name = nameOfType(before);
    const place = name !== undefined && name === nameOfType(now) && before.getAliasTypeArguments().length === 0 ? name : path;
    this.#compareProperties(place, types);
    const indexesNow = checker.getIndexInfosOfType(now);
    for (const [i, { valueType }] of checker.getIndexInfosOfType(before).entries())
      this.#add(`${place}[]`, valueType, indexesNow[i]?.valueType);
    for (const kind of [SignatureKind.Call, SignatureKind.Construct])
      this.#compareOverloads(place, [checker.getSignaturesOfType(before, kind), checker.getSignaturesOfType(now, kind)]);
  }

  /** A generic method can return ever new instances of its own interface. After the first few, their type arguments say enough. */
  #isKnownGeneric(before: Type, now: Type): boolean {
    const key = `${before.id} ${now.id}`;
    const count = (this.#instances.get(key) ?? 0) + 1;
    this.#instances.set(key, count);
    return before === now || count > INSTANCES_MAX;
  }

  #compareProperties(place: string, [before, now]: Pair<Type>): void {
    const checker = this.#checker;
    const propertiesNow = new Map(checker.getPropertiesOfType(now).map((property) => [nameOf(property), property]));
    for (const property of checker.getPropertiesOfType(before)) {
      const [name, counterpart] = [nameOf(property), propertiesNow.get(nameOf(property))];
      if (counterpart !== undefined) this.#add(`${place}.${name}`, checker.getTypeOfSymbol(property), checker.getTypeOfSymbol(counterpart));
      else if (!name.includes("#")) this.#changes.push({ place: `${place}.${name}`, text: "it is gone" });
    }
  }

  /** A new overload is an addition. Each released one is compared with the overload that reads most like it. */
  #compareOverloads(place: string, [before, now]: Pair<readonly Signature[]>): void {
    const checker = this.#checker;
    const partsOf = (signature: Signature) => [
      checker.getReturnTypeOfSignature(signature),
      ...signature.getParameters().map((parameter) => checker.getTypeOfSymbol(parameter)),
    ];
    const traitsOf = (signature: Signature) => new Set(partsOf(signature).map((type, i) => `${i} ${type && this.#textOf(type)}`));
    for (const signature of before) {
      const distances = now.map((each) => (now.length === 1 ? 0 : distance(traitsOf(signature), traitsOf(each))));
      const counterpart = now[distances.lastIndexOf(Math.min(...distances))];
      const partsNow = counterpart === undefined ? [] : partsOf(counterpart);
      for (const [i, part] of partsOf(signature).entries()) {
        const path = `${place}(${i === 0 ? "" : i - 1})`;
        if (partsNow[i] === undefined) this.#changes.push({ place: path, text: "it is gone" });
        else this.#add(path, part, partsNow[i]);
      }
    }
  }
}

/** Counts the traits that are lost. Those that are new only break a tie, because additions are allowed. */
function distance(before: ReadonlySet<string>, now: ReadonlySet<string>): number {
  return [...before].filter((trait) => !now.has(trait)).length + now.size / (now.size + 1);
}
