import { expect, onTestFinished, test, vi } from "vitest";
import { parseOpenOptions } from "../../../src/library/entries/kv-options.js";

const tls = { certFile: import.meta.filename, keyFile: import.meta.filename, trustedCaFile: import.meta.filename };

test.each([
  [{ listen: "0.0.0.0:7100" }, 1],
  [{ listen: "[::]:0" }, 1],
  [{ listen: "localhost:0" }, 0],
  [{ listen: "0.0.0.0:7100", tls }, 0],
])("a store without peers and with %o gives %i warnings", (options, count) => {
  const warn = vi.spyOn(process, "emitWarning").mockImplementation(() => {});
  onTestFinished(() => warn.mockRestore());
  parseOpenOptions({ dataDir: "unused", ...options });
  expect(warn.mock.calls).toEqual(Array(count).fill([expect.stringContaining("is not a loopback address"), "TrimastWarning"]));
});
