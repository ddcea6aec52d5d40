// Tier all: it drives a browser against a node that runs real containers.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { dashboardLink } from "../../../src/cluster/processes/index.ts";
import { TestApi } from "../../kit/api.ts";
import { folderFor } from "../../kit/folder.ts";
import { missingUnless } from "../../kit/missing.ts";
import { lacks } from "../../kit/needs.ts";
import { hasBrowser, openBrowser } from "../../kit/page.ts";
import { until } from "../../kit/until.ts";
import { missingForContainers, testImage } from "../../node/containers/machine.ts";

const preferring = (node: string) => ({
  nodeAffinity: {
    preferredDuringSchedulingIgnoredDuringExecution: [
      { weight: 100, preference: { matchFields: [{ key: "metadata.name", operator: "In", values: [node] }] } },
    ],
  },
});

test.skipIf(lacks(missingUnless(hasBrowser, "chromium"), missingForContainers()))(
  "logs, a terminal, a drain and the buttons of a container node",
  async () => {
    const image = join(folderFor("trimast-page-"), "image.tar");
    writeFileSync(image, testImage());
    const api = await TestApi.start(1, { loops: true, up: ["--runtime", "containers", "--container-nodes", "2", "--images", image] });
    onTestFinished(() => api.stop());
    const browser = await openBrowser();
    onTestFinished(() => browser.close());
    const page = await browser.newPage();
    page.setDefaultTimeout(60_000);
    const command = ["sh", "-c", "echo from-the-container; exec sleep 600"];
    const spec = { terminationGracePeriodSeconds: 0, containers: [{ name: "c", image: "test:1", imagePullPolicy: "Never", command }] };
    await until(
      "the pod is created",
      async () => (await api.request("POST", "/api/v1/namespaces/default/pods", { metadata: { name: "real" }, spec })).code === 201,
    );
    await page.goto(dashboardLink(api.directory) as string);
    await page.getByText("1 of 1 masters").waitFor();
    await api.kubectl("wait", "pod/real", "--for=condition=Ready", "--timeout=120s");

    await page.evaluate('location.hash = "#/objects/pods/default/real/logs"');
    await page
      .getByRole("log")
      .getByText((await api.kubectl("logs", "real")).trim())
      .waitFor();
    await page.getByRole("link", { name: "Terminal" }).click();
    await page.getByRole("button", { name: "Start", exact: true }).click();
    const terminal = page.getByRole("textbox", { name: /^Terminal:/ });
    await page.getByRole("region", { name: "Output" }).getByText("#").first().waitFor();
    await terminal.pressSequentially("echo typed >/etc/note\n");
    await until("kubectl reads what was typed", async () => (await api.kubectl("exec", "real", "--", "cat", "/etc/note")) === "typed\n");

    const node = await api.kubectl("get", "pod", "real", "-o", "jsonpath={.spec.nodeName}");
    const template = { metadata: { labels: { app: "moves" } }, spec: { ...spec, affinity: preferring(node) } };
    const set = { metadata: { name: "moves" }, spec: { selector: { matchLabels: { app: "moves" } }, template } };
    await api.request("POST", "/apis/apps/v1/namespaces/default/replicasets", set);
    const placeOfMoving = () =>
      api.kubectl("get", "pods", "-l", "app=moves", "-o", "jsonpath={.items[?(@.status.phase=='Running')].spec.nodeName}");
    await until("the second pod runs on the same node", async () => (await placeOfMoving()) === node);
    await page.evaluate(`location.hash = "#/objects/nodes/-/${node}"`);
    await page.getByRole("button", { name: "Drain" }).click();
    await page.getByText(`This evicts the pods of ${node}`).waitFor();
    await page.getByRole("button", { name: "Drain" }).click();
    await page.getByText(`${node} is drained, but for 1 pod that nothing would make again: real`).waitFor();
    await until("it runs on the other node", async () => !["", node].includes(await placeOfMoving()));

    await page.getByRole("link", { name: "Quorum", exact: true }).click();
    const nodes = page.getByRole("region", { name: "Nodes that run containers" });
    await nodes.getByRole("button", { name: `Kill ${node}`, exact: true }).click();
    await nodes.getByText(`${node} down`, { exact: true }).waitFor();
    expect(await api.trimast("status")).toContain(`${node} is down`);
    await nodes.getByRole("button", { name: `Start ${node}`, exact: true }).click();
    await nodes.getByText(`${node} running`, { exact: true }).waitFor();
  },
);
