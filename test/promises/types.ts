// Reads the names that the package's entries export, from their declarations.
import { emitDeclarations, importedFile } from "../../scripts/declarations.ts";

/** File without its ending -> text, of all declarations that the entry points reach. */
export type Declarations = Readonly<Record<string, string>>;
export interface ReleaseTypes {
  /** "./kv" -> "master/kv" */
  readonly entries: Readonly<Record<string, string>>;
  readonly files: Declarations;
}

/** Writes the declarations of a checkout into `out`, as the package ships them. */
export const readTypes = (root: string, out: string): Promise<ReleaseTypes> => emitDeclarations(root, out);

const DECLARED_TYPE = /^export (?:declare )?(?:interface|type|class|abstract class) (\w+)/gm;
const LISTED = /^export (type )?\{([^}]*)\}/gm;
const LISTED_NAME = /(type )?(\w+)(?=\s*(?:,|$))/g;
const DECLARED_VALUE = /^export declare (?:const|let|function|namespace) (\w+)/gm;
const EXPORTED_ALL = /^export (?:type )?\* (?:as (\w+) )?from "([^"]+)"/gm;
/** Entry point -> every name that it exports, of values and of types. */
export function exportedNames({ entries, files }: ReleaseTypes): Readonly<Record<string, readonly string[]>> {
  const namesIn = (file: string): readonly string[] => {
    const text = files[file] as string;
    const declared = [...text.matchAll(DECLARED_TYPE), ...text.matchAll(DECLARED_VALUE)].map(([, name]) => name as string);
    const listed = [...text.matchAll(LISTED)].flatMap(([, , names]) => [...(names as string).matchAll(LISTED_NAME)]);
    const passedOn = [...text.matchAll(EXPORTED_ALL)].flatMap(([, name, path]) => name ?? namesIn(importedFile(file, path as string)));
    return [...declared, ...listed.map(([, , name]) => name as string), ...passedOn];
  };
  return Object.fromEntries(Object.entries(entries).map(([entry, file]) => [entry, [...new Set(namesIn(file))].sort()]));
}
