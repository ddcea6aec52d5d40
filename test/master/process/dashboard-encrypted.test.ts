import { afterEach, beforeEach, expect, test } from "vitest";
import { NO_LEASE, utf8 } from "../../../src/lib/base/index.ts";
import { historyFrom } from "../../../src/master/dashboard/history.ts";
import { keyHistory } from "../../../src/master/dashboard/keys.ts";
import { type MemoryMember, openInMemory } from "../../../src/master/memory/index.ts";
import { putRequest } from "../../../src/store/etcd/api/index.ts";

let member: MemoryMember;
beforeEach(async () => {
  member = await openInMemory();
});
afterEach(() => member.stop());

const KEY = "/registry/secrets/default/a";
const PLAIN = '{"kind":"Secret","apiVersion":"v1","metadata":{"name":"a","namespace":"default"}}';
const put = (key: string, value: string) => member.api.put({}, putRequest({ key: utf8(key), value: utf8(value), lease: NO_LEASE }));

test("the dashboard names the key of an encrypted value, and tells no change of it", async () => {
  for (const value of [PLAIN, "k8s:enc:aesgcm:v1:k:\u0000xyz", PLAIN]) await put(KEY, value);
  await put("/registry/configmaps/default/b", PLAIN.replace("Secret", "ConfigMap"));
  const { states } = await keyHistory(member.api, KEY);
  expect(states.map(({ value }) => value)).toEqual([PLAIN, "encrypted as k8s:enc:aesgcm:v1:k:", PLAIN]);
  const { changes } = await historyFrom(member.api, 1);
  expect(changes.map(({ kind, how }) => `${kind} ${how}`)).toEqual(["Secret created", "ConfigMap created"]);
});
