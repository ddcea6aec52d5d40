// Hashing a password takes long, and users and roles may change meanwhile.
import { afterEach, beforeEach, expect, test, vi } from "vitest";
import { type Bytes, utf8, utf8Text } from "../../../../src/lib/base/index.ts";
import { type MemoryMember, openInMemory } from "../../../../src/master/memory/index.ts";
import type { AuthApi, EtcdError } from "../../../../src/store/etcd/api/index.ts";
import { violation } from "../../../kit/violation.ts";

type Call = () => Promise<unknown>;
const ROOT = { user: "root" };
const ANN = { user: "ann" };

let store: MemoryMember;
let auth: AuthApi;
/** The next hash or comparison of a password does not end before this call has completed. */
let duringHash: Call | undefined;

async function hash(password: string): Promise<Bytes> {
  const call = duringHash;
  duringHash = undefined;
  await call?.();
  return utf8(password);
}
const addUser = (name: string, password: string, context = ROOT) => auth.userAdd(context, { name, password, noPassword: false });
const codeOf = (call: Promise<unknown>): Promise<string> =>
  call.then(
    () => "ok",
    (error: EtcdError) => error.code,
  );

beforeEach(async () => {
  duringHash = undefined;
  store = await openInMemory();
  auth = store.api.auth;
  const { passwords } = store.member.parts.auth;
  vi.spyOn(passwords, "hash").mockImplementation(hash);
  vi.spyOn(passwords, "matches").mockImplementation(async (password, stored) => utf8Text(await hash(password)) === utf8Text(stored));
  for (const user of ["root", "ann"]) {
    await addUser(user, "old");
    await auth.userGrantRole(ROOT, { user, role: "root" });
  }
  await auth.enable(ROOT);
});
afterEach(async () => {
  vi.restoreAllMocks();
  await store.stop();
});

test.each<[string, string, Call]>([
  ["the password is changed", "authFailed", () => auth.userChangePassword(ROOT, { name: "ann", password: "new" })],
  ["the user is deleted", "authFailed", () => auth.userDelete(ROOT, "ann")],
  ["the user is replaced", "authFailed", () => auth.userDelete(ROOT, "ann").then(() => addUser("ann", "new"))],
  ["authentication is disabled", "authNotEnabled", () => auth.disable(ROOT)],
  ["another user is added", "ok", () => addUser("bob", "new")],
])("if %s while a login compares the password, the result is %s", async (_, expected, change) => {
  duringHash = change;
  const code = await codeOf(auth.authenticate({}, { name: "ann", password: "old" }));
  expect(code, violation("a login is decided by outdated credentials")).toBe(expected);
});

test.each<[string, Call]>([
  ["add a user", () => addUser("bob", "new", ANN)],
  ["change a password", () => auth.userChangePassword(ANN, { name: "root", password: "new" })],
])("a user who loses the root role while the new password is hashed cannot %s", async (_, request) => {
  duringHash = () => auth.userRevokeRole(ROOT, { user: "ann", role: "root" });
  expect(await codeOf(request()), violation("a revoked role is used")).toBe("permissionDenied");
  expect(duringHash).toBeUndefined();
});

test("an anonymous request adds no user if authentication is enabled while its password is hashed", async () => {
  await auth.disable(ROOT);
  duringHash = () => auth.enable({});
  expect(await codeOf(auth.userAdd({}, { name: "bob", password: "new", noPassword: false }))).toBe("userEmpty");
});
