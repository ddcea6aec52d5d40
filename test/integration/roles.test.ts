// What a cluster's file says of roles, and what a flag, the environment and the directory say beside it.
import { afterAll, beforeAll, expect, test } from "vitest";
import { deriveRoles, ROLES } from "../../src/cluster/settings/index.ts";
import { Workshop } from "../kit/command-line.ts";
import { freePorts } from "../kit/ports.ts";

let at: Workshop;
beforeAll(() => {
  at = new Workshop();
});
afterAll(() => at.close());

async function write(more: string): Promise<void> {
  const [client, peer, api, front] = await freePorts(4);
  at.write(
    "c.yaml",
    `apiVersion: trimast.dev/v1alpha1
kind: Cluster
spec:
  front: 127.0.0.1:${front}
  masters: [{ name: m1, client: "127.0.0.1:${client}", peer: "127.0.0.1:${peer}", apiserver: "127.0.0.1:${api}" }]
${more}`,
  );
}
const up = async (...more: readonly string[]) => {
  await at.done("up", "--detach", "--config", "c.yaml", "--data-dir", "d", ...more);
  const { spec } = at.clusterFile("d");
  await at.done("down", "--data-dir", "d");
  return { roles: deriveRoles(spec).join(), nodes: spec.nodes ?? 0, schedulerConfig: spec.schedulerConfig, rest: "roles" in spec };
};

test("the file's roles, nodes and scheduler start; a flag wins; what leaves the file returns to its default", async () => {
  at.write("conf/s.yaml", "apiVersion: kubescheduler.config.k8s.io/v1\nkind: KubeSchedulerConfiguration\n");
  await write("  roles: [store, apiserver, scheduler]\n  nodes: 2\n  schedulerConfig: conf/s.yaml\n");
  const said = { roles: "store,apiserver,scheduler", nodes: 2, schedulerConfig: at.path("conf/s.yaml"), rest: false };
  expect(await at.done("config", "print", "--config", "c.yaml")).toMatch(/roles +store,apiserver,scheduler\n/);
  expect(await up()).toEqual(said);
  expect(await at.done("config", "print", "--data-dir", "d")).toMatch(/roles +store,apiserver,scheduler\n/);
  expect(await up("--roles", "store,apiserver", "--nodes", "1")).toEqual({ ...said, roles: "store,apiserver", nodes: 1 });
  expect(await up()).toEqual(said);
  at.write("c.yaml", at.read("c.yaml").replace(/ {2}(roles|nodes|schedulerConfig):.*\n/g, ""));
  expect(await up()).toEqual({ roles: ROLES.join(), nodes: 3, rest: false });
  at.write("c.yaml", `${at.read("c.yaml")}  roles: store\n`);
  expect(await up()).toMatchObject({ roles: "store" });
});

test("a mistake in the scheduler's configuration of the file is named before anything starts", async () => {
  at.write("s.yaml", "kind: Pod\n");
  await write("  schedulerConfig: s.yaml\n");
  for (const verb of [["up"], ["master", "--name", "m1"]]) {
    const { code, stderr } = await at.run([...verb, "--config", "c.yaml", "--data-dir", "e"]);
    expect([code, stderr]).toEqual([2, expect.stringContaining("s.yaml")]);
  }
});
