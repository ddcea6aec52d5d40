export { type Calls, type ClientMethod, type Duplex, errorOf, type StreamEnds } from "./calls.js";
export { CancellationMonitor } from "./request-ends.js";
export { EtcdStub } from "./stub.js";
