import { expect, onTestFinished, test, vi } from "vitest";
import { openClientPort } from "../../../../src/store/etcd/rpc/index.ts";
import { until } from "../../../kit/until.ts";
import { HELLO } from "../../../lib/wire/frames.ts";
import { Raw } from "../../../lib/wire/raw.ts";

const SNIFFING_MAX = vi.hoisted(() => 4);
vi.mock("../../../../src/store/etcd/rpc/limits.ts", async (original) => ({ ...(await original<object>()), SNIFFING_MAX }));

test("connections that only wait for the check of their user are not closed as silent", async () => {
  const admissions: ((refusal: undefined) => void)[] = [];
  const take = vi.fn();
  const port = await openClientPort({
    endpoint: { kind: "tcp", host: "127.0.0.1", port: 0, secure: false },
    grpc: { take, close: () => {} },
    http: () => {},
    admit: () => new Promise((resolve) => admissions.push(resolve)),
  });
  onTestFinished(() => port.close());
  const count = 2 * SNIFFING_MAX;
  for (let opened = 1; opened <= count; opened++) {
    const raw = (await Raw.open(port.port)).say(HELLO);
    onTestFinished(() => raw.end());
    await until("the server has read the preface", () => port.traffic().receivedBytes === opened * HELLO.length);
  }
  for (const admit of admissions) admit(undefined);
  await until("the connections are served", () => take.mock.calls.length > 0);
  expect(take.mock.calls.filter(([socket]) => !socket.destroyed)).toHaveLength(count);
});
