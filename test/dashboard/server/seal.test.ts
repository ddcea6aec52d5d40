import { expect, test } from "vitest";
import { type Holder, Seal } from "../../../src/dashboard/server/seal/index.ts";

const DAY_MS = 86_400_000;
const NOW_MS = Date.UTC(2026, 0, 1);
const OWNER: Holder = { kind: "user", name: "kubernetes-admin", groups: ["system:masters"] };
const seal = new Seal("a key");

test("a link is short, opens with the same key, and is over after a day", () => {
  const link = seal.link(NOW_MS);
  expect(link).toHaveLength(38);
  const open = seal.openLink(link, NOW_MS);
  expect(open?.mark).toMatch(/^[0-9a-f]{16}$/);
  expect(seal.openLink(link, NOW_MS + DAY_MS - 1_000)).toEqual(open);
  expect(seal.openLink(link, NOW_MS + DAY_MS + 1_000)).toBeUndefined();
  expect(new Seal("another key").openLink(link, NOW_MS)).toBeUndefined();
});

test("no changed character of a link opens anything", () => {
  const link = seal.link(NOW_MS);
  const changed = [...link].map((c, i) => link.slice(0, i) + (c === "A" ? "B" : "A") + link.slice(i + 1));
  // The last character holds unused bits: another spelling of the same bytes is the same link, and works once like it.
  const opened = changed.filter((text) => seal.openLink(text, NOW_MS) !== undefined);
  expect(opened.filter((text) => !Buffer.from(text, "base64url").equals(Buffer.from(link, "base64url")))).toEqual([]);
  for (const text of ["", "x", `${link}AAAA`, link.slice(4)]) expect(seal.openLink(text, NOW_MS)).toBeUndefined();
});

test("a session needs its cookie and the page's secret", () => {
  const { cookie, page } = seal.session(OWNER, NOW_MS);
  expect(seal.openSession(cookie, page, NOW_MS)).toMatchObject({ holder: OWNER, untilMs: NOW_MS + 7 * DAY_MS });
  const other = seal.session(OWNER, NOW_MS);
  expect(seal.openSession(cookie, other.page, NOW_MS)).toBeUndefined();
  expect(seal.openSession(cookie, "", NOW_MS)).toBeUndefined();
  expect(seal.openSession(`${cookie.slice(0, -1)}${cookie.endsWith("A") ? "Q" : "A"}`, page, NOW_MS)).toBeUndefined();
  expect(seal.openSession(cookie, page, NOW_MS + 8 * DAY_MS)).toBeUndefined();
  expect(new Seal("another key").openSession(cookie, page, NOW_MS)).toBeUndefined();
});
