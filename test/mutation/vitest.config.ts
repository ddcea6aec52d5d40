import { defineConfig } from "vitest/config";

export default defineConfig({
  test: {
    include: JSON.parse(process.env["TRIMAST_MUTATION_TESTS"] ?? "[]"),
    isolate: false,
    env: { TRIMAST_VERIFY: "1" },
    testTimeout: 300_000,
  },
});
