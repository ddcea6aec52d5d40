// Why the line of 0.7.0/conflicts.ts cannot compile again: a parameter has one type, which either allows a string as the key or does not.
import type { TestCluster } from "trimast/testing";

const request: Parameters<TestCluster["etcd"]["put"]>[1] = { key: "a", value: "1" };

export const write = (put: TestCluster["etcd"]["put"]) => put({}, request);
