// Tier all: it drives a browser against a real cluster.
import { readFileSync } from "node:fs";
import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { dashboardLink } from "../../../src/cluster/processes/index.ts";
import { fromKubeconfig, httpsTransport, RestClient } from "../../../src/kube/client/index.ts";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { barriersIn } from "../../kit/accessibility.ts";
import { TestApi } from "../../kit/api.ts";
import { type FakeNode, registerFakeNode, startFakeNode } from "../../kit/fake-node.ts";
import { IS_LONG_RUN, longCases } from "../../kit/long.ts";
import { missingUnless } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { complaintsOf, hasBrowser, openBrowser } from "../../kit/page.ts";
import { until } from "../../kit/until.ts";

const MARKUP = "<img src=x onerror=document.title='run'>";
const MANY = IS_LONG_RUN ? 10_000 : 1_000;
const CONFIG_MAPS = "/api/v1/namespaces/default/configmaps";

describe.skipIf(lacks(missingUnless(hasBrowser, "chromium")))("the explorer in a browser", () => {
  let api: TestApi;
  let node: FakeNode;
  let client: RestClient;
  let browser: Browser;
  let page: Page;
  let complaints: readonly string[];

  beforeAll(async () => {
    browser = await openBrowser();
    api = await TestApi.start(1);
    const transport = httpsTransport(fromKubeconfig(readFileSync(api.kubeconfig, "utf8"), { directory: api.directory }));
    client = new RestClient({ transport, clock: createNodeClock(), userAgent: "test" });
    node = await startFakeNode(api.access.ca.toString("utf8"));
    await registerFakeNode(client, node);
    page = await browser.newPage();
    page.setDefaultTimeout(60_000);
    complaints = complaintsOf(page);
    // Runs like the real one, and is set forward where the page gives people time.
    await page.clock.install();
    await page.goto(dashboardLink(api.directory) as string);
    await page.getByRole("link", { name: "Objects", exact: true }).click();
    await table("Pods").waitFor();
  });
  afterAll(async () => {
    await browser?.close();
    await node?.stop();
    await api?.stop();
  });

  const table = (name: string) => page.getByRole("table", { name, exact: true });
  const row = (kind: string, name: string) => table(kind).getByRole("link", { name, exact: true });
  const pane = (name: string) => page.getByRole("region", { name, exact: true });
  const go = (hash: string) => page.evaluate(`location.hash = ${JSON.stringify(hash)}`);
  const put = (name: string, more: object = {}) =>
    client.json({ method: "POST", path: CONFIG_MAPS, body: { metadata: { name, ...more }, data: { key: MARKUP } } });

  test("it shows the server's columns, and what comes and goes", async () => {
    await row("Pods", "web").waitFor();
    expect(await table("Pods").getByRole("columnheader").allTextContents()).toEqual(
      expect.arrayContaining(["Name", "Namespace", "Ready", "Status", "Restarts", "Age"]),
    );
    await go("#/objects/configmaps");
    await table("Config maps").waitFor();
    await put("comes");
    await row("Config maps", "comes").waitFor();
    await client.json({ method: "DELETE", path: `${CONFIG_MAPS}/comes` });
    await row("Config maps", "comes").waitFor({ state: "detached" });
  });

  test("a custom kind is there as soon as it is defined, with its own columns", async () => {
    const names = { plural: "widgets", singular: "widget", kind: "Widget" };
    const schema = { openAPIV3Schema: { type: "object", "x-kubernetes-preserve-unknown-fields": true } };
    const columns = [{ name: "Colour", type: "string", jsonPath: ".spec.colour" }];
    const version = { name: "v1", served: true, storage: true, schema, additionalPrinterColumns: columns };
    const spec = { group: "example.com", names, scope: "Namespaced", versions: [version] };
    const body = { metadata: { name: "widgets.example.com" }, spec };
    await client.json({ method: "POST", path: "/apis/apiextensions.k8s.io/v1/customresourcedefinitions", body });
    await page.getByRole("link", { name: "Widgets" }).click();
    const widget = { apiVersion: "example.com/v1", kind: "Widget", metadata: { name: "one" }, spec: { colour: MARKUP } };
    await client.json({ method: "POST", path: "/apis/example.com/v1/namespaces/default/widgets", body: widget });
    await table("Widgets").getByRole("cell", { name: MARKUP }).waitFor();
  });

  test("what is chosen is in the address, and there again after a reload", async () => {
    await put("first", { labels: { app: "a" } });
    await put("second", { labels: { app: "b" } });
    await go("#/objects/configmaps");
    await page.getByLabel("Label selector").fill("app=b");
    await row("Config maps", "second").waitFor();
    await row("Config maps", "first").waitFor({ state: "detached" });
    await page.getByLabel("Namespace").selectOption("default");
    await page.getByLabel("Filter", { exact: true }).fill("sec");
    await until(
      "all is in the address",
      () => /labels=app%3Db/.test(page.url()) && /ns=default/.test(page.url()) && /text=sec/.test(page.url()),
    );
    await page.reload();
    await row("Config maps", "second").waitFor();
    expect(await table("Config maps").getByRole("row").count()).toBe(2);
  });

  test("an edit: the server's objections at their lines, the difference, then both people's changes", async () => {
    const deployments = "/apis/apps/v1/namespaces/default/deployments";
    const template = { metadata: { labels: { app: "shop" } }, spec: { containers: [{ name: "main", image: "shop:1" }] } };
    const spec = { replicas: 1, selector: { matchLabels: { app: "shop" } }, template };
    await client.json({ method: "POST", path: deployments, body: { metadata: { name: "shop" }, spec } });
    await go("#/objects/deployments.apps/default/shop/yaml");
    const text = page.getByRole("textbox", { name: "YAML" });
    await until("the text is there", async () => (await text.inputValue()).includes("replicas: 1"));
    const old = await text.inputValue();
    await text.fill(old.replace("replicas: 1", "replicas: -1"));
    await page.getByRole("button", { name: "Review changes" }).click();
    await page.getByText(/spec\.replicas: Invalid value/).waitFor();
    const line = old.split("\n").findIndex((l) => l.includes("replicas: 1")) + 1;
    await page.getByRole("button", { name: `Line ${line}`, exact: true }).click();
    await page.getByRole("region", { name: "Help" }).getByText("spec.replicas").waitFor();

    await text.fill(old.replace("replicas: 1", "replicas: 4"));
    await page.getByRole("link", { name: "Overview" }).click();
    await page.getByRole("link", { name: "YAML" }).click();
    await until("the text is as it was left", async () => (await text.inputValue()).includes("replicas: 4"));
    const body = { spec: { template: { spec: { containers: [{ name: "main", image: "shop:2" }] } } } };
    await client.json({ method: "PATCH", path: `${deployments}/shop`, body, contentType: "application/strategic-merge-patch+json" });
    await page.getByRole("button", { name: "Review changes" }).click();
    const changes = page.getByRole("region", { name: "Changes" });
    await changes.getByText("replicas: 4").waitFor();
    expect(await changes.getByText("shop:1").count()).toBe(0);
    const read = () => client.json<{ readonly spec: typeof spec }>({ method: "GET", path: `${deployments}/shop` });
    expect((await read()).spec.replicas, "nothing is saved yet").toBe(1);
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByText("shop is saved").waitFor();
    const saved = await read();
    expect([saved.spec.replicas, saved.spec.template.spec.containers[0]?.image]).toEqual([4, "shop:2"]);
  });

  test("pasted objects are made one after the other, and the first wrong one is named", async () => {
    await go("#/objects/configmaps?text=pasted");
    await page.getByRole("link", { name: "New", exact: true }).click();
    const text = page.getByRole("textbox", { name: "YAML" });
    const map = (name: string, field: string): string => `apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: ${name}\n${field}:\n  a: b\n`;
    await text.fill(`${map("pasted-1", "data")}---\n${map("pasted-2", "datum")}`);
    await page.getByRole("button", { name: "Create" }).click();
    await page.getByRole("button", { name: "Line 12" }).waitFor();
    await row("Config maps", "pasted-1").waitFor();
    await text.fill(`${map("pasted-1", "data")}---\n${map("pasted-2", "data")}`);
    await page.getByRole("button", { name: "Create" }).click();
    await page.getByText("Created: ConfigMap pasted-2").waitFor();
    await row("Config maps", "pasted-2").waitFor();
    const managers = ["get", "configmap", "pasted-2", "--show-managed-fields", "-o", "jsonpath={.metadata.managedFields[*].manager}"];
    expect(await api.kubectl(...managers)).toBe("trimast-dashboard");
  });

  test("New overwrites nothing, and its draft outlasts Escape and an unwanted reload", async () => {
    const draft = "apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: pasted-1\ndata:\n  other: key\n";
    const text = page.getByRole("textbox", { name: "YAML" });
    await page.getByRole("link", { name: "New", exact: true }).click();
    await text.fill(draft);
    await page.getByRole("button", { name: "Create" }).click();
    await page.getByText('configmaps "pasted-1" already exists').waitFor();
    expect(await api.kubectl("get", "configmap", "pasted-1", "-o", "jsonpath={.data}")).toBe('{"a":"b"}');
    await page.getByRole("heading", { name: "New ConfigMap" }).press("Escape");
    await text.waitFor({ state: "detached" });
    const question = page.waitForEvent("dialog");
    await page.evaluate("setTimeout(() => location.reload())");
    await (await question).dismiss();
    await page.getByRole("link", { name: "New", exact: true }).click();
    expect(await text.inputValue()).toBe(draft);
    await text.fill("");
  });

  test("a save that another write of the same field has overtaken says that it saved nothing", async () => {
    await go("#/objects/configmaps/default/pasted-1/yaml");
    const text = page.getByRole("textbox", { name: "YAML" });
    await until("the text is there", async () => (await text.inputValue()).includes("a: b"));
    await text.fill((await text.inputValue()).replace("a: b", "a: c"));
    await page.getByRole("button", { name: "Review changes" }).click();
    await page.getByRole("button", { name: "Save" }).waitFor();
    await api.kubectl("label", "configmap", "pasted-1", "faster=yes");
    await api.kubectl("patch", "configmap", "pasted-1", "-p", '{"data":{"a":"theirs"}}');
    await page.getByRole("button", { name: "Save" }).click();
    const notice = page.getByRole("paragraph").filter({ hasText: "Nothing was saved" });
    await notice.getByRole("button", { name: "Close" }).click();
    await page.getByRole("button", { name: "Save" }).click();
    await page.getByText("pasted-1 is saved").waitFor();
    expect(await api.kubectl("get", "configmap", "pasted-1", "-o", "jsonpath={.data.a} {.metadata.labels.faster}")).toBe("c yes");
  });

  const yaml = () => page.getByRole("textbox", { name: "YAML" });
  const press = (name: string) => page.getByRole("button", { name, exact: true }).click();
  async function edit(path: string, from: string, to: string): Promise<void> {
    await go(`#/objects/${path}/yaml`);
    await until("the text is there", async () => (await yaml().inputValue()).includes(from));
    await yaml().fill((await yaml().inputValue()).replace(from, to));
  }

  test("an edit is saved beside a status that moves, alters nothing else, and is not saved by a double click", async () => {
    const path = "/apis/example.com/v1/namespaces/default/widgets";
    const odd = { blank: " \n", "<<": { inner: 1 }, octal: "0o17", none: null };
    const body = { apiVersion: "example.com/v1", kind: "Widget", metadata: { name: "odd" }, spec: { ...odd, colour: "red" } };
    await client.json({ method: "POST", path, body });
    // The first read fails, and is tried again.
    await page.route(/widgets\?fieldSelector/, (route) => route.abort(), { times: 1 });
    await edit("widgets.example.com/default/odd", "colour: red", "colour: blue");
    let moves = 0;
    const move = () =>
      client.json({ method: "PATCH", path: `${path}/odd`, contentType: "application/merge-patch+json", body: { status: { n: ++moves } } });
    // The status moves before each of the editor's writes, so none of them finds the version that was read.
    const writes = /widgets\/odd\?fieldValidation/;
    await page.route(writes, (route) => move().then(() => route.continue()));
    const review = await page.getByRole("button", { name: "Review changes" }).boundingBox();
    await page.mouse.move((review?.x ?? 0) + 10, (review?.y ?? 0) + 10);
    for (const clickCount of [1, 2]) {
      await page.mouse.down({ clickCount });
      await page.mouse.up({ clickCount });
      await page.getByRole("button", { name: "Save" }).waitFor();
    }
    const read = async () => JSON.parse(await api.kubectl("get", "widget", "odd", "-o", "json"));
    expect((await read()).spec.colour).toBe("red");
    expect(await page.locator(".diff :is(.old, .new)").allTextContents()).toEqual([
      expect.stringContaining("red"),
      expect.stringContaining("blue"),
    ]);
    await press("Save");
    await page.getByText("odd is saved").waitFor();
    await page.unroute(writes);
    const { spec, status } = await read();
    expect([spec, status]).toEqual([{ ...odd, colour: "blue" }, { n: 2 }]);
  });

  test("a save replaces neither what was added at the last moment, nor an object that was created anew", async () => {
    const create = () => api.kubectl("create", "configmap", "contested", "--from-literal=a=b");
    const isRefused = async (): Promise<void> => {
      await press("Save");
      await page.getByRole("paragraph").filter({ hasText: "Nothing was saved" }).getByRole("button").click();
      await page.getByRole("button", { name: "Save" }).waitFor();
    };
    await create();
    await edit("configmaps/default/contested", "name: contested", "name: contested\n  labels: {mine: a}");
    await press("Review changes");
    await page.getByRole("button", { name: "Save" }).waitFor();
    await api.kubectl("delete", "configmap", "contested");
    await create();
    await isRefused();
    const label = () => api.kubectl("label", "configmap", "contested", "theirs=b");
    await page.route(/contested\?fieldValidation/, (route) => label().then(() => route.continue()), { times: 1 });
    await isRefused();
    await press("Save");
    await page.getByText("contested is saved").waitFor();
    expect(await api.kubectl("get", "configmap", "contested", "-o", "jsonpath={.metadata.labels}")).toBe('{"mine":"a","theirs":"b"}');
  });

  test("New takes the output of kubectl get", async () => {
    await put("exported");
    const text = await api.kubectl("get", "configmap", "exported", "-o", "yaml");
    await api.kubectl("delete", "configmap", "exported");
    await go("#/objects/configmaps/+");
    await yaml().fill(text);
    await press("Create");
    await page.getByText("Created: ConfigMap exported").waitFor();
    expect(await api.kubectl("get", "configmap", "exported", "-o", "jsonpath={.data.key}")).toBe(MARKUP);
  });

  test("a draft outlasts Undo all, and the deletion of its object", async () => {
    await edit("widgets.example.com/default/odd", "colour: blue", "colour: precious");
    await press("Undo all");
    await expect.poll(() => yaml().inputValue()).toContain("colour: blue");
    await press("Restore my changes");
    await api.kubectl("delete", "widget", "odd");
    await go("#/objects/pods/default/web");
    await pane("Pod web").waitFor();
    await go("#/objects/widgets.example.com/default/odd/yaml");
    expect(await page.getByRole("textbox", { name: "Your draft" }).inputValue()).toContain("colour: precious");
    await press("Discard them");
  });

  test("New takes comments, a List and a CRD with its first object, and creates again what was deleted meanwhile", async () => {
    const names = "{plural: gizmos, kind: Gizmo}";
    const version = "{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}";
    const manifest = (last: string): string => `--- # a definition
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: gizmos.example.org}
spec: {group: example.org, scope: Namespaced, names: ${names}, versions: [${version}]}
--- # and its first object
apiVersion: v1
kind: List
items:
- {apiVersion: example.org/v1, kind: Gizmo, metadata: {name: first}}
- {apiVersion: v1, kind: ConfigMap, metadata: {name: ${last}}}
`;
    await go("#/objects/configmaps/+");
    await yaml().fill(manifest("pasted-1"));
    await press("Create");
    await page.getByRole("button", { name: "Line 11" }).waitFor();
    await api.kubectl("delete", "gizmo", "first");
    await yaml().fill(manifest("listed"));
    await press("Create");
    await page.getByText("Created: Gizmo first, ConfigMap listed").waitFor();
    await api.kubectl("get", "gizmo/first", "configmap/listed");
  });

  test("an object opens whatever its name, and bytes that are no text are shown as bytes", async () => {
    await api.kubectl("create", "clusterrole", "team=a,b", "--verb=get", "--resource=pods");
    await go("#/objects/clusterroles.rbac.authorization.k8s.io/-/team%3Da%2Cb");
    await pane("ClusterRole team=a,b").getByText("Created", { exact: true }).waitFor();
    expect(await pane("ClusterRole team=a,b").innerText()).not.toContain("Unknown:");
    await client.json({ method: "POST", path: CONFIG_MAPS, body: { metadata: { name: "bytes" }, binaryData: { n: "AAAAAAAAACo=" } } });
    await go("#/objects/configmaps/default/bytes");
    await page.getByText("AAAAAAAAACo= (base64").waitFor();
  });

  test("Scale begins with the number of the scale subresource, and a deleted kind leaves the menu", async () => {
    const scale = { specReplicasPath: ".spec.size", statusReplicasPath: ".status.size" };
    await api.kubectl(
      "patch",
      "crd",
      "widgets.example.com",
      "--type=json",
      "-p",
      JSON.stringify([{ op: "add", path: "/spec/versions/0/subresources", value: { scale } }]),
    );
    await api.kubectl("patch", "widget", "one", "--type=merge", "-p", '{"spec":{"size":7}}');
    await go("#/objects/widgets.example.com/default/one");
    await page.getByRole("button", { name: "Scale" }).click();
    expect(await page.getByLabel("Replicas").inputValue()).toBe("7");
    await api.kubectl("delete", "widget", "one");
    await api.kubectl("delete", "crd", "widgets.example.com");
    await page.getByText("There is no such kind here.").waitFor();
    await page.getByRole("navigation", { name: "Kinds" }).getByRole("link", { name: "Pods" }).waitFor();
  });

  test("it scales and restarts", async () => {
    await go("#/objects/deployments.apps/default/shop");
    await page.getByRole("button", { name: "Scale" }).click();
    await page.getByLabel("Replicas").fill("7");
    await page.getByRole("button", { name: "Apply" }).click();
    await page.getByText("shop is scaled to 7").waitFor();
    await page.getByRole("button", { name: "Restart" }).click();
    await page.getByText("shop replaces its pods").waitFor();
    const shop = await api.kubectl("get", "deployment", "shop", "-o", "yaml");
    expect(shop).toContain("replicas: 7");
    expect(shop).toContain("kubectl.kubernetes.io/restartedAt");
  });

  test("it rolls back to an old template, and runs a cron job at once", async () => {
    const shop = await client.json<{ readonly metadata: { readonly uid: string } }>({
      method: "GET",
      path: "/apis/apps/v1/namespaces/default/deployments/shop",
    });
    const owner = { apiVersion: "apps/v1", kind: "Deployment", name: "shop", uid: shop.metadata.uid, controller: true };
    const labels = { app: "shop", "pod-template-hash": "a" };
    const template = { metadata: { labels }, spec: { containers: [{ name: "main", image: "shop:old" }] } };
    const set = {
      metadata: { name: "shop-a", ownerReferences: [owner] },
      spec: { replicas: 0, selector: { matchLabels: labels }, template },
    };
    await client.json({ method: "POST", path: "/apis/apps/v1/namespaces/default/replicasets", body: set });
    await go("#/objects/replicasets.apps/default/shop-a");
    await page.getByRole("button", { name: "Roll back to this" }).click();
    await page.getByText("shop rolls back").waitFor();
    expect(await api.kubectl("get", "deployment", "shop", "-o", "jsonpath={.spec.template}")).toMatch(/^(?!.*pod-template-hash).*shop:old/);
    await api.kubectl("create", "cronjob", "nightly", "--image=nightly", "--schedule=0 3 * * *");
    await api.kubectl("patch", "cronjob", "nightly", "-p", '{"spec":{"jobTemplate":{"metadata":{"annotations":{"team":"shop"}}}}}');
    await go("#/objects/cronjobs.batch/default/nightly");
    await page.getByRole("button", { name: "Run now" }).dblclick({ delay: 5 });
    await pane("CronJob nightly")
      .getByRole("link", { name: /^nightly-/ })
      .waitFor();
    expect((await api.kubectl("get", "jobs", "-o", "name")).match(/nightly-/g), "a double click counts once").toHaveLength(1);
    expect(await api.kubectl("get", "jobs", "-o", "jsonpath={..annotations.team}")).toBe("shop");
  });

  test("a node is drained as its pods' budgets allow, and what would be lost stays", async () => {
    const pods = "/api/v1/namespaces/default/pods";
    const budgets = "/apis/policy/v1/namespaces/default/poddisruptionbudgets";
    await client.json({ method: "POST", path: "/api/v1/nodes", body: { metadata: { name: "old" } } });
    const owner = (kind: string) => [{ apiVersion: "apps/v1", kind, name: "owner", uid: "1", controller: true }];
    const spec = { nodeName: "old", terminationGracePeriodSeconds: 0, containers: [{ name: "main", image: "main" }] };
    const put = (name: string, more: object = {}) =>
      client.json({ method: "POST", path: pods, body: { metadata: { name, labels: { name }, ...more }, spec } });
    await put("moves", { ownerReferences: owner("ReplicaSet") });
    await put("held", { ownerReferences: owner("ReplicaSet") });
    const runs = { status: { phase: "Running", conditions: [{ type: "Ready", status: "True" }] } };
    await client.json({ method: "PATCH", path: `${pods}/held/status`, contentType: "application/merge-patch+json", body: runs });
    await put("belongs-here", { ownerReferences: owner("DaemonSet") });
    await put("alone");
    const budget = { metadata: { name: "held" }, spec: { minAvailable: 1, selector: { matchLabels: { name: "held" } } } };
    await client.json({ method: "POST", path: budgets, body: budget });
    await go("#/objects/nodes//old");
    await page.getByRole("button", { name: "Drain" }).dblclick();
    await page.getByText("This evicts the pods of old").waitFor();
    expect(await api.kubectl("get", "node", "old", "-o", "jsonpath={.spec.unschedulable}")).toBe("");
    await press("Drain");
    const left = async () => (await api.kubectl("get", "pods", "--field-selector=spec.nodeName=old", "-o", "name")).trim().split("\n");
    await until("one pod has left", async () => !(await left()).includes("pod/moves"));
    expect(await left()).toEqual(["pod/alone", "pod/belongs-here", "pod/held"]);
    await api.kubectl("delete", "poddisruptionbudget", "held");
    const drained = page.getByText("old is drained, but for 1 pod that nothing would make again: alone");
    // Between its tries, one of which may be on its way; what it says stays for some of these steps.
    await until("it tried again, and looked again", async () => {
      await page.clock.fastForward(1_000);
      return drained.isVisible();
    });
    expect(await left()).toEqual(["pod/alone", "pod/belongs-here"]);
    expect(await api.kubectl("get", "node", "old", "-o", "jsonpath={.spec.unschedulable}")).toBe("true");
  });

  test("a confirmed deletion happens at once, in the chosen way", async () => {
    await go("#/objects/configmaps/default/first");
    const remove = async (how = "now, and what it owns afterwards"): Promise<void> => {
      await page.getByRole("button", { name: "Delete", exact: true }).click();
      await page.getByLabel(`Delete it ${how}`).check();
      await page.getByRole("button", { name: "Delete it" }).click();
    };
    await remove();
    await page.getByText("It was deleted. This is what it was.").waitFor();
    expect(await api.kubectl("get", "configmap", "first", "--ignore-not-found")).toBe("");
    await go("#/objects/configmaps/default/second");
    await remove("alone, and keep what it owns");
    const finalizers = ["get", "configmap", "second", "-o", "jsonpath={.metadata.finalizers}"] as const;
    await until("the garbage collector is told", async () => (await api.kubectl(...finalizers)) === '["orphan"]');
  });

  test("logs are followed, with colours, and stay text", async () => {
    await go("#/objects/pods/default/web/logs");
    const lines = page.getByRole("log", { name: "Lines" });
    await lines.getByText("three").first().waitFor();
    node.say(`2026-01-02T03:04:05.000000001Z \u001b[31mred\u001b[0m ${MARKUP} \u001b]0;title\u0007\u001b[2J`);
    await lines.getByText("red", { exact: true }).waitFor();
    expect(await lines.textContent()).toContain(`red ${MARKUP} ␛]0;title␇␛[2J`);
    await page.getByLabel("Filter lines").fill("onerror");
    await page.getByText("1 line", { exact: true }).waitFor();
    const [file] = await Promise.all([page.waitForEvent("download"), page.getByRole("button", { name: "Download" }).click()]);
    expect(readFileSync(await file.path(), "utf8")).toContain(`web main \u001b[31mred\u001b[0m ${MARKUP}`);
  });

  test("a terminal gets what is typed, and shows what comes as text", async () => {
    await go("#/objects/pods/default/web/terminal");
    await page.getByLabel("Command").fill("cat");
    await page.getByRole("button", { name: "Start", exact: true }).click();
    await until("the node knows its size", () => node.sizes.length > 0);
    const input = page.getByRole("textbox", { name: /^Terminal:/ });
    await input.pressSequentially(`${MARKUP} `);
    const output = pane("Output").getByRole("list");
    await output.getByText(MARKUP).waitFor();
    await page.getByRole("link", { name: "Overview" }).click();
    await page.getByRole("link", { name: "Terminal" }).click();
    await input.pressSequentially("still there");
    await output.getByText("there").waitFor();
    // Escape belongs to the container and does not close the pane; Shift and Tab leave the terminal.
    await input.press("Escape");
    await input.press("Shift+Tab");
    expect(await page.evaluate("document.activeElement.textContent")).toBe("End");
    await page.getByLabel("Command").fill(`echo ${MARKUP.replaceAll(" ", "/")}`);
    await page.getByRole("button", { name: "Start again" }).click();
    await page.getByText("It ended.").waitFor();
    await output.getByText("<img/src=x").waitFor();
  });

  test("the palette finds kinds and objects", async () => {
    await page.getByRole("heading", { name: "web" }).click();
    await page.keyboard.press("/");
    const search = page.getByRole("combobox", { name: "Pages, kinds, namespaces and objects" });
    await search.fill("netpol");
    await page.getByRole("option", { name: /^Network policies/ }).waitFor();
    await search.fill("latecomer");
    await page.getByText("Nothing has that in its name.").waitFor();
    await put("latecomer");
    await page.getByRole("option", { name: "latecomer ConfigMap in default" }).waitFor();
    await search.fill("shop");
    await page.getByRole("option", { name: "shop Deployment in default" }).waitFor();
    expect(await barriersIn(page)).toEqual([]);
    await page.keyboard.press("Enter");
    await pane("Deployment shop").waitFor();
    await page.keyboard.press("Control+k");
    await search.waitFor();
    await page.keyboard.press("Escape");
    await search.waitFor({ state: "detached" });
  });

  describe.each(["light", ...longCases(["dark"] as const)] as const)("%s", (colorScheme) => {
    test.each(["pods/default/web", "pods/default/web/yaml", "pods/default/web/logs", "pods/default/web/terminal", "configmaps"])(
      "nobody is kept out of %s",
      async (path) => {
        await page.emulateMedia({ colorScheme });
        await go(`#/objects/${path}`);
        await page.getByRole("table").first().waitFor();
        expect(await barriersIn(page)).toEqual([]);
      },
    );
  });

  test("a phone shows all of it without scrolling sideways", async () => {
    await page.setViewportSize({ width: 360, height: 740 });
    for (const path of ["pods", "pods/default/web", "pods/default/web/yaml", "pods/default/web/logs", "pods/default/web/terminal"]) {
      await go(`#/objects/${path}`);
      await page
        .getByRole(path === "pods" ? "table" : "heading", path === "pods" ? {} : { name: "web" })
        .first()
        .waitFor();
      expect(await page.evaluate("document.documentElement.scrollWidth"), path).toBeLessThanOrEqual(360);
    }
    await page.setViewportSize({ width: 1280, height: 800 });
  });

  test("what somebody may not do is not offered", async () => {
    await api.kubectl("create", "serviceaccount", "reader");
    await api.kubectl("create", "rolebinding", "reader", "--clusterrole=view", "--serviceaccount=default:reader");
    const token = (await api.kubectl("create", "token", "reader")).trim();
    const context = await browser.newContext();
    const other = await context.newPage();
    other.setDefaultTimeout(60_000);
    await other.goto(new URL("/", page.url()).href);
    await other.getByLabel(/token/i).fill(token);
    await other.getByRole("button", { name: "Sign in" }).click();
    await other.getByRole("link", { name: "Objects", exact: true }).click();
    await other.getByText(/cannot list resource "pods"/).waitFor();
    await other.getByLabel("Namespace").fill("default");
    await other.getByRole("link", { name: "web", exact: true }).click();
    expect(await other.getByRole("link", { name: "New" }).count()).toBe(0);
    await other.getByRole("link", { name: "Logs" }).waitFor();
    expect(await other.getByRole("link", { name: "Terminal" }).count()).toBe(0);
    expect(await other.getByRole("button", { name: "Delete" }).count()).toBe(0);
    await other.getByRole("link", { name: "YAML" }).click();
    await other.getByRole("textbox", { name: "YAML" }).waitFor();
    expect(await other.getByRole("button", { name: "Review changes" }).count()).toBe(0);
    await context.close();
  });

  // Behind the others: their lists would be as long.
  test("thousands of objects: only those in sight are made, and keys reach all of them", async () => {
    const names = Array.from({ length: MANY }, (_, i) => `many-${String(i).padStart(5, "0")}`);
    const rest = [...names];
    const make = async (): Promise<void> => {
      for (let name = rest.pop(); name !== undefined; name = rest.pop()) await put(name);
    };
    await Promise.all(Array.from({ length: 16 }, make));
    await go("#/objects/configmaps");
    await page.getByLabel("Filter", { exact: true }).pressSequentially("many-");
    await page.getByText(`${MANY.toLocaleString("en")} of `).waitFor();
    expect(await page.getByLabel("Filter", { exact: true }).inputValue()).toBe("many-");
    const isInSight = (name: string) =>
      page.evaluate(`(() => { const { left, top } = [...document.querySelectorAll(".grid a")].find((a) => a.textContent === "${name}")?.getBoundingClientRect() ?? {};
          return top !== undefined && document.elementFromPoint(left + 2, top + 4)?.textContent === "${name}"; })()`);
    await page.evaluate('document.querySelector(".grid").scrollTop = 16_000');
    await until("the rows after a jump are shown", () => isInSight(names[505] as string));
    await page.evaluate('document.querySelector(".grid").scrollTop = 0');
    await row("Config maps", names[0] as string).focus();
    await page.keyboard.press("ArrowDown");
    await until("the second has the focus", async () => (await focused()) === names[1]);
    await page.keyboard.press("End");
    await until("the last has the focus", async () => (await focused()) === names.at(-1));
    expect(await isInSight(names.at(-1) as string)).toBe(true);
    expect(await table("Config maps").getByRole("row").count()).toBeLessThan(120);
    await page.keyboard.press("Enter");
    await pane(`ConfigMap ${names.at(-1)}`)
      .getByText(MARKUP)
      .waitFor();
    await page.keyboard.press("Escape");
    await pane(`ConfigMap ${names.at(-1)}`).waitFor({ state: "detached" });
  });
  test("with text of twice the size, no name is cut, and a jump shows its rows", async () => {
    await page.evaluate('document.documentElement.style.fontSize = "175%"');
    const cell = `document.querySelector(".grid td")`;
    await expect.poll(() => page.evaluate(`${cell}.offsetHeight`)).toBe(64);
    expect(await page.evaluate(`${cell}.scrollWidth - ${cell}.clientWidth`)).toBe(0);
    await page.evaluate('document.querySelector(".grid").scrollTop = 500 * 64');
    const offset = `(document.querySelector('.grid [aria-rowindex="502"]')?.getBoundingClientRect().top ?? 0) - document.querySelector(".grid th").getBoundingClientRect().bottom`;
    await expect.poll(() => page.evaluate(`Math.round(${offset})`)).toBe(0);
    await page.evaluate('document.documentElement.style.fontSize = ""');
  });
  const focused = () => page.evaluate("document.activeElement?.textContent");

  test("the page had nothing to complain of, and ran nobody's text", async () => {
    expect(complaints).toEqual([]);
    expect(await page.title()).toBe("Objects · Trimast");
  });
});
