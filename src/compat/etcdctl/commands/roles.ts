import { type Bytes, equalBytes, latin1 } from "../../../lib/base/index.ts";
import { type Permission, PermissionType } from "../../../lib/wire/gen/etcd-auth.ts";
import * as pb from "../../../lib/wire/gen/etcd-rpc.ts";
import { type KeyRange, prefixEnd } from "../../../store/etcd/api/index.ts";
import type { ClientMethod } from "../../../store/etcd/rpc/stub/index.ts";
import { badArgs } from "../failure.ts";
import type { Command, Invocation } from "../invocation.ts";
import { encodings, type Report } from "../print/printer.ts";
import { type ByteString, decodeText, displayText, encodeText, quoteBytes, quoteText } from "../syntax/byte-string.ts";
import { parseRange, RANGE_FLAGS, rangeChoiceOf } from "../syntax/requests.ts";

const AUTH = pb.AuthService;

/**
 * Sends a change of a user or a role. All their responses consist of a header. The request is built last, because etcdctl reports a wrong
 * global flag, with its own exit code, before a name that is not UTF-8.
 */
export async function changeAuth<Q>(
  invocation: Invocation,
  method: ClientMethod<Q, pb.AuthRoleAddResponse>,
  { request, message }: { readonly request: () => NoInfer<Q>; readonly message: ByteString },
): Promise<void> {
  const client = await invocation.connect();
  const response = await client.write(method, request());
  invocation.show({
    ...encodings("AuthRoleAddResponse", pb.AuthRoleAddResponse, response),
    simple: ({ out }) => out.line(message),
    fields: (printer) => printer.headerFields(response.header),
  });
}

const isOpenEnded = (end: Bytes): boolean => end.length === 1 && end[0] === 0;
const describeRange = (key: ByteString, end: Bytes): ByteString =>
  isOpenEnded(end) ? `[${key}, <open ended>` : `[${key}, ${latin1(end)})`;

function describePermission({ key, rangeEnd }: Permission): ByteString {
  if (rangeEnd.length === 0) return latin1(key);
  const isPrefix = key.length > 0 && equalBytes(prefixEnd(key), rangeEnd);
  return `${describeRange(latin1(key), rangeEnd)}${isPrefix ? ` (prefix ${latin1(key)})` : ""}`;
}

const EVERYTHING: Permission = { permType: PermissionType.READWRITE, key: Uint8Array.of(), rangeEnd: Uint8Array.of(0) };

export const roleReport = (role: ByteString, response: pb.AuthRoleGetResponse): Report => ({
  ...encodings("AuthRoleGetResponse", pb.AuthRoleGetResponse, response),
  simple({ out }) {
    const permissions = role === "root" && response.perm.length === 0 ? [EVERYTHING] : response.perm;
    out.line(`Role ${role}`);
    for (const [heading, type] of Object.entries({ "KV Read:": PermissionType.READ, "KV Write:": PermissionType.WRITE })) {
      out.line(heading);
      for (const permission of permissions)
        if (permission.permType === type || permission.permType === PermissionType.READWRITE)
          out.line(`\t${describePermission(permission)}`);
    }
  },
  fields(printer) {
    printer.headerFields(response.header);
    for (const { permType, key, rangeEnd } of response.perm) {
      // etcdctl prints two spaces after this colon.
      printer.field("PermType", ` ${Object.keys(PermissionType)[permType] ?? permType}`);
      printer.field("Key", quoteBytes(key));
      printer.field("RangeEnd", quoteBytes(rangeEnd));
    }
  },
});

function add(invocation: Invocation): Promise<void> {
  const [role] = invocation.expectArgs("role name");
  return changeAuth(invocation, AUTH.roleAdd, { request: () => ({ name: decodeText(role) }), message: `Role ${role} created` });
}

function remove(invocation: Invocation): Promise<void> {
  const [role] = invocation.expectArgs("role name");
  return changeAuth(invocation, AUTH.roleDelete, { request: () => ({ role: decodeText(role) }), message: `Role ${role} deleted` });
}

async function get(invocation: Invocation): Promise<void> {
  const [role] = invocation.expectArgs("role name");
  const client = await invocation.connect();
  invocation.show(roleReport(role, await client.read(AUTH.roleGet, { role: decodeText(role) })));
}

async function list(invocation: Invocation): Promise<void> {
  invocation.expectArgs();
  const client = await invocation.connect();
  const response = await client.read(AUTH.roleList, {});
  invocation.show({
    ...encodings("AuthRoleListResponse", pb.AuthRoleListResponse, response),
    simple({ out }) {
      for (const role of response.roles) out.line(encodeText(role));
    },
    fields(printer) {
      printer.headerFields(response.header);
      printer.out.line(['"Roles" :', ...response.roles.map(quoteText)].join(" "));
    },
  });
}

/** For permissions, etcdctl takes an empty key for the lowest one, and then ignores the end. */
function parsePermissionRange({ line }: Invocation, keys: readonly ByteString[]): KeyRange {
  const choice = rangeChoiceOf(line);
  if (keys[0] !== "") return parseRange(keys, choice);
  return parseRange([choice.prefix || choice.fromKey ? "" : "\0"], choice);
}

async function grantPermission(invocation: Invocation): Promise<void> {
  const [role = "", type = "", ...keys] = invocation.line.args;
  if (keys.length === 0) throw badArgs("role grant-permission needs a role name, a permission type, a key and an optional range end");
  const [, permType] = Object.entries(PermissionType).find(([name]) => name === type.toUpperCase()) ?? [];
  if (permType === undefined) throw badArgs(`invalid permission type: ${displayText(type)}`);
  const perm = { permType, ...parsePermissionRange(invocation, keys) };
  return changeAuth(invocation, AUTH.roleGrantPermission, {
    request: () => ({ name: decodeText(role), perm }),
    message: `Role ${role} updated`,
  });
}

async function revokePermission(invocation: Invocation): Promise<void> {
  const [role = "", ...keys] = invocation.line.args;
  const range = parsePermissionRange(invocation, keys);
  const [key = ""] = keys;
  const what = range.rangeEnd.length === 0 ? `key ${key}` : `range ${describeRange(key, range.rangeEnd)}`;
  const message = `Permission of ${what} is revoked from role ${role}`;
  return changeAuth(invocation, AUTH.roleRevokePermission, { request: () => ({ role: decodeText(role), ...range }), message });
}

export const ROLE_COMMAND: Command = {
  summary: "Manage roles",
  subcommands: {
    add: { usage: "<role>", summary: "Create a role", run: add },
    delete: { usage: "<role>", summary: "Delete a role", run: remove },
    get: { usage: "<role>", summary: "Show a role's permissions", run: get },
    list: { summary: "List all roles", run: list },
    "grant-permission": {
      usage: "<role> <read|write|readwrite> <key> [range_end]",
      summary: "Give a role access to keys",
      flags: RANGE_FLAGS,
      run: grantPermission,
    },
    "revoke-permission": { usage: "<role> <key> [range_end]", summary: "Take that access away", flags: RANGE_FLAGS, run: revokePermission },
  },
};
