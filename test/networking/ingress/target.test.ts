import { describe, expect, test } from "vitest";
import { readTarget } from "../../../src/networking/ingress/routes/index.ts";

const read = (hosts: readonly string[], url: string): string => {
  const result = readTarget(hosts, url);
  if (result.kind === "refused") return result.whyNot;
  const { authority, host, path, query } = result.target;
  return `${authority} ${host} ${path}${query}`;
};
const TWO = "the request names two hosts";
const HIDDEN = "the path hides dots behind encoded slashes";
const NO_HOST = "the host is not a name or an address";
const NO_PATH = "the target is not a path";

describe("the target of a request", () => {
  test.each([
    [["A.Example.:8080"], "/x?y=/../z", "A.Example.:8080 a.example /x?y=/../z"],
    [["[::1]:80"], "/", "[::1]:80 [::1] /"],
    [["a"], "http://B:80/c", "B:80 b /c"],
    [["a"], "HTTP://b?c", "b b /?c"],
    [["a", "a"], "/", "a a /"],
    [["a", "b"], "/", TWO],
    [["a,b"], "/", NO_HOST],
    [["a@b"], "/", NO_HOST],
    [["a:80:81"], "/", NO_HOST],
    [["a/b"], "/", NO_HOST],
    [["a"], "http://b@c/", NO_HOST],
    [["a"], "x", NO_PATH],
    [["a"], "*", NO_PATH],
    [["a"], "/a b", NO_PATH],
    [["a"], "/a#b", NO_PATH],
  ])("of host %s and %s", (hosts, url, expected) => {
    expect(read(hosts, url)).toBe(expected);
  });
  test.each([
    ["/open/../admin", "/admin"],
    ["/open/%2E%2e/admin", "/admin"],
    ["/open/./x/", "/open/x/"],
    ["/open/..", "/"],
    ["/../../x", "/x"],
    ["/%61dmin/%7Eme", "/admin/~me"],
    ["/a%2Fb%20c%25", "/a%2Fb%20c%25"],
    ["/a//b/", "/a//b/"],
    ["/.well-known/x", "/.well-known/x"],
    ["/a..b/...", "/a..b/..."],
    ["/%zz", "/%zz"],
    ["/open/..%2Fadmin", HIDDEN],
    ["/open%2f..%2fadmin", HIDDEN],
    ["/open/..\\admin", HIDDEN],
    ["/open/..;x/admin", HIDDEN],
  ])("whose path is %s", (path, expected) => {
    expect(read(["a"], path)).toBe(expected === HIDDEN ? HIDDEN : `a a ${expected}`);
  });
});
