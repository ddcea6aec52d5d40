import { readdirSync, readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { findRoute } from "../../../src/master/access/index.ts";
import { serveRoutes } from "../../../src/master/routes/index.ts";

const sourcesIn = (folder: string) =>
  readdirSync(folder, { recursive: true, encoding: "utf8" })
    .filter((name) => /\.tsx?$/.test(name))
    .map((name) => ({ name: name.replaceAll("\\", "/"), text: readFileSync(`${folder}/${name}`, "utf8") }));

test("each path of Trimast's that masters or the page name has a row", () => {
  const sources = ["src/master", "src/compat", "src/cluster", "src/dashboard"].flatMap(sourcesIn);
  const paths = sources.flatMap(({ text }) => [...text.matchAll(/["`](\/trimast\/[a-z][\w/-]*)/g)].map(([, path = ""]) => path));
  expect(paths).toContain("/trimast/key");
  expect(paths.filter((path) => !findRoute("GET", path) && !findRoute("POST", path))).toEqual([]);
});

test("paths are added to the API in one place, which serves none without a row", async () => {
  expect(
    ["master", "compat", "testing", "operations", "library", "cli"]
      .flatMap((group) => sourcesIn(`src/${group}`))
      .filter(({ text }) => text.includes("api.serve("))
      .map(({ name }) => name),
  ).toEqual(["routes/index.ts"]);
  const handlers: ((...of: object[]) => unknown)[] = [];
  serveRoutes({ serve: (handler: never) => handlers.push(handler) } as never, "/trimast/", () => "served" as never);
  const send = (method: string, path: string) => handlers[0]?.({ method }, { path }, { groups: [] });
  expect(await Promise.all([send("GET", "/trimast/about"), send("PUT", "/trimast/about"), send("GET", "/trimast/new")])).toEqual([
    "served",
    undefined,
    undefined,
  ]);
});
