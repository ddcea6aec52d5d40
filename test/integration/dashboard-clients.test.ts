import type { Browser, Page } from "playwright-core";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { readClusterFile } from "../../src/cluster/directory/index.ts";
import { dashboardLink } from "../../src/cluster/processes/index.ts";
import { CLIENT_FAULTS_PATH, type QuorumFrame } from "../../src/dashboard/server/feed/index.ts";
import { httpsTransport, RestClient, readKubeconfig } from "../../src/kube/client/index.ts";
import { createNodeClock } from "../../src/lib/host/node/index.ts";
import { barriersIn } from "../kit/accessibility.ts";
import { TestApi } from "../kit/api.ts";
import { TestDashboard } from "../kit/dashboard.ts";
import { missingUnless } from "../kit/missing.ts";
import { lacks } from "../kit/needs.ts";
import { complaintsOf, hasBrowser, openBrowser } from "../kit/page.ts";
import { until } from "../kit/until.ts";

type Headers = Readonly<Record<string, string>>;
const FAULT = { kind: "write-error", side: "api", user: "app" };
const AS_APP = ["--as=app", "--as-group=system:masters"];

let api: TestApi;
let dashboard: TestDashboard;
let owner: Headers;
const post = (path: string, body: object, headers = owner) => dashboard.ask(path, { method: "POST", headers, body: JSON.stringify(body) });
const set = (fault: object, headers = owner) => post(CLIENT_FAULTS_PATH, { act: "set", fault }, headers);
const quorum = async (): Promise<QuorumFrame> =>
  (await dashboard.ask("/trimast/quorum", { headers: owner })).json as unknown as QuorumFrame;
const whole = (): Promise<QuorumFrame> =>
  until("nothing is broken", async () => {
    const frame = await quorum();
    return frame.broken.length === 0 && frame.leader !== null && frame;
  });

beforeAll(async () => {
  api = await TestApi.start(3);
  dashboard = new TestDashboard(api.directory);
  owner = await dashboard.signIn({ link: (dashboardLink(api.directory) as string).split("#")[1] as string });
});
afterAll(() => api?.stop());

test("only a user who may kill every master sets and ends faults", async () => {
  const rbac = "/apis/rbac.authorization.k8s.io/v1";
  const sessionOf = async (name: string, url: string): Promise<Headers> => {
    await api.request("POST", "/api/v1/namespaces/default/serviceaccounts", { metadata: { name } });
    await api.request("POST", `${rbac}/clusterroles`, { metadata: { name }, rules: [{ verbs: ["post"], nonResourceURLs: [url] }] });
    const subjects = [{ kind: "ServiceAccount", namespace: "default", name }];
    await api.request("POST", `${rbac}/clusterrolebindings`, { metadata: { name }, subjects, roleRef: { kind: "ClusterRole", name } });
    return dashboard.signIn({ token: (await api.kubectl("create", "token", name)).trim() });
  };
  const [one, all] = [await sessionOf("one", "/trimast/masters/m1"), await sessionOf("all", "/trimast/masters/*")];
  const end = { act: "end", id: "write-error api app" };
  expect([(await set(FAULT, one)).code, (await set(FAULT, {})).code]).toEqual([403, 401]);
  expect((await dashboard.ask("/trimast/clients", { headers: one })).code).toBe(403);
  expect((await quorum()).broken).toEqual([]);
  expect((await set(FAULT, all)).code).toBe(200);
  expect((await post(CLIENT_FAULTS_PATH, end, one)).code).toBe(403);
  expect((await quorum()).broken).toMatchObject([{ remedy: { kind: "client", id: end.id, user: "app" } }]);
  expect((await post(CLIENT_FAULTS_PATH, end, all)).code).toBe(200);
  await whole();
  await set(FAULT);
  await post("/trimast/masters/m1", { act: "heal" });
  expect((await quorum()).broken).toEqual([]);
});

test.each([
  [{ kind: "burn" }, 409, "unknown fault burn"],
  [{ kind: "watch-late" }, 409, "watch-late needs a delay"],
  [{ kind: "kill" }, 409, "can only be set from the command line"],
  [{ kind: "kill-leader", user: "" }, 409, "requires a user"],
  [{ target: 7 }, 400, "target (string)"],
  [{ pid: 7 }, 400, '{"act": "set", "fault"'],
])("a fault with %o is refused", async (change, code, text) => {
  expect(await set({ ...FAULT, ...change })).toMatchObject({ code, json: { message: expect.stringContaining(text) } });
});

test("a master that is told to kill itself answers first, and one that is told to restart comes back", async () => {
  const [server = ""] = api.servers;
  const transport = httpsTransport({ ...readKubeconfig(api.kubeconfig), server });
  const m1 = new RestClient({ transport, clock: createNodeClock(), userAgent: "test" });
  const tell = (act: string) => m1.json({ method: "POST", path: "/trimast/masters/m1", body: { act } });
  const pid = () => readClusterFile(api.directory)?.masters.find(({ name }) => name === "m1")?.pid;
  try {
    const before = pid();
    await tell("restart");
    await until("m1 has another process", () => pid() !== undefined && pid() !== before);
    await until("m1 answers", () => m1.json({ method: "GET", path: "/trimast/about" }));
    expect(await tell("kill")).toEqual({});
  } finally {
    transport.close();
  }
  const { remedy } = await until("m1 is down", async () => (await quorum()).broken.find(({ what }) => what === "m1 is down"));
  expect(remedy).toEqual({ kind: "masters", act: "start", name: "m1" });
  await post("/trimast/masters/m1", { act: "start" });
  await whole();
});

test("kill-leader waits for the client's write, kills one leader, and is over", async () => {
  const fault = { ...FAULT, kind: "kill-leader", target: "configmaps" };
  expect([(await set(fault)).code, (await set({ ...fault, user: "other" })).code]).toEqual([200, 409]);
  // The client's connection ends if it is to the leader.
  await api.kubectl(...AS_APP, "create", "configmap", "fatal").catch(() => {});
  const down = await until("one master is down, and nothing else", async () => {
    const [first, ...others] = (await quorum()).broken;
    return others.length === 0 && first?.remedy?.kind === "masters" && first.remedy.name;
  });
  await post(`/trimast/masters/${down}`, { act: "start" });
  await whole();
  expect(await api.kubectl("get", "configmap", "fatal", "--output=name")).toContain("configmap/fatal");
});

describe.skipIf(lacks(missingUnless(hasBrowser, "chromium")))("clients in a browser", () => {
  let browser: Browser;
  let page: Page;
  let complaints: readonly string[];
  let watching: Promise<string>;

  beforeAll(async () => {
    browser = await openBrowser();
    page = await browser.newPage({ reducedMotion: "reduce" });
    page.setDefaultTimeout(60_000);
    complaints = complaintsOf(page);
    await page.goto(dashboardLink(api.directory) as string);
    await page.getByRole("link", { name: "Clients" }).click();
    watching = api.kubectl(...AS_APP, "get", "secrets", "--watch", "--output=name");
    await page.getByRole("link", { name: /^app 1 watch/ }).click();
  });
  afterAll(() => browser?.close());

  test("a button holds a watch's events back, until the quorum's page heals that", async () => {
    await page.getByLabel("Resource", { exact: true }).fill("secrets");
    await page.getByRole("button", { name: /^watch-silent/ }).click();
    await page.getByRole("list", { name: "Faults that are set" }).getByText("watch-silent secrets").waitFor();
    await api.request("POST", "/api/v1/namespaces/default/secrets", { metadata: { name: "late" } });
    await page.getByRole("row", { name: /^secrets [\d.]+ m?s 1 / }).waitFor();
    await page.getByRole("link", { name: "Quorum" }).click();
    await page.getByRole("region", { name: "What is broken now" }).getByRole("button", { name: "Heal" }).click();
    await whole();
    await page.goBack();
    await page.getByRole("button", { name: /^watch-end/ }).click();
    expect(await watching).toBe("secret/late\n");
  });

  test("what a client did wrong is shown, and kill is a command to copy", async () => {
    const maps = "/api/v1/namespaces/default/configmaps";
    await api.kubectl(...AS_APP, "create", "configmap", "twice");
    await api.request("DELETE", `${maps}/twice`);
    await api.request("POST", maps, { metadata: { name: "twice" } });
    await api.kubectl(...AS_APP, "delete", "--raw", `${maps}/twice`);
    await page.getByRole("list", { name: "Conduct" }).getByText("deleted unseen").waitFor();
    await page.getByRole("button", { name: /^kill …/ }).click();
    await page.getByText(`trimast fault --user=app --data-dir=${api.directory} --pid=PID kill`).waitFor();
  });

  test("nobody is kept out, in either scheme or on a phone", async () => {
    await set(FAULT);
    const heal = page.getByRole("button", { name: "Heal write-error" });
    await heal.waitFor();
    expect(await barriersIn(page)).toEqual([]);
    await page.emulateMedia({ colorScheme: "dark" });
    await page.setViewportSize({ width: 360, height: 740 });
    expect(await barriersIn(page)).toEqual([]);
    expect(await page.evaluate("document.documentElement.scrollWidth")).toBeLessThanOrEqual(360);
    await heal.click();
    await whole();
  });

  test("without the report of a master, conduct is unknown", async () => {
    await post("/trimast/masters/m3", { act: "kill" });
    await page.getByText("Unknown: m3 did not report.").waitFor();
    expect(complaints).toEqual([]);
    await post("/trimast/masters/m3", { act: "start" });
  });
});

test("/trimast/raft tells who won the present term", async () => {
  const { leader, term } = await whole();
  expect((await dashboard.ask("/trimast/raft", { headers: owner })).json["lines"]).toContainEqual(
    expect.objectContaining({ kind: "won", text: expect.stringContaining(`${leader} won term ${term} with`) }),
  );
});
