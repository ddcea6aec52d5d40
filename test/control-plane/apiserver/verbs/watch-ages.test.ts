import { expect, test } from "vitest";
import { RESOURCES } from "../../../../src/kube/api/index.ts";
import { utf8Text } from "../../../../src/lib/base/index.ts";
import { MovableClock } from "../../../kit/movable-clock.ts";
import { openSecureApi } from "../../../kit/secure-api.ts";

test("ages in a watched table are those of each event", async () => {
  const clock = new MovableClock();
  const at = await openSecureApi({ clock });
  const client = at.as("root", ["system:masters"]);
  const maps = client.resource(RESOURCES.configMaps, "default");
  await maps.create({ metadata: { name: "old" } });
  const end = new AbortController();
  const accept = "application/json;as=Table;v=v1;g=meta.k8s.io";
  const path = "/api/v1/namespaces/default/configmaps";
  const events = await client.stream({ method: "GET", path, query: { watch: true }, accept, signal: end.signal });
  const ages: string[] = [];
  let text = "";
  const [beginsWith, afterwards] = [1, 3];
  for await (const bytes of events) {
    text += utf8Text(bytes);
    const lines = text.split("\n");
    text = lines.pop() ?? "";
    for (const line of lines) for (const { cells } of JSON.parse(line).object.rows) ages.push(`${cells[0]} ${cells[2]}`);
    if (ages.length === beginsWith) {
      clock.advance(300_000);
      await maps.create({ metadata: { name: "new" } });
      await maps.patch("old", "merge", { metadata: { labels: { a: "b" } } });
    }
    if (ages.length >= afterwards) break;
  }
  end.abort();
  await at.stop();
  expect(ages.map((age) => age.replace(/ [0-2]s$/, " now").replace(/5m\d*s?$/, "5m"))).toEqual(["old now", "new now", "old 5m"]);
});
