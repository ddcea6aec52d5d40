import { expect, test } from "vitest";
import { checkPeerUrls } from "../../../../src/store/etcd/member/membership/membership.ts";

test("a member's address is one that others can dial: more than etcd asks, whose members then try for ever", () => {
  for (const url of ["http://host:2380", "https://127.0.0.1:1", "unix://localhost:1"])
    expect(() => checkPeerUrls([url]), url).not.toThrow();
  for (const url of ["http://host:99999", "http://host", "http://ho st:1", "http://user@host:1", "http://host:1/path"])
    expect(() => checkPeerUrls([url]), url).toThrow("given member URLs are invalid");
});
