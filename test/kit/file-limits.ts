import { TestRunner, vi } from "vitest";

// This runs before each test file. Tests in virtual time take the same steps on any machine, so they are limited by their steps or their
// virtual time. A limit in seconds would only fail them on a busy machine.
const IN_VIRTUAL_TIME = ["test/sim/", "test/testing/cluster/virtual-time.test.ts"];
if (IN_VIRTUAL_TIME.some((prefix) => TestRunner.getCurrentSuite().file.name.startsWith(prefix))) vi.setConfig({ testTimeout: 0 });
