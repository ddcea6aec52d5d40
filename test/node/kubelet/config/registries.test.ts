import { describe, expect, test } from "vitest";
import { utf8 } from "../../../../src/lib/base/index.ts";
import { loginsFor } from "../../../../src/node/kubelet/config/index.ts";

const secretWith = (auths: object): { readonly data: ReadonlyMap<string, Uint8Array> } => ({
  data: new Map([[".dockerconfigjson", utf8(JSON.stringify({ auths }))]]),
});
const secret = secretWith({
  "https://index.docker.io/v1/": { auth: Buffer.from("hub:secret").toString("base64") },
  "registry.example:5000": { username: "all", password: "a" },
  "registry.example:5000/team": { username: "team", password: "t" },
  "https://other.example/v2/one/image": { username: "one", password: "o" },
  "*.wild.example": { username: "wild", password: "w" },
  "app*x.parts.example": { username: "parts", password: "p" },
  "[fd00::1]:5000": { username: "six", password: "6" },
});
const second = secretWith({ "registry.example:5000": { username: "second", password: "s" } });

describe("the logins for an image", () => {
  const cases = [
    { image: "busybox:1", is: ["hub"] },
    { image: "docker.io/library/busybox", is: ["hub"] },
    { image: "registry.example:5000/x:1", is: ["all", "second"] },
    { image: "registry.example:5000/team/x:1", is: ["team", "all", "second"] },
    { image: "registry.example/x", is: [] },
    { image: "other.example/one/image:1", is: ["one"] },
    { image: "other.example/two", is: [] },
    { image: "a.wild.example/x", is: ["wild"] },
    { image: "a.b.wild.example/x", is: [] },
    { image: "a.wild.example:5000/x", is: [] },
    { image: "app-1x.parts.example/x", is: ["parts"] },
    { image: "appx.parts.example/x", is: ["parts"] },
    { image: "ap.parts.example/x", is: [] },
    { image: "[fd00::1]:5000/x", is: ["six"] },
    { image: "[fd00::2]:5000/x", is: [] },
    { image: "[fd00::1]:6000/x", is: [] },
    { image: "Host/x", is: [] },
  ];
  for (const { image, is } of cases)
    test(`${image}: ${is.join(", then ") || "none"}`, () =>
      expect(loginsFor(image, [secret, second]).map(({ credentials }) => credentials.username)).toEqual(is));

  const auth = (text: string): string => Buffer.from(text).toString("base64");
  test.each([
    { login: { auth: auth("0000:"), identitytoken: "i" }, is: ["", "", "i"] },
    { login: { auth: auth("ann:a:b"), identitytoken: "i" }, is: ["ann", "a:b", "i"] },
    { login: { auth: auth("ann:new"), username: "", password: "old" }, is: ["ann", "new", ""] },
    { login: { auth: 1, username: "ann", password: null }, is: ["ann", "", ""] },
    { login: null, is: ["", "", ""] },
  ])("the entry $login is the name, password and identity token $is", ({ login, is: [username, password, token] }) => {
    expect(loginsFor("a.example/x", [secretWith({ "a.example": login })])[0]?.credentials).toEqual({ username, password, token });
  });

  test("a secret that is no JSON has none", () => {
    expect(loginsFor("busybox", [{ data: new Map([[".dockerconfigjson", utf8("{")]]) }])).toEqual([]);
  });
});
