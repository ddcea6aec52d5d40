import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { type Pod, RESOURCES, type Secret } from "../../../../src/kube/api/index.ts";
import { createNodeClock } from "../../../../src/lib/host/node/index.ts";
import { folderFor } from "../../../kit/folder.ts";
import { lacks } from "../../../kit/needs.ts";
import { isReady, NodeApi } from "../../../kit/node-api.ts";
import { busyboxImage, missingForContainers, TestMachine } from "../../containers/machine.ts";
import { startRegistry, type TestRegistry } from "../../images/registry.ts";

const missing = missingForContainers();
const PASSWORDS = ["first", "second"];
/** Ends when it is told to: the first process of a container hears no signal that it has no handler for. */
const RUNS = ["sh", "-c", "trap exit TERM; sleep 1000 & wait"];
const basic = (password: string): string => `Basic ${Buffer.from(`shop:${password}`).toString("base64")}`;

describe.skipIf(lacks(missing))("private images", () => {
  const home = folderFor("trimast-home-");
  let machine: TestMachine;
  let node: NodeApi;
  let registry: TestRegistry;
  const accepted = new Set(PASSWORDS.map(basic));
  beforeAll(async () => {
    const image = busyboxImage();
    registry = await startRegistry({ tags: { "1": image.manifest }, blobs: image.blobs });
    registry.interfere = ({ headers }, response) => {
      if (accepted.has(headers.authorization ?? "")) return false;
      response.writeHead(401, { "www-authenticate": 'Basic realm="shop"' }).end();
      return true;
    };
    machine = await TestMachine.start();
    node = await NodeApi.open(machine.runtime, createNodeClock(), { home });
    for (const [name, password] of Object.entries({ wrong: "wrong", first: "first", second: "second" })) {
      const auths = { [registry.host]: { username: "shop", password } };
      const data = { ".dockerconfigjson": Buffer.from(JSON.stringify({ auths })).toString("base64") };
      await node.client
        .resource<Secret>(RESOURCES.secrets, "default")
        .create({ metadata: { name }, type: "kubernetes.io/dockerconfigjson", data });
    }
  });
  afterAll(async () => {
    rmSync(home, { recursive: true });
    await node.stop();
    await machine.stop();
    await registry.close();
  });

  /** What became of a pod with these secrets, and whether the registry was asked. */
  async function run(name: string, secrets: readonly string[], imagePullPolicy = "IfNotPresent", image = `${registry.host}/shop:1`) {
    const asked = registry.requests.length;
    const container = { name: "a", image, imagePullPolicy, command: RUNS };
    await node.create(name, { containers: [container], imagePullSecrets: secrets.map((secret) => ({ name: secret })) });
    const reasonOf = ({ status }: Pod): string | undefined => status.containerStatuses?.[0]?.state.waiting?.reason;
    const isDecided = (pod: Pod): boolean => isReady(pod) || /^Err/.test(reasonOf(pod) ?? "");
    const pod = await node.untilPod(name, "runs or is refused", (one) => one.status.containerStatuses !== undefined && isDecided(one));
    const is = isReady(pod) ? "runs" : reasonOf(pod);
    await node.pods().delete(name, {});
    await node.untilForgotten(name);
    return { is, isAsked: registry.requests.length > asked };
  }

  test("are there for pods with a login alone, also after the kubelet has started again", async () => {
    expect(await run("none-yet", [])).toEqual({ is: "ErrImagePull", isAsked: true });
    expect(await run("pulls", ["wrong", "first"])).toEqual({ is: "runs", isAsked: true });
    expect(await run("same", ["first"])).toEqual({ is: "runs", isAsked: false });
    await node.kubelet.stop();
    await node.start();
    expect(await run("again", ["first"])).toEqual({ is: "runs", isAsked: false });
    expect(await run("without", [])).toEqual({ is: "ErrImagePull", isAsked: true });
    expect(await run("never", [], "Never")).toEqual({ is: "ErrImageNeverPull", isAsked: false });
    expect(await run("wrong", ["wrong"])).toEqual({ is: "ErrImagePull", isAsked: true });
    expect(await run("other", ["second"])).toEqual({ is: "runs", isAsked: true });
    expect(await run("other-again", ["second"], "Never")).toEqual({ is: "runs", isAsked: false });
    // The same image, imported under a name of its own.
    expect(await run("imported", [], "Never", "test:1")).toEqual({ is: "runs", isAsked: false });
  });

  test("are there for all pods once the machine has a login", async () => {
    await node.kubelet.stop();
    mkdirSync(join(home, ".docker"));
    const auths = { [registry.host]: { auth: Buffer.from("shop:first").toString("base64") } };
    writeFileSync(join(home, ".docker/config.json"), JSON.stringify({ auths }));
    await node.start();
    expect(await run("by-machine", [])).toEqual({ is: "runs", isAsked: true });
    expect(await run("then-all", [], "Never")).toEqual({ is: "runs", isAsked: false });
  });
});
