export { type Calls, type ClientMethod, type Duplex, errorOf, type StreamEnds } from "./calls.js";
export { CancellationMonitor } from "./cancellation-monitor.js";
export { EtcdStub } from "./stub.js";
