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

  const putKey = (key: string, value: string | Buffer, lease?: number) =>
    callStore("kv/put", { key: btoa(key), value: Buffer.from(value).toString("base64"), lease });
  const callStore = (path: string, body: object) =>
    fetch(`${readClusterFile(api.directory)?.spec.masters[0]?.advertiseClientUrls?.[0]}/v3/${path}`, {
      method: "POST",
      body: JSON.stringify(body),
    });

  test("Store follows a key and its lease, whatever the key's length and the value's bytes", async () => {
    const name = "long".repeat(5_000);
    await callStore("lease/grant", { ID: 0xabcdef, TTL: 600 });
    await putKey(name, Buffer.of(0, 0, 0, 0, 0, 0, 0, 42), 0xabcdef);
    await page.evaluate(`location.hash = "#/store?key=${name}"`);
    const value = page.getByRole("region", { name: "Key", exact: true }).locator("pre");
    await value.getByText("AAAAAAAAACo=").waitFor();
    const lease = page.getByRole("region", { name: "Leases" }).getByText(/abcdef$/);
    await lease.waitFor();
    const deep = "[".repeat(3_000) + "]".repeat(3_000);
    await putKey(name, deep);
    await callStore("lease/revoke", { ID: 0xabcdef });
    await expect.poll(() => value.textContent(), { timeout: 60_000 }).toBe(deep);
    await lease.waitFor({ state: "detached" });
  });

  test("Why follows a pod from before it exists, says how old its costly answer is, and lists a write that was not found", async () => {
    const response = page.waitForResponse(/trimast\/why/);
    await page.evaluate('location.hash = "#/why?pod=default/later"');
    expect((await response).status()).toBe(404);
    await api.kubectl("run", "later", "--image=a");
    await expect(api.kubectl("-n", "missing", "create", "configmap", "x")).rejects.toThrow("not found");
    await page.getByRole("region", { name: "Refused writes" }).getByText('namespaces "missing" not found').waitFor();
    await page
      .getByRole("region", { name: "Objects that are ending" })
      .getByText(/^As of /)
      .waitFor();
    await page.getByRole("heading", { name: /^default\/later is on / }).waitFor();
  });

  test("a single master is offered no network faults, and its hanging disk stops writes, as status says too", async () => {
    await page.getByRole("link", { name: "Quorum", exact: true }).click();
    const hang = page.getByRole("button", { name: "Hang disk" });
    await hang.dblclick();
    await page.getByText("There is no other master, so this stops all writes.").waitFor();
    expect(await page.getByRole("button", { name: /Cut off|Slow down/ }).count()).toBe(0);
    expect(await api.trimast("status")).not.toContain("hangs");
    await hang.click();
    await page.getByText("0 of 1 masters, no quorum").waitFor();
    await expect(api.trimast("status")).rejects.toMatchObject({ stdout: expect.stringContaining("NO QUORUM. Writes time out") });
    expect(await api.trimast("dashboard")).toContain("/#");
    await page.getByRole("button", { name: "Heal all" }).click();
    await page.getByText("1 of 1 masters").waitFor();
  });

  test("requests, with the reason of a refusal", async () => {
    await page.getByRole("link", { name: "Requests" }).click();
    const refused = page.getByRole("region", { name: "Refused" }).getByRole("listitem").filter({ hasText: "Not A Name" });
    await refused.getByText("POST /api/v1/namespaces/default/configmaps").waitFor();
    const list = page.getByRole("region", { name: "Refused" });
    await list.getByText("POST /api/v1/namespaces/missing/configmaps").waitFor();
    expect((await list.boundingBox())?.y).toBeLessThan(400);
  });

  test("a report of a fault holds no values of config maps and secrets, not even in refusals", async () => {
    for (let batch = 0; batch < 6; batch++)
      await Promise.all(
        Array.from({ length: 100 }, (_, i) =>
          api.request("POST", "/api/v1/namespaces/kube-public/configmaps", { metadata: { name: `many-${batch}-${i}` } }),
        ),
      );
    await api.kubectl("patch", "secret", "db", "--patch", '{"metadata":{"labels":{"newest":"change"}}}');
    await api.kubectl("create", "deployment", "app", "--image=a", "--replicas=0");
    for (const value of ["plain-one", "plain-two"]) await api.kubectl("set", "env", "deployment/app", `DB_PASSWORD=${value}`);
    const wrong = {
      spec: { replicas: "x", template: { spec: { containers: [{ name: "a", env: [{ name: "PW", value: "plain-three" }] }] } } },
    };
    await expect(api.kubectl("patch", "deployment", "app", "--patch", JSON.stringify(wrong))).rejects.toThrow();
    // The refusal has a diff of the last variable, which is too far down to show the name of its list.
    await api.kubectl("run", "fixed", "--image=a", "--env=A=1", "--env=PW=plain-four");
    const replace = JSON.stringify([{ op: "replace", path: "/spec/containers/0/env/1/value", value: "x" }]);
    await expect(api.kubectl("patch", "pod", "fixed", "--type=json", "--patch", replace)).rejects.toThrow("plain-four");
    await page.getByRole("link", { name: "Doctor" }).click();
    let downloads = 0;
    page.on("download", () => downloads++);
    const saved = page.waitForEvent("download");
    await page.getByRole("button", { name: "Save the report" }).dblclick();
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
    expect(text).toContain("env[DB_PASSWORD].value");
    expect(text).not.toMatch(/plain-(one|two|three|four)/);
    expect(downloads).toBe(1);

    await page.route(/trimast\/history/, (route) => route.abort(), { times: 1 });
    await page.getByRole("button", { name: "Save the report" }).click();
    await page.getByRole("paragraph").filter({ hasText: "these parts could not be read: history" }).getByRole("button").click();
  });

  test("Doctor reads the cluster's facts again while it is open", async () => {
    await page.getByRole("link", { name: "Doctor" }).click();
    const versions = page.getByRole("region", { name: "Versions" });
    await versions.waitFor();
    const about = JSON.parse(await api.kubectl("get", "--raw", "/trimast/about"));
    await page.route(/trimast\/about/, (route) => route.fulfill({ json: { ...about, version: "upgraded" } }), { times: 1 });
    await versions.getByText("Trimast upgraded").waitFor();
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
        .getByRole("button", { name: /spec.tolerations\[\d\]/ })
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
      expect(await then().getByRole("columnheader", { name: "Age", exact: true }).count()).toBe(0);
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

    async function open(filter: string, name: RegExp) {
      await page.getByRole("searchbox").fill(filter);
      await changes().getByRole("button", { name }).first().click();
      return page.getByRole("dialog");
    }

    test("a click on a deletion shows what was deleted", async () => {
      const dialog = await open("hostile", /deleted ConfigMap hostile/);
      await dialog.getByText("What was deleted").waitFor();
      await dialog.getByText("onerror=document.title").waitFor();
      await page.keyboard.press("Escape");
    });

    test("a click on a change shows all of it, by the schema's keys and down to the line, also on a phone", async () => {
      const script = (third: string) => ["one", "two", third, "four"].map((word) => word.repeat(20)).join("\n");
      const mounts = (isReadOnly: boolean) => [
        { name: "v", mountPath: "/a", readOnly: isReadOnly },
        { name: "v", mountPath: "/b" },
      ];
      const write = (order: string[], third: string, isReadOnly: boolean) => {
        const containers = [{ name: "a", image: "a", args: [script(third)], volumeMounts: mounts(isReadOnly) }];
        const spec = { containers, initContainers: order.map((name) => ({ name, image: "a" })), volumes: [{ name: "v", emptyDir: {} }] };
        return api.kubectl("patch", "deployment", "app", "--type=merge", "--patch", JSON.stringify({ spec: { template: { spec } } }));
      };
      await write(["x", "y"], "old", false);
      await write(["y", "x"], "new", true);
      const dialog = await open("Deployment app", /volumeMounts\[\/a\]\.readOnly/);
      const fields = dialog.getByRole("table").first().getByRole("rowheader");
      await fields.first().waitFor();
      expect((await fields.allTextContents()).map((path) => path.replace("spec.template.spec.", "")).sort()).toEqual([
        "containers[a].args[0]",
        "containers[a].volumeMounts[/a].readOnly",
        "initContainers (order)",
      ]);
      expect(await dialog.locator(".diff .new").allTextContents()).toEqual([`+ added: ${"new".repeat(20)}`]);
      await page.setViewportSize({ width: 360, height: 740 });
      expect(await page.evaluate('((d) => d.scrollWidth - d.clientWidth)(document.querySelector("dialog.object"))')).toBe(0);
      await page.setViewportSize({ width: 1280, height: 800 });
      await page.keyboard.press("Escape");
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

    test("a deletion shows its object although the last change is compacted, and the oldest change says that its diff is unknown", async () => {
      for (const name of ["aged", "edge"]) await api.kubectl("create", "configmap", name, `--from-literal=text=${name}-value`);
      await api.kubectl("label", "configmap", "edge", "a=b");
      const revision = await api.kubectl("get", "configmap", "edge", "--output=jsonpath={.metadata.resourceVersion}");
      await callStore("kv/compaction", { revision, physical: true });
      await api.kubectl("delete", "configmap", "aged");
      await page.evaluate('location.hash = "#/time"');
      await page.reload();
      await (await open("aged", /deleted ConfigMap aged/)).getByText("aged-value").waitFor();
      await page.keyboard.press("Escape");
      await (await open("edge", /changed ConfigMap edge/)).getByText("so its diff is unknown").waitFor();
      await page.keyboard.press("Escape");
    });
  });
  test("the pages had nothing to complain of", () => expect(complaints).toEqual([]));
});
