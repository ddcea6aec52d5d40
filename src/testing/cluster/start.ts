import type { FaultKind } from "../../faults/table/index.ts";
import { startInRealTime } from "./cluster.ts";
import { recordFailure } from "./recording.ts";
import type { ClusterOptions, FailoverCluster, FailoverOptions, TestCluster } from "./types.ts";
import { startVirtual, type VirtualCluster, type VirtualOptions } from "./virtual.ts";

/** Starts a cluster whose masters have their own store addresses, to test how a client fails over. */
export function startCluster(options: FailoverOptions & VirtualOptions): Promise<FailoverCluster & VirtualCluster>;
export function startCluster(options: FailoverOptions): Promise<FailoverCluster>;
/** Starts a cluster that has only the default objects. The type argument has no effect, and is kept for programs that pass one. */
export function startCluster<_Kind extends FaultKind = never>(options: VirtualOptions): Promise<VirtualCluster>;
export function startCluster<_Kind extends FaultKind = never>(options?: ClusterOptions): Promise<TestCluster>;
export function startCluster(options: ClusterOptions | VirtualOptions = {}): Promise<TestCluster> {
  return "time" in options && options.time !== undefined ? startVirtual(options) : startInRealTime(options);
}

export interface Recordings {
  /** Where recordings of failed tests go. Default: the environment's TRIMAST_RECORDINGS; without either there are none. */
  readonly recordings?: string;
}

/** Gives a test a cluster of its own, and stops it. If the test fails, its error names a recording of what happened. */
export function withCluster<T>(
  options: FailoverOptions & VirtualOptions & Recordings,
  test: (cluster: FailoverCluster & VirtualCluster) => Promise<T>,
): Promise<T>;
export function withCluster<T>(options: FailoverOptions & Recordings, test: (cluster: FailoverCluster) => Promise<T>): Promise<T>;
export function withCluster<T, _Kind extends FaultKind = never>(
  options: VirtualOptions & Recordings,
  test: (cluster: VirtualCluster) => Promise<T>,
): Promise<T>;
export function withCluster<T, _Kind extends FaultKind = never>(
  options: ClusterOptions & Recordings,
  test: (cluster: TestCluster) => Promise<T>,
): Promise<T>;
export async function withCluster<T>(
  { recordings = process.env["TRIMAST_RECORDINGS"], ...options }: (ClusterOptions | VirtualOptions) & Recordings,
  test: (cluster: FailoverCluster & VirtualCluster) => Promise<T>,
): Promise<T> {
  // The overloads see to it that only tests in virtual time use its methods.
  const cluster = (await startCluster(options)) as FailoverCluster & VirtualCluster;
  try {
    return await test(cluster);
  } catch (error) {
    if (recordings !== undefined && recordings !== "") await recordFailure((file) => cluster.record(file), recordings, error);
    throw error;
  } finally {
    await cluster.stop();
  }
}
