import { expect, test } from "vitest";
import { linksOf } from "../../../src/node/process/traffic/link-marks.ts";

test("links to pods are those of routes to one address", () => {
  const routes = [
    "10.244.1.8 dev veth5965f68c scope host ",
    "10.244.1.9 dev veth1 scope host",
    "10.244.1.128/25 via 10.79.0.1 dev eth0",
    "",
  ];
  expect(linksOf(routes.join("\n"))).toEqual(["veth5965f68c", "veth1"]);
});
