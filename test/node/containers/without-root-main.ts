import { mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { createNodeClock } from "../../../src/lib/host/node/index.ts";
import { holdNamespaces, releaseNamespaces } from "../../../src/node/containers/held/index.ts";
import { ContainerRuntime } from "../../../src/node/containers/index.ts";
import { writeAtomically } from "../../../src/node/kubelet/volumes/atomic-writer.ts";
import { openToAll } from "../../../src/node/kubelet/volumes/empty-dir.ts";
import { until } from "../../kit/until.ts";
import { CONTAINER, POD } from "./samples.ts";

/** One process of an ordinary user: `STEP DIRECTORY`. Its last line is what it found out, as JSON. */
const [, , step, directory = ""] = process.argv;
const clock = createNodeClock();

async function withRuntime<T>(work: (runtime: ContainerRuntime) => Promise<T>): Promise<T> {
  const runtime = await ContainerRuntime.open({ directory: join(directory, "state"), clock });
  await runtime.setPodCidr("10.98.0.0/24");
  return work(runtime).finally(() => runtime.close());
}
const script = (name: string, text: string): typeof CONTAINER => ({
  ...CONTAINER,
  name,
  logPath: `${name}.log`,
  command: ["sh", "-c", text],
});

const STEPS: Readonly<Record<string, () => Promise<unknown>>> = {
  hold: () => holdNamespaces(directory, clock),
  release: () => releaseNamespaces(directory),
  run: () =>
    withRuntime(async (runtime) => {
      await runtime.images.importFile(join(directory, "image.tar"));
      const pod = await runtime.runPodSandbox({ ...POD, logDirectory: join(directory, "logs") }, "");
      const server = script("server", "cd /tmp && echo hello > index.html && exec httpd -f -p 127.0.0.1:8080");
      const client = script("client", "until wget -qO- http://127.0.0.1:8080/index.html; do sleep 0.1; done");
      for (const config of [server, client]) await runtime.startContainer(await runtime.createContainer(pod, config));
    }),
  refuse: () =>
    withRuntime(async (runtime) => {
      const pod = (await runtime.listPodSandboxes())[0]?.id ?? "";
      const foreign = { ...script("foreign", "true"), security: { ...CONTAINER.security, runAsUser: 1_000_700_000 } };
      return runtime.createContainer(pod, foreign).catch((error: Error) => error.message);
    }),
  find: () =>
    withRuntime(async (runtime) => {
      const find = async (name: string) => (await runtime.listContainers()).find((container) => container.name === name)?.id ?? "";
      const client = await until("the client ends", async () => {
        const status = await runtime.containerStatus(await find("client"));
        return status.state === "exited" && status;
      });
      const { stdout } = await runtime.execSync(await find("server"), ["id", "-u"], 0);
      const log = readFileSync(client.logPath, "utf8").trimEnd().split(" ").at(-1);
      return { log, exitCode: client.exitCode, user: Buffer.from(stdout).toString().trim() };
    }),
  fill: async () => {
    const volume = join(directory, "state/volume");
    mkdirSync(volume);
    await openToAll(volume, 2_000);
    await writeAtomically(volume, [{ path: "token", bytes: Buffer.from("t"), mode: 0o600, owner: 1_000 }], 2_000);
    return readFileSync(join(volume, "token"), "utf8");
  },
  remove: () =>
    withRuntime(async (runtime) => {
      for (const { id } of await runtime.listPodSandboxes()) await runtime.removePodSandbox(id);
      for (const { id } of await runtime.listImages()) await runtime.removeImage(id);
    }),
};
const result = await STEPS[step ?? ""]?.();
process.stdout.write(`${JSON.stringify(result ?? null)}\n`, () => process.exit(0));
