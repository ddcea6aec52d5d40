import { expect, onTestFinished, test } from "vitest";
import { BOOKMARK_MS } from "../../../../src/control-plane/apiserver/verbs/limits.ts";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import { eachAlone, eventsTogether, oneByOne } from "../../../../src/kube/client/watch.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";

const AHEAD = 50;

test("a watch that begins ahead of the server gets no bookmark before the server is there", async () => {
  const clock = new MovableClock();
  const at = await openSecureApi({ clock });
  try {
    const client = at.as("root", ["system:masters"]);
    const maps = client.resource(RESOURCES.configMaps, "default");
    const start = Number((await maps.listAll()).resourceVersion) + AHEAD;
    const query = { watch: true, allowWatchBookmarks: true, resourceVersion: String(start) };
    const events = oneByOne(eventsTogether(eachAlone(await client.stream({ method: "GET", path: "/api/v1/secrets", query }))));
    const first = events.next();
    clock.advance(BOOKMARK_MS);
    for (let i = 0; i < AHEAD; i++) await maps.create({ metadata: { name: `m${i}` } });
    await maps.listAll();
    clock.advance(BOOKMARK_MS);
    const { value } = await first;
    expect(value?.type).toBe("BOOKMARK");
    expect(Number(value?.object.metadata.resourceVersion)).toBeGreaterThanOrEqual(start);
    await events.return();
  } finally {
    await at.stop();
  }
});

test("a bookmark ends the initial events of a watch without a version, if its caller requested bookmarks", async () => {
  const at = await openSecureApi();
  onTestFinished(() => at.stop());
  const maps = at.as("root", ["system:masters"]).resource(RESOURCES.configMaps, "default");
  await maps.create({ metadata: { name: "kept" } });
  for (const resourceVersion of ["", "0"]) {
    for (const options of [{ bookmarks: true }, { bookmarks: false }, {}]) {
      const listed = Number((await maps.listAll()).resourceVersion);
      const events = await maps.watch({ resourceVersion, ...options });
      await maps.patch("kept", "merge", { data: { listed: String(listed) } });
      const seen: string[] = [];
      for await (const { type, object } of events) {
        if (type === "MODIFIED") break;
        if (type === "ADDED") seen.push(object.metadata.name);
        else expect(Number(object.metadata.resourceVersion)).toBeGreaterThanOrEqual(listed);
        seen.push(...Object.keys(object.metadata.annotations ?? {}));
      }
      expect(seen).toEqual(options.bookmarks ? ["kept", "k8s.io/initial-events-end"] : ["kept"]);
    }
  }
});
