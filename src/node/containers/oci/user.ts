import type { SecurityContext } from "../../cri/api/index.ts";
import type { OciUser } from "./types.ts";

/** Texts of /etc/passwd and /etc/group in the image; "" if they are missing. */
export interface UserFiles {
  readonly passwd: string;
  readonly group: string;
}
type Wishes = Pick<SecurityContext, "runAsUser" | "runAsUserName" | "runAsGroup" | "supplementalGroups" | "hasOnlyTheseGroups">;

export class UnknownUserError extends Error {
  override readonly name = "UnknownUserError";
}

/**
 * The ids of a container's process. `imageUser` is `user`, `user:group`, names or numbers; `runAsUser` and `runAsUserName` replace all of it. Without a group, it is
 * that of /etc/passwd; the user is also in all groups that /etc/group lists for it.
 */
export function resolveUser(imageUser: string, wishes: Wishes, files: UserFiles): OciUser {
  const [userText = "", groupText = ""] =
    wishes.runAsUser === undefined ? (wishes.runAsUserName ?? imageUser).split(":") : [`${wishes.runAsUser}`];
  const entry = findUser(userText === "" ? "0" : userText, files.passwd);
  const gid = wishes.runAsGroup ?? (groupText === "" ? entry.gid : findGroup(groupText, files.group));
  const listed = (wishes.hasOnlyTheseGroups ? [] : rows(files.group))
    .filter(([, , , members = ""]) => entry.name !== "" && members.split(",").includes(entry.name))
    .map(([, , id]) => Number(id));
  // Its own group is among them, as with containerd: a program that changes its group must not escape rules against the former one.
  const additionalGids = [...new Set([gid, ...wishes.supplementalGroups, ...listed])].filter(Number.isSafeInteger);
  return { uid: entry.uid, gid, additionalGids };
}

interface PasswdEntry {
  readonly name: string;
  readonly uid: number;
  readonly gid: number;
}
function findUser(user: string, passwd: string): PasswdEntry {
  const row = rows(passwd).find(([name]) => name === user) ?? rows(passwd).find(([, , uid]) => uid === user);
  if (row !== undefined) return { name: row[0] ?? "", uid: Number(row[2]) || 0, gid: Number(row[3]) || 0 };
  if (!isId(user)) throw new UnknownUserError(`unable to find user ${user}: no matching entries in passwd file`);
  return { name: "", uid: Number(user), gid: 0 };
}
function findGroup(group: string, file: string): number {
  const row = rows(file).find(([name]) => name === group);
  if (row !== undefined) return Number(row[2]) || 0;
  if (!isId(group)) throw new UnknownUserError(`unable to find group ${group}: no matching entries in group file`);
  return Number(group);
}

const isId = (text: string): boolean => /^[0-9]{1,10}$/.test(text) && Number(text) <= 0xffffffff;
const rows = (file: string): readonly (readonly string[])[] =>
  file
    .split("\n")
    .filter((line) => line.includes(":"))
    .map((line) => line.trim().split(":"));
