// Does what `kubectl create namespace` and `kubectl label` would, so that the example needs no kubectl.
import { connectCluster, RESOURCES } from "trimast/client";

const [team] = process.argv.slice(2);
const client = await connectCluster();
await client.resource(RESOURCES.namespaces).create({ metadata: { name: team, labels: { team } } });
client.close();
