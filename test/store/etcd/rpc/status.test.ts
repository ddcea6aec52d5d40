import { expect, test } from "vitest";
import { EtcdError, GRPC, RemoteError } from "../../../../src/store/etcd/api/index.ts";
import { statusOf } from "../../../../src/store/etcd/rpc/index.ts";

test.each([
  { name: "of the error table", error: new EtcdError("compacted"), code: GRPC.outOfRange },
  { name: "of another server", error: new RemoteError(GRPC.unimplemented, "unknown service"), code: GRPC.unimplemented },
  { name: "without a status", error: new Error("a fault"), code: GRPC.unknown },
])("an error $name has its status", ({ error, code }) => {
  expect(statusOf(error)).toEqual({ code, message: error.message });
});
