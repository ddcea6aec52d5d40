// What compiled with release 0.3.0, and cannot while the programs of 0.4.0/conflicts.ts do. The changelog says what to write instead.
import { type ApiObject, RESOURCES, type RestClient } from "trimast/client";
import { connect, type EtcdApi } from "trimast/kv";
import type { TestCluster } from "trimast/testing";

declare const client: RestClient;

const count = async (of = RESOURCES.pods): Promise<number> => (await client.resource(of).list()).items.length;
// 0.4.0 wins: a variable that begins as one resource has that resource's type.
await count(RESOURCES.namespaces);

declare const members: Pick<TestCluster, "client" | "as" | "etcd" | "https" | "record" | "clone" | "stop">;
// 0.4.0 wins: a TestCluster has more methods.
export const byHand: TestCluster = members;

declare const fake: EtcdApi & { close(): void };
// 0.4.0 wins: the result of connect has `kv`.
export const remote: ReturnType<typeof connect> = fake;
export const real: EtcdApi & { close(): void } = connect({ endpoints: ["http://127.0.0.1:2379"] });

const pods = client.resource(RESOURCES.pods, "default");
// 0.4.0 wins: a field that the kind does not have is a mistake.
await pods.create({ metadata: { name: "a" }, spec: { fieldOfALaterKubernetes: true } });

let last = await pods.get("a");
declare const other: ApiObject;
// 0.4.0 wins: a result has its kind's type.
last = other;
export const name: string = last.metadata.name;

type Own = ApiObject & { readonly spec: { containers: { name: string }[] } };
// 0.4.0 wins: a result has its kind's type, whose lists are read-only.
export const own = (await pods.get("a")) as Own;

// 0.4.0 wins: the compiler cannot tell that any `S` is a pod's spec.
export const make = <S>(spec: S) => pods.create({ metadata: { name: "a" }, spec });

// 0.4.0 wins: a resource carries the type of its objects.
export const things: typeof RESOURCES.pods = { group: "example.com", version: "v1", resource: "things", kind: "Thing", namespaced: true };
