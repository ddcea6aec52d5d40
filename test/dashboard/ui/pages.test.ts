// Tier all: it drives a browser against a real cluster.

import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { readClusterFile } from "../../../src/cluster/directory/index.ts";
import { dashboardLink } from "../../../src/cluster/processes/index.ts";
import { barriersIn } from "../../kit/accessibility.ts";
import { TestApi } from "../../kit/api.ts";
import { findMarkers, MARKERS } from "../../kit/markers.ts";
import { missingUnless } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { complaintsOf, hasBrowser, openBrowser } from "../../kit/page.ts";

const WAITING = { nodeSelector: { disk: "ssd" }, containers: [{ name: "a", image: "a" }] };

describe.skipIf(lacks(missingUnless(hasBrowser, "chromium")))("pages of the dashboard in a browser", () => {
  let api: TestApi;
  let browser: Browser;
  let page: Page;
  let complaints: readonly string[];

  beforeAll(async () => {
    browser = await openBrowser();
    api = await TestApi.start(1, { loops: true, nodes: 1 });
    const make = (kind: string, body: object) => api.request("POST", `/api/v1/namespaces/default/${kind}`, body);
    await make("pods", { metadata: { name: "picky" }, spec: WAITING });
    await make("configmaps", { metadata: { name: "held", finalizers: ["example.com/hold"] }, data: { text: "<b>users' text</b>" } });
    await api.request("DELETE", "/api/v1/namespaces/default/configmaps/held");
    await make("configmaps", { metadata: { name: "Not A Name" } });
    page = await browser.newPage();
    page.setDefaultTimeout(60_000);
    complaints = complaintsOf(page);
    await make("secrets", { metadata: { name: "db" }, stringData: { password: MARKERS.password } });
    await api.kubectl("patch", "secret", "db", "--patch", JSON.stringify({ stringData: { password: MARKERS.value } }));
    for (const kind of ["secret/db", "configmap/held"])
      await expect(api.kubectl("patch", kind, "--patch", JSON.stringify({ data: { a: MARKERS.value, port: 1 } }))).rejects.toThrow();
    await page.goto(dashboardLink(api.directory) as string);
    await page.getByText("1 of 1 masters").waitFor();
  });
  afterAll(async () => {
    await browser?.close();
    await api?.stop();
  });

  test("why a pod has no node, and what would help", async () => {
    await page.keyboard.press("g");
    await page.keyboard.press("w");
    await page.getByRole("button", { name: "default/picky" }).click();
    await page.getByRole("heading", { name: "default/picky has no node" }).waitFor();
    await page.getByText("add the required labels to a node").waitFor();
    await page.getByRole("cell", { name: /didn't match Pod's node affinity\/selector/ }).waitFor();
  });
  test("a pod that is too large leads from its panel to the numbers, and hollow nodes are named", async () => {
    const containers = [{ name: "a", image: "a", resources: { requests: { cpu: "500" } } }];
    await api.request("POST", "/api/v1/namespaces/default/pods", { metadata: { name: "large" }, spec: { containers } });
    await page.evaluate('location.hash = "#/objects/pods/default/large"');
    await page.getByText("Pods on them run nothing").waitFor();
    await page.getByRole("link", { name: "See why" }).click();
    await page.getByRole("cell", { name: "Insufficient cpu: asks for 500, has 32 free of 32" }).waitFor();
    await page.getByText("even empty, this one has only 32").waitFor();
  });
  test("why an object does not end, and why one was refused", async () => {
    await page.getByText("waits for whoever removes the finalizer example.com/hold").waitFor();
    await page.getByRole("region", { name: "Refused writes" }).getByText('ConfigMap "Not A Name" is invalid').waitFor();
  });

  test("a key of the store with its history", async () => {
    await page.getByRole("link", { name: "Store" }).click();
    for (const folder of ["/registry/", "configmaps/", "default/"]) await page.getByText(folder, { exact: true }).click();
    await page.getByRole("button", { name: "held" }).click();
    const key = page.getByRole("region", { name: "Key", exact: true });
    await key.getByText("<b>users' text</b>").waitFor();
    const states = await key.getByRole("combobox").textContent();
    expect(states).toMatch(/version 2.*version 1/);
  });

  test("a value of the store that is cut says so", async () => {
    const data = { text: "x".repeat(300_000) };
    await api.request("POST", "/api/v1/namespaces/default/configmaps", { metadata: { name: "long" }, data });
    await page.evaluate('location.hash = "#/store?key=/registry/configmaps/default/long"');
    await page.getByText("Only the beginning is shown.").waitFor();
    await page.getByText(/^300,\d+ bytes/).waitFor();
  });

  test("Store lists each key once, whatever its bytes, follows changes, and has a raw form", async () => {
    const keys = ["k/dir/", "k/dir/child", "k/é", "k/日本", Buffer.from("k/\xff", "latin1"), Buffer.from("k/\x80", "latin1")];
    const value = '{"n":1799097000123456789, "v":1.10}';
    await page.evaluate('location.hash = "#/store"');
    const { advertiseClientUrls } = readClusterFile(api.directory)?.spec.masters[0] ?? {};
    const base64 = (data: string | Buffer) => Buffer.from(data).toString("base64");
    for (const key of keys)
      await fetch(`${advertiseClientUrls?.[0]}/v3/kv/put`, {
        method: "POST",
        body: JSON.stringify({ key: base64(key), value: base64(value) }),
      });
    const tree = page.getByRole("region", { name: "Keys" });
    for (const folder of ["k/", "dir/"]) await tree.getByText(folder, { exact: true }).click();
    const listed = tree.locator("details", { has: page.getByText("k/", { exact: true }) }).getByRole("button");
    await expect
      .poll(() => listed.allTextContents(), { timeout: 60_000 })
      .toEqual(["k/dir/ itself", "child", "\\x80", "é", "日本", "\\xff"]);
    await listed.last().click();
    const key = page.getByRole("region", { name: "Key", exact: true });
    await key.getByText(`${value.length} bytes`).waitFor();
    expect(await key.locator("pre").textContent()).toMatch(/1799097000123456789,\n.*1\.10/);
    await key.getByLabel("Raw").check();
    await expect.poll(() => key.locator("pre").textContent()).toBe(value);
  });

  test.each([
    ["gated", { schedulingGates: [{ name: "example.com/wait" }] }, "until its scheduling gates are removed: example.com/wait"],
    ["pinned", { nodeName: "node-9" }, "assigned to node-9, but no node has that name"],
    ["foreign", { schedulerName: "other" }, 'its scheduler "other" is not a profile'],
  ])("Why gives the reason of the %s pod, as the command does", async (name, spec, reason) => {
    await api.request("POST", "/api/v1/namespaces/default/pods", { metadata: { name }, spec: { containers: WAITING.containers, ...spec } });
    expect(await api.trimast("why", `pod/${name}`)).toContain(reason);
    await page.evaluate(`location.hash = "#/why?pod=default/${name}"`);
    await page.getByText(reason).waitFor();
    expect(await page.getByRole("region", { name: "Where a pod may run" }).innerText()).not.toMatch(/fits|is on/);
  });

  test("an object that a finalizer keeps is marked", async () => {
    await page.evaluate('location.hash = "#/objects/configmaps/default/held"');
    await page.getByRole("link", { name: "See why", exact: true }).click();
    await page.getByRole("region", { name: "Objects that are ending" }).getByText("ConfigMap default/held").waitFor();
  });

  test("a fault that the command refuses is refused", async () => {
    await page.getByRole("link", { name: "Quorum", exact: true }).click();
    for (const [button, reason, ...command] of [
      ["Cut off", "a partition has masters on both sides", "partition", "m1"],
      ["Slow down", "a single master has no peers", "slow", "m1", "200ms"],
    ] as const) {
      await expect(api.trimast(...command)).rejects.toThrow(reason);
      await page.getByRole("button", { name: button }).click();
      await page.getByText(reason).waitFor();
      await page.getByRole("button", { name: "Close" }).click();
    }
  });

  test("requests, with the reason of a refusal", async () => {
    await page.getByRole("link", { name: "Requests" }).click();
    const refused = page.getByRole("region", { name: "Refused" }).getByRole("listitem").filter({ hasText: "Not A Name" });
    await refused.getByText("POST /api/v1/namespaces/default/configmaps").waitFor();
  });

  test("a report of a fault holds no values of config maps and secrets, not even in refusals", async () => {
    for (let batch = 0; batch < 6; batch++)
      await Promise.all(
        Array.from({ length: 100 }, (_, i) =>
          api.request("POST", "/api/v1/namespaces/kube-public/configmaps", { metadata: { name: `many-${batch}-${i}` } }),
        ),
      );
    await api.kubectl("patch", "secret", "db", "--patch", '{"metadata":{"labels":{"newest":"change"}}}');
    await page.getByRole("link", { name: "Doctor" }).click();
    const saved = page.waitForEvent("download");
    await page.getByRole("button", { name: "Save the report" }).click();
    const parts: Buffer[] = [];
    for await (const part of await (await saved).createReadStream()) parts.push(part as Buffer);
    const text = Buffer.concat(parts).toString("utf8");
    const report = JSON.parse(text) as Readonly<Record<string, unknown>>;
    expect(Object.keys(report)).toEqual(["at", "about", "quorum", "store", "requests", "nodes", "events", "history"]);
    expect(report["history"]).toMatchObject({ items: expect.arrayContaining([expect.objectContaining({ name: "db", how: "changed" })]) });
    expect(text).toContain("many-5-99");
    expect(JSON.stringify(report)).not.toContain("unreadable");
    expect(text).not.toContain("users' text");
    expect(findMarkers(text)).toEqual([]);
  });

  test("nobody is kept out of any page, and a phone shows all of them", async () => {
    const titles = await page.getByRole("navigation").getByRole("link").allTextContents();
    expect(titles.length).toBeGreaterThan(5);
    for (const title of titles) {
      await page.setViewportSize({ width: 1280, height: 800 });
      await page.getByRole("navigation").getByRole("link", { name: title }).click();
      await page.getByRole("heading", { level: 1 }).waitFor();
      expect(await barriersIn(page), title).toEqual([]);
      await page.setViewportSize({ width: 360, height: 740 });
      expect(await page.evaluate("document.documentElement.scrollWidth"), title).toBeLessThanOrEqual(360);
    }
  });

  describe("the time machine", () => {
    beforeAll(async () => {
      await api.kubectl("create", "configmap", "settings", "--from-literal=colour=green");
      // Users' text is text.
      await api.kubectl("create", "configmap", "hostile", "--from-literal=text=<img src=x onerror=document.title='run'><script>1</script>");
      await api.kubectl("patch", "configmap", "settings", "--patch", '{"data":{"colour":"red"}}', "--field-manager=a-colleague");
      await api.kubectl("delete", "configmap", "hostile");
      await page.setViewportSize({ width: 1280, height: 800 });
      await page.getByRole("link", { name: "Time machine" }).click();
    });
    const changes = () => page.getByRole("region", { name: "Changes" });
    const then = () => page.getByRole("region", { name: /^All namespaces at/ });

    test("it says what changed, and who did it", async () => {
      await page.getByRole("searchbox").fill("settings");
      await changes().getByText("data.colour: green → red").waitFor();
      expect(await changes().getByRole("listitem").first().textContent()).toContain("changed ConfigMap settings by a-colleague");
    });

    test("it hides the values of a Secret", async () => {
      await page.getByRole("searchbox").fill("db");
      await changes().getByText("data.password: (hidden) → (hidden)").waitFor();
      await changes()
        .getByRole("button", { name: /created Secret db/ })
        .click();
      await page.getByRole("rowheader", { name: "data.password" }).waitFor();
      expect(findMarkers((await page.getByRole("dialog").textContent()) ?? "")).toEqual([]);
      await page.getByRole("button", { name: "Close" }).click();
    });

    test("it shows a large integer with all its digits", async () => {
      const toleration = '{"key":"k","operator":"Exists","effect":"NoExecute","tolerationSeconds":9223372036854775807}';
      await api.kubectl(
        "patch",
        "pod",
        "picky",
        "--type=json",
        `--patch=[{"op":"add","path":"/spec/tolerations/-","value":${toleration}}]`,
      );
      await page.getByRole("searchbox").fill("picky");
      await changes()
        .getByRole("button", { name: /spec.tolerations\[k\]/ })
        .click();
      await expect.poll(() => page.getByRole("dialog").textContent()).toContain('"tolerationSeconds": 9223372036854775807');
      await page.getByRole("button", { name: "Close" }).click();
    });

    test("it shows a namespace as it was before something was deleted", async () => {
      await page.getByRole("searchbox").fill("hostile");
      await changes().getByText("deleted").waitFor();
      await then().getByText("settings").waitFor();
      expect(await then().getByText("hostile").count()).toBe(0);
      const revision = await api.kubectl("get", "configmap", "settings", "--output=jsonpath={.metadata.resourceVersion}");
      await page.getByRole("slider").fill(revision);
      await then().getByText("hostile").waitFor();
      await page.getByRole("button", { name: "Back to now" }).click();
      await then().getByText("hostile").waitFor({ state: "detached" });
    });

    test("an object that is gone can be read, and its text runs nothing", async () => {
      await changes()
        .getByRole("button", { name: /created ConfigMap hostile/ })
        .click();
      await page.getByRole("heading", { name: "It is gone now" }).waitFor();
      await page.getByText("The whole object then").click();
      await page.getByText("onerror=document.title").waitFor();
      expect(await page.title()).toBe("Time machine · Trimast");
      await page.getByRole("button", { name: "Close" }).click();
    });

    test("nobody is kept out of it", async () => expect(await barriersIn(page)).toEqual([]));

    test("it names no author for a removal, and does not hide that as a controller's", async () => {
      for (const [manager, label] of [
        ["ann", "a=1"],
        ["bob", "b=1"],
        ["eve", "a-"],
      ])
        await api.kubectl("label", "configmap", "settings", label as string, `--field-manager=${manager}`);
      await page.getByRole("searchbox").fill("settings");
      await page.getByLabel("Hide changes by controllers").check();
      const removal = changes().getByRole("listitem").filter({ hasText: "metadata.labels.a: 1 → nothing" });
      expect(await removal.innerText()).toMatch(/^rev\. \d+\s+changed ConfigMap settings\s+metadata/);
    });

    test("after a compaction it says that the history is gone, and the other views go on", async () => {
      const revision = await api.kubectl("get", "configmap", "settings", "--output=jsonpath={.metadata.resourceVersion}");
      const { advertiseClientUrls } = readClusterFile(api.directory)?.spec.masters[0] ?? {};
      await fetch(`${advertiseClientUrls?.[0]}/v3/kv/compaction`, { method: "POST", body: JSON.stringify({ revision }) });
      const earlier = String(Number(revision) - 1);
      await page.getByRole("slider").fill(earlier);
      await then().getByText("That history is gone").waitFor();
      for (const [view, text] of [
        ["store?key=/registry/configmaps/default/held", "<b>users' text</b>"],
        ["objects/configmaps?ns=default", "settings"],
        ["why", "ConfigMap default/held"],
      ]) {
        await page.evaluate(`location.hash = "#/${view}"`);
        await page
          .locator("main")
          .getByText(text as string)
          .first()
          .waitFor();
      }
    });
  });
  test("the pages had nothing to complain of", () => expect(complaints).toEqual([]));
});
