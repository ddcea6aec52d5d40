export { type Calls, type ClientMethod, type Duplex, errorOf, type StreamEnds } from "./calls.ts";
export { CancellationMonitor } from "./cancellation-monitor.ts";
export { EtcdStub } from "./stub.ts";
