import { expect, test } from "vitest";
import { openInMemory } from "../../../src/master/memory/index.ts";
import { type EtcdApi, EtcdError } from "../../../src/store/etcd/api/index.ts";
import { openSecureApi } from "../../kit/secure-api.ts";

const NAMESPACE = "/api/v1/namespaces/default";

test("an API that starts before the store has a leader waits for one", async () => {
  const store = await openInMemory();
  let refusals = 1;
  const range: EtcdApi["range"] = (context, request) =>
    refusals-- > 0 ? Promise.reject(new EtcdError("timeoutLeaderFail")) : store.api.range(context, request);
  const etcd = new Proxy(store.api, {
    get: (own, name) => (name === "range" ? range : (own as never as Record<PropertyKey, () => void>)[name]?.bind(own)),
  });
  const api = await openSecureApi({ etcd });
  try {
    const { metadata } = await api.as("admin", ["system:masters"]).json<{ readonly metadata: object }>({ method: "GET", path: NAMESPACE });
    expect(metadata).toMatchObject({ name: "default" });
    expect(refusals).toBeLessThan(0);
  } finally {
    await api.stop();
    await store.stop();
  }
});
