export { mergeEvents, nameDecision, parseEventFields, type QuorumEvent, resolveNames, toEventFields } from "./events.ts";
export { EVENTS_MAX, EventHistory } from "./history.ts";
export { type LogEnd, type MemberReport, type RaftReport, type ReportedMember, tabulateLogEnds } from "./log-ends.ts";
export { describeEvent } from "./sentences.ts";
export { type Election, listElections, type StoryLine, tellStory } from "./story.ts";
export { describeStep, describeWait, type TraceStep, type WriteTrace, type WriteWait } from "./trace.ts";
