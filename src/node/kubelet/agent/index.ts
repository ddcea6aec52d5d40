export { type AgentOptions, NodeAgent } from "./agent.ts";
export { type Machine, machineAddress, readMachine, secondMachineAddress } from "./machine.ts";
export { capacityOf } from "./node-object.ts";
