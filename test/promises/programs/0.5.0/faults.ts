// Code that names the kinds of fault which it uses, as this release demanded for those that came after 0.4.0.
import { type FaultOptions, startCluster, type TestCluster, type VirtualCluster, withCluster } from "trimast/testing";

const failedRead: FaultOptions<"read-error"> = { kind: "read-error", user: "operator", target: "pods" };
export const kindOfRead: "read-error" = failedRead.kind;

const cluster: TestCluster<"read-error" | "goaway"> = await startCluster<"read-error" | "goaway">();
await cluster.env({ user: "operator", outages: true });
await cluster.fault(failedRead);
await cluster.fault({ kind: "goaway", user: "operator" });
await cluster.fault({ kind: "watch-end", user: "operator" });
export const isSet: boolean = cluster.clients().clients.some(({ faults }) => faults.some(({ kind }) => String(kind) === "read-error"));
export const plain: TestCluster = await cluster.clone();

export const virtual: VirtualCluster<"page-error"> = await startCluster<"page-error">({ time: "virtual" });
await withCluster({}, (lent: TestCluster<"read-error">) => lent.fault(failedRead));
await withCluster<void, "read-error">({}, async (lent) => void (await lent.fault(failedRead)));
