import { expect, test } from "vitest";
import { errorResponse } from "../../../src/control-plane/apiserver/chain/responses.ts";
import { translateStoreError, withUnknownOutcome } from "../../../src/control-plane/apiserver/store-error.ts";
import { assertDefined } from "../../../src/lib/base/index.ts";
import { EtcdError, GRPC, RemoteError } from "../../../src/store/etcd/api/index.ts";

test.each([
  { error: new EtcdError("noLeader"), notStored: [503, "1"], unknown: [500, undefined] },
  { error: new EtcdError("timeout"), notStored: [503, "1"], unknown: [500, undefined] },
  { error: new EtcdError("timeoutConnectionLost"), notStored: [503, "0"], unknown: [500, undefined] },
  { error: new EtcdError("corrupt"), notStored: [500, undefined], unknown: [500, undefined] },
  { error: new RemoteError(GRPC.unavailable, "Connection dropped"), notStored: [503, "1"], unknown: [500, undefined] },
  { error: new RemoteError(GRPC.deadlineExceeded, "Deadline exceeded"), notStored: [504, undefined], unknown: [504, undefined] },
])("the store's $error.message gets Retry-After only if nothing is stored", ({ error, notStored, unknown }) => {
  const status = assertDefined(translateStoreError(error), "an error of the store");
  const answers = [status, withUnknownOutcome(status)].map((each) => errorResponse(each, false));
  expect(answers.map(({ code, headers }) => [code, headers.get("retry-after")])).toEqual([notStored, unknown]);
});

test("a remote store's refusal of a large message keeps its sizes", () => {
  const error = new RemoteError(GRPC.resourceExhausted, "received message larger than max (2500255 vs. 2097152)");
  expect(translateStoreError(error)?.status).toMatchObject({ code: 500, message: expect.stringContaining("2500255 vs. 2097152") });
});
