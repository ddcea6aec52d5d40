// Keeps a ConfigMap with the text of each Greeting. It needs `npm install zod`. See README.md.
import { connectCluster, defineResource, definitionOf, RESOURCES, startController } from "trimast/client";
import { z } from "zod";

export const GREETINGS = defineResource({
  group: "example.com",
  version: "v1",
  kind: "Greeting",
  spec: z.object({ name: z.string().min(1), times: z.int().min(1).max(10).default(1) }),
  status: z.object({ configMap: z.string() }),
});

export const startGreeter = (client) =>
  startController({
    name: "greeter",
    client,
    resource: GREETINGS,
    owns: [RESOURCES.configMaps],
    async reconcile({ metadata, spec }, { own, setStatus, setCondition }) {
      const text = `Hello, ${spec.name}!\n`.repeat(spec.times);
      const map = await own(RESOURCES.configMaps, { metadata: { name: metadata.name }, data: { text } });
      setStatus({ configMap: map.metadata.name });
      setCondition({ type: "Ready", status: true, reason: "Written" });
    },
  });

if (import.meta.main) {
  const client = await connectCluster();
  if (process.argv.includes("--install")) await client.apply(definitionOf(GREETINGS));
  else process.once("SIGTERM", startGreeter(client).stop);
}
