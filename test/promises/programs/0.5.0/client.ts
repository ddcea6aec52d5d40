// Code that sends what the server accepts beyond a kind's own type.
import { RESOURCES, type RestClient, type Sendable } from "trimast/client";

declare const client: RestClient;

const pods = client.resource(RESOURCES.pods, "default");
const pod = await pods.get("a");
export const sendable: Sendable<typeof pod> = pod;

await pods.update({ metadata: { name: "a", labels: null }, spec: { containers: [{ name: "a", resources: { limits: { cpu: 1 } } }] } });
await pods.updateStatus({ ...pod, status: { ...pod.status, message: null } });
await pods.update<typeof pod>(pod);
