import { expect, test } from "vitest";
import { openSecureApi } from "../../../kit/secure-api.ts";

/** Of the leases that the store has after one event was written. */
async function lifetimes(eventTtlMs: number | undefined): Promise<readonly number[]> {
  const { as, etcd, stop } = await openSecureApi({ eventTtlMs });
  try {
    const involvedObject = { kind: "Pod", namespace: "default", name: "p" };
    const event = { apiVersion: "v1", kind: "Event", metadata: { name: "e", namespace: "default" }, involvedObject, reason: "Seen" };
    await as("admin", ["system:masters"]).json({ method: "POST", path: "/api/v1/namespaces/default/events", body: event });
    const { leases } = await etcd.leaseLeases({});
    return (await Promise.all(leases.map((id) => etcd.leaseTimeToLive({}, { id, keys: true }))))
      .filter(({ keys }) => keys.some((key) => Buffer.from(key).toString().startsWith("/registry/events/")))
      .map(({ grantedTtl }) => grantedTtl);
  } finally {
    await stop();
  }
}

/** Events written within a minute share a lease, which is longer by that. */
test.each([
  [undefined, 3_660],
  [600_000, 660],
  [0, undefined],
])("with an eventTtl of %s ms events are kept for so long", async (eventTtlMs, seconds) => {
  expect(await lifetimes(eventTtlMs)).toEqual(seconds === undefined ? [] : [seconds]);
});
