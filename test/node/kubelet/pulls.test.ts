import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { afterAll, describe, expect, test } from "vitest";
import type { Log } from "../../../src/lib/host/index.ts";
import type { CriApi } from "../../../src/node/cri/api/index.ts";
import { addAccess, decideUse, type ImageAccess, type PullSecret, repositoryOf } from "../../../src/node/kubelet/pulls/access.ts";
import { PullRecords } from "../../../src/node/kubelet/pulls/index.ts";

const secret = (namespace: string, hash: string, uid = namespace): PullSecret => ({ uid, namespace, name: "login", hash });
const by = (...secrets: readonly PullSecret[]): ImageAccess => ({ kind: "secrets", secrets });
const many = Array.from({ length: 100 }, (_, i) => secret(`n${i}`, `h${i}`));
const shop = "registry.example/shop";

describe("a pod may use an image that is on the node", () => {
  // The decisions of Kubernetes' pkg/kubelet/images/pullmanager with the policy NeverVerifyPreloadedImages.
  const a = secret("a", "1");
  const cases = [
    { name: "that was imported", pulled: undefined, own: [], is: { kind: "use" } },
    { name: "whose pull began and was never seen to end", pulled: undefined, wasAskedFor: true, own: [a], is: { kind: "pull" } },
    { name: "that was pulled with an unknown login", pulled: {}, own: [a], is: { kind: "pull" } },
    { name: "that was pulled without a login", pulled: { [shop]: { kind: "all" } }, own: [], is: { kind: "use" } },
    { name: "that was pulled without a login under another name", pulled: { other: { kind: "all" } }, own: [], is: { kind: "pull" } },
    { name: "that its own secret pulled", pulled: { [shop]: by(a) }, own: [a], is: { kind: "use" } },
    { name: "that a secret pulled, and it has none", pulled: { [shop]: by(a) }, own: [], is: { kind: "pull" } },
    { name: "that another login pulled", pulled: { [shop]: by(a) }, own: [secret("b", "2")], is: { kind: "pull" } },
    {
      name: "that the same login of another namespace pulled",
      pulled: { [shop]: by(a) },
      own: [secret("b", "1")],
      is: { kind: "use", learnt: secret("b", "1") },
    },
    {
      name: "that its secret pulled before the login changed",
      pulled: { [shop]: by(a) },
      own: [secret("a", "2")],
      is: { kind: "use", learnt: secret("a", "2") },
    },
    {
      name: "that a secret of its secret's name pulled, which was deleted",
      pulled: { [shop]: by(a) },
      own: [secret("a", "2", "new")],
      is: { kind: "pull" },
    },
    { name: "that the second of its secrets pulled", pulled: { [shop]: by(a) }, own: [secret("b", "2"), a], is: { kind: "use" } },
    {
      name: "that many secrets pulled, one with its login",
      pulled: { [shop]: by(...many) },
      own: [secret("b", "h7")],
      is: { kind: "use" },
    },
    {
      name: "that many secrets pulled, its own with an older login",
      pulled: { [shop]: by(...many) },
      own: [secret("n7", "new")],
      is: { kind: "pull" },
    },
  ] as const;
  test.each(cases)("$name: $is.kind", async ({ pulled, own, is, ...more }) => {
    const wasAskedFor = "wasAskedFor" in more;
    expect(await decideUse({ repository: shop, pulled, wasAskedFor }, async () => own)).toEqual(is);
  });
});

test("a pull without a login opens an image to all, and no later one closes it", () => {
  const [a, b] = [secret("a", "1"), secret("b", "2")];
  const both = addAccess(addAccess({}, shop, by(a)), shop, by(b));
  expect(both).toEqual({ [shop]: by(a, b) });
  expect(addAccess(both, shop, by(secret("a", "3")))).toEqual({ [shop]: by(b, secret("a", "3")) });
  const open = addAccess(both, shop, { kind: "all" });
  expect(addAccess(open, shop, by(a))).toEqual({ [shop]: { kind: "all" } });
  expect(addAccess({}, "constructor", by(a))).toEqual({ constructor: by(a) });
});

test.each([
  ["busybox", "busybox"],
  ["busybox:1", "busybox"],
  ["localhost:5000/x", "localhost:5000/x"],
  ["localhost:5000/x:1@sha256:abc", "localhost:5000/x"],
])("the repository of %s is %s", (image, is) => expect(repositoryOf(image)).toBe(is));

describe("the records of a node", () => {
  const root = mkdtempSync(join(tmpdir(), "pulls-"));
  afterAll(() => rmSync(root, { recursive: true }));
  const warnings: string[] = [];
  const log = { warn: (text: string) => warnings.push(text) } as unknown as Log;
  const cri = {
    imageStatus: async (name: string) => ({ id: `id of ${name}` }),
    listImages: async () => [{ id: "id of x:1" }],
  } as unknown as CriApi;
  const open = (): Promise<PullRecords> => PullRecords.open({ root, cri, log });
  const own = secret("a", "1");
  const mayUse = (records: PullRecords, name: string, ...secrets: readonly PullSecret[]): Promise<boolean> =>
    records.mayUse(name, `id of ${name}`, async () => secrets);

  test("outlive its process, and forget images that are gone", async () => {
    const records = await open();
    await records.pull("x:1", async () => ({ id: "id of x:1", access: by(own) }));
    await expect(records.pull("y:1", () => Promise.reject(new Error("refused")))).rejects.toThrow("refused");
    const next = await open();
    expect(await Promise.all([mayUse(next, "x:1"), mayUse(next, "x:1", own), mayUse(next, "y:1")])).toEqual([false, true, true]);
    await next.forgetGone(cri.listImages);
    expect(await mayUse(next, "x:1")).toBe(false);
    await next.forgetGone(async () => []);
    expect(await mayUse(await open(), "x:1")).toBe(true);
  });
  test("hold a pull that the process did not see the end of", async () => {
    const records = await open();
    let begun = (): void => {};
    const begins = new Promise<void>((resolve) => {
      begun = resolve;
    });
    void records.pull("z:1", () => {
      begun();
      return new Promise<never>(() => {});
    });
    await begins;
    expect(await mayUse(records, "z:1", own)).toBe(false);
    expect(await mayUse(await open(), "z:1", own)).toBe(false);
  });
  test("that cannot be read open no image", async () => {
    writeFileSync(join(root, "image-pulls.json"), "{");
    expect(await mayUse(await open(), "x:1")).toBe(false);
    expect(warnings).toHaveLength(1);
    expect(await mayUse(await open(), "x:1")).toBe(false);
    expect(warnings).toHaveLength(1);
  });
});
