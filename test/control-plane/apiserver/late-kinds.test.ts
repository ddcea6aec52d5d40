import { request } from "node:https";
import { expect, onTestFinished, test, vi } from "vitest";
import { RESOURCES } from "../../../src/kube/api/index.ts";
import { utf8Text } from "../../../src/lib/base/index.ts";
import { openInMemory } from "../../../src/master/memory/index.ts";
import { openSecureApi, type SecureApi } from "../../kit/secure-api.ts";

function get({ trust, ca }: SecureApi, path: string): Promise<{ code: number | undefined; text: string }> {
  const { certPem: cert, keyPem: key } = ca.issue("root", { organizations: ["system:masters"], usages: ["client"] });
  return new Promise((resolve, reject) => {
    const asked = request({ ...trust, cert, key, path, agent: false }, async (response) =>
      resolve({ code: response.statusCode, text: Buffer.concat(await response.toArray()).toString() }),
    );
    asked.on("error", reject).end();
  });
}

test("while pods are loaded, other kinds are served, requests for pods wait, and the server is not ready", async () => {
  const store = await openInMemory();
  onTestFinished(() => store.stop());
  const first = await openSecureApi({ etcd: store.api });
  const root = first.as("root", ["system:masters"]);
  await root.resource(RESOURCES.serviceAccounts, "default").create({ metadata: { name: "default" } });
  await root
    .resource(RESOURCES.pods, "default")
    .create({ metadata: { name: "early" }, spec: { containers: [{ name: "c", image: "i" }] } } as never);
  await first.stop();

  let release = (): void => {};
  const released = new Promise<void>((resolve) => (release = resolve));
  const range = store.api.range.bind(store.api);
  vi.spyOn(store.api, "range").mockImplementation(async (context, asked) => {
    if (utf8Text(asked.key) === "/registry/pods/") await released;
    return range(context, asked);
  });
  const at = await openSecureApi({ etcd: store.api }, { waits: false });
  onTestFinished(() => at.stop());
  const pods = get(at, "/api/v1/pods");
  expect((await get(at, "/api/v1/namespaces/default")).code).toBe(200);
  expect((await get(at, "/readyz")).code).toBe(500);
  release();
  expect((await pods).text).toContain('"name":"early"');
  await at.api.ready;
  expect((await get(at, "/readyz")).code).toBe(200);
});
