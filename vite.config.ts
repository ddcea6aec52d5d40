import { resolve } from "node:path";
import { defineConfig } from "vite";

/** The dashboard's page: scripts/build.ts puts it into dist/page. */
export default defineConfig({
  root: resolve(import.meta.dirname, "src/dashboard/ui"),
  base: "./",
  logLevel: "warn",
  oxc: { jsx: { runtime: "automatic", importSource: "preact" } },
  // Its policy allows no scripts in the markup, and no data: URLs but for images.
  build: { target: "es2022", modulePreload: false, assetsInlineLimit: 0, emptyOutDir: true, reportCompressedSize: false },
});
