// Sets the name of a Greeting for examples/controller.mjs. With --wait it fails unless the ConfigMap follows.
import { setTimeout as sleep } from "node:timers/promises";
import { connectCluster, RESOURCES } from "trimast/client";

const [name, flag] = process.argv.slice(2);
using client = await connectCluster();
await client.apply({ apiVersion: "example.com/v1", kind: "Greeting", metadata: { name: "guest" }, spec: { name } });
if (flag === "--wait") {
  await sleep(1_000);
  const { data } = await client.resource(RESOURCES.configMaps, "default").get("guest");
  if (data.text !== `Hello, ${name}!\n`) process.exitCode = 1;
}
