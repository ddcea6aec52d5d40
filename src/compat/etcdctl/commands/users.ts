import * as pb from "../../../lib/wire/gen/etcd-rpc.ts";
import { EtcdError } from "../../../store/etcd/api/index.ts";
import { badArgs } from "../failure.ts";
import { type CommandTable, type Invocation, splitPassword } from "../invocation.ts";
import { encodings } from "../print/printer.ts";
import { type ByteString, decodeText, encodeText, PATTERNS } from "../syntax/byte-string.ts";
import { type FlagTable, toggle } from "../syntax/flags.ts";
import { changeAuth, roleReport } from "./roles.ts";

const AUTH = pb.AuthService;
const FIRST_WORD = new RegExp(`^${PATTERNS.space}*(${PATTERNS.nonSpace}*)`);

async function readNewPassword(invocation: Invocation, user: ByteString): Promise<ByteString> {
  if (!invocation.line.boolean("interactive")) return FIRST_WORD.exec((await invocation.input.readLine()).text)?.[1] ?? "";
  const password = await invocation.askPassword(`Password of ${user}: `);
  if (password === "") throw badArgs("empty password");
  const repeated = await invocation.askPassword(`Type password of ${user} again for confirmation: `);
  if (repeated !== password) throw badArgs("given passwords are different");
  return password;
}

async function readNewUser(invocation: Invocation): Promise<readonly [ByteString, ByteString]> {
  const { line } = invocation;
  const [argument] = invocation.expectArgs("user name");
  if (line.boolean("no-password")) return [argument, ""];
  if (line.string("new-user-password") !== "") return [argument, line.string("new-user-password")];
  const [user, password] = splitPassword(argument);
  if (password !== undefined && user === "") throw badArgs("empty user name is not allowed");
  return [user, password ?? (await readNewPassword(invocation, user))];
}

async function add(invocation: Invocation): Promise<void> {
  const [user, password] = await readNewUser(invocation);
  const request = () => ({
    name: decodeText(user),
    password: decodeText(password),
    options: { noPassword: invocation.line.boolean("no-password") },
  });
  await changeAuth(invocation, AUTH.userAdd, { request, message: `User ${user} created` });
}

async function remove(invocation: Invocation): Promise<void> {
  const [user] = invocation.expectArgs("user name");
  return changeAuth(invocation, AUTH.userDelete, { request: () => ({ name: decodeText(user) }), message: `User ${user} deleted` });
}

async function changePassword(invocation: Invocation): Promise<void> {
  const [user] = invocation.expectArgs("user name");
  const password = decodeText(await readNewPassword(invocation, user));
  await changeAuth(invocation, AUTH.userChangePassword, {
    request: () => ({ name: decodeText(user), password }),
    message: "Password updated",
  });
}

async function grantRole(invocation: Invocation): Promise<void> {
  const [user, role] = invocation.expectArgs("user name", "role name");
  const request = () => ({ user: decodeText(user), role: decodeText(role) });
  return changeAuth(invocation, AUTH.userGrantRole, { request, message: `Role ${role} is granted to user ${user}` });
}

async function revokeRole(invocation: Invocation): Promise<void> {
  const [user, role] = invocation.expectArgs("user name", "role name");
  const request = () => ({ name: decodeText(user), role: decodeText(role) });
  return changeAuth(invocation, AUTH.userRevokeRole, { request, message: `Role ${role} is revoked from user ${user}` });
}

async function get(invocation: Invocation): Promise<void> {
  const { out } = invocation;
  const [user] = invocation.expectArgs("user name");
  const client = await invocation.connect();
  const response = await client.read(AUTH.userGet, { name: decodeText(user) });
  if (!invocation.line.boolean("detail"))
    return invocation.show({
      ...encodings("AuthUserGetResponse", pb.AuthUserGetResponse, response),
      simple: () => out.line(`User: ${user}\n${["Roles:", ...response.roles.map(encodeText)].join(" ")}`),
    });
  out.line(`User: ${user}`);
  for (const role of response.roles) {
    out.line();
    invocation.show(roleReport(encodeText(role), await client.read(AUTH.roleGet, { role })));
  }
}

async function list(invocation: Invocation): Promise<void> {
  invocation.expectArgs();
  const client = await invocation.connect();
  const response = await client.read(AUTH.userList, {});
  invocation.show({
    ...encodings("AuthUserListResponse", pb.AuthUserListResponse, response),
    simple({ out }) {
      for (const user of response.users) out.line(encodeText(user));
    },
  });
}

async function enable(invocation: Invocation): Promise<void> {
  invocation.expectArgs();
  const client = await invocation.connect();
  const context = client.timed();
  try {
    await client.write(AUTH.authEnable, {}, context);
  } catch (error) {
    if (!(error instanceof EtcdError && error.code === "rootRoleNotExist")) throw error;
    await client.write(AUTH.roleAdd, { name: "root" }, context);
    await client.write(AUTH.userGrantRole, { user: "root", role: "root" }, context);
    await client.write(AUTH.authEnable, {}, context);
  }
  invocation.out.line("Authentication Enabled");
}

async function disable(invocation: Invocation): Promise<void> {
  invocation.expectArgs();
  const client = await invocation.connect();
  await client.write(AUTH.authDisable, {});
  invocation.out.line("Authentication Disabled");
}

async function status(invocation: Invocation): Promise<void> {
  invocation.expectArgs();
  const client = await invocation.connect();
  const response = await client.read(AUTH.authStatus, {});
  invocation.show({
    ...encodings("AuthStatusResponse", pb.AuthStatusResponse, response),
    simple: ({ out }) => out.line(`Authentication Status: ${response.enabled}\nAuthRevision: ${response.authRevision}`),
  });
}

const INTERACTIVE: FlagTable = {
  interactive: { type: "boolean", default: "true", help: "ask for the password twice; if false, read one word from standard input" },
};
const ADD_FLAGS: FlagTable = {
  ...INTERACTIVE,
  "new-user-password": { type: "string", isSecret: true, help: "the user's password" },
  "no-password": toggle("create a user that authenticates only with a client certificate"),
};

export const USER_COMMANDS: CommandTable = {
  auth: {
    summary: "Turn authentication on or off",
    subcommands: {
      enable: { summary: "Turn authentication on; the user root must exist", run: enable },
      disable: { summary: "Turn authentication off", run: disable },
      status: { summary: "Show whether authentication is on", run: status },
    },
  },
  user: {
    summary: "Manage users",
    subcommands: {
      add: { usage: "<user[:password]>", summary: "Create a user", flags: ADD_FLAGS, run: add },
      delete: { usage: "<user>", summary: "Delete a user", run: remove },
      get: { usage: "<user>", summary: "Show a user's roles", flags: { detail: toggle("show the roles' permissions too") }, run: get },
      list: { summary: "List all users", run: list },
      passwd: { usage: "<user>", summary: "Change a user's password", flags: INTERACTIVE, run: changePassword },
      "grant-role": { usage: "<user> <role>", summary: "Give a user a role", run: grantRole },
      "revoke-role": { usage: "<user> <role>", summary: "Take a role from a user", run: revokeRole },
    },
  },
};
