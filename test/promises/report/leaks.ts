import { exportedNames, type ReleaseTypes } from "../types.js";

/** These interfaces are internal, as is every class that no entry exports. */
const INTERNAL_INTERFACES = ["WatchedMember", "RunningApiServer", "MemberDeps"];
/** The report adds a suffix such as `_2` to a name that two declarations have. */
const DECLARATION = /^(?:export |declare |abstract )*(class|interface) ([A-Za-z\d]+).*\n((?:[ >].*\n|\}.*\{\n)*)\}/gm;
const MEMBER = /^ {4}(?:static |abstract |protected |readonly |get |set )*([\w.[\]]+)\??(?:[(<:]| =)/gm;

/** Lists the classes and internal interfaces of a text with declarations, as `Name` and `Name.member`. */
function listMembers(text: string): readonly string[] {
  return [...text.matchAll(DECLARATION)]
    .filter(([, kind, name = ""]) => kind === "class" || INTERNAL_INTERFACES.includes(name))
    .flatMap(([, , name = "", body = ""]) => [name, ...[...body.matchAll(MEMBER)].map(([, member]) => `${name}.${member}`)]);
}

/** Returns the internal classes and members that the report has and a release did not. */
export function newLeaks(report: string, today: ReleaseTypes, release: ReleaseTypes): readonly string[] {
  const exported = new Set(Object.values(exportedNames(today)).flat());
  const released = new Set(listMembers(Object.values(release.files).join("\n")));
  return listMembers(report).filter((name) => !released.has(name) && !exported.has(name.split(".")[0] ?? ""));
}
