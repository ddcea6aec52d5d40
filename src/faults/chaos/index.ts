export { type Attack, type FaultOutcome, killAttack, type Masters, MINORITY_ATTACKS, shuffle } from "./attacks.js";
export { type AuditResult, WriteAudit } from "./audit.js";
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
} from "./catalog.js";
export { type AcknowledgedChange, type Change, ChangeIndex } from "./change-index.js";
export { type ChangesPage, type RevisionRange, readChanges, visitHistory } from "./changes.js";
export { type Coverage, type FaultRecord, faultsDuring, type Gap, Nemesis, type NemesisOptions } from "./nemesis.js";
export { findProcesses, HOLDER, ServiceCheck } from "./service-attacks.js";
export type { ServiceProcess, Services, Stage } from "./stage.js";
export { chooseNamedVictims, formatVictims, VICTIM_ROLES, VICTIM_SEPARATOR } from "./victims.js";
