export { type Attack, killAttack, type Masters, MINORITY_ATTACKS, shuffle } from "./attacks.js";
export { type AuditResult, WriteAudit } from "./audit.js";
export { AIMED_FAULT_NAMES, createAttacks, effectOf, expandFaultName, FAULT_NAMES, SHORT_FAULT_NAMES, toFlagName } from "./catalog.js";
export { type ChangesPage, type RevisionRange, readChanges, visitHistory } from "./changes.js";
export { type AcknowledgedChange, type Change, CommittedLog } from "./committed-log.js";
export { listUntriedFaults } from "./coverage.js";
export { type FaultRecord, faultsDuring, type Gap, Nemesis, type NemesisOptions } from "./nemesis.js";
export type { Stage } from "./stage.js";
export { VICTIM_ROLES, VICTIM_SEPARATOR } from "./victims.js";
