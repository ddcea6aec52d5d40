export { type Attack, type FaultOutcome, killAttack, type Masters, MINORITY_ATTACKS, shuffle } from "./attacks.ts";
export { type AuditResult, WriteAudit } from "./audit.ts";
export {
  AIMED_FAULT_NAMES,
  createAttacks,
  effectOf,
  expandFaultName,
  FAULT_NAMES,
  LONG_FAULT_NAMES,
  NAMEABLE_FAULT_NAMES,
  SHORT_FAULT_NAMES,
  toFaultPeriod,
  toFlagName,
} from "./catalog.ts";
export { type AcknowledgedChange, type Change, ChangeIndex } from "./change-index.ts";
export { type ChangesPage, type RevisionRange, readChanges, visitHistory } from "./changes.ts";
export { type Coverage, type FaultRecord, faultsDuring, type Gap, Nemesis, type NemesisOptions } from "./nemesis.ts";
export { findProcesses, HOLDER, ServiceCheck } from "./service-attacks.ts";
export type { Nodes, ServiceProcess, Services, Stage } from "./stage.ts";
export { chooseNamedVictims, formatVictims, VICTIM_ROLES, VICTIM_SEPARATOR } from "./victims.ts";
