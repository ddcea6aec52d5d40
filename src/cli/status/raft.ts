import { pause } from "../../cluster/members/index.ts";
import { openRaftReports } from "../../operations/observe/index.ts";
import { type RaftReport, type StoryLine, tabulateLogEnds, tellStory } from "../../store/raft/story/index.ts";
import { EXIT, type ExitCode } from "../errors.ts";
import { RAFT_POLL_MS, STORY_LINES_MAX, STORY_REPEAT_MS, STORY_SETTLE_MS } from "../limits.ts";
import type { Out } from "../out.ts";
import { dataDirOf } from "../resolve.ts";
import { listenForInterrupt } from "../signals.ts";
import { paint, type Style, table, warn } from "../style.ts";

export interface RaftFlags {
  readonly dataDir?: string;
  readonly follow?: boolean;
  readonly output?: "text" | "json";
}

/** Implements `trimast raft`. It succeeds without a quorum too, because that is when people need it. */
export async function raft(flags: RaftFlags, out: Out): Promise<ExitCode> {
  const readReport = openRaftReports(dataDirOf(flags.dataDir, process.env));
  const interrupted = flags.follow ? listenForInterrupt() : undefined;
  const first = await readReport();
  const isJson = flags.output === "json";
  if (!isJson) out.print(formatRaftReport(out.style, first));
  if (interrupted === undefined) {
    if (isJson) out.print(JSON.stringify(first, undefined, 2));
    return EXIT.done;
  }
  // JSON has a line for each event, and another whenever its count has risen.
  const listLines = ({ events, members }: RaftReport): ReadonlyMap<string, string> =>
    new Map(
      isJson
        ? events.map((event) => JSON.stringify(event)).map((line) => [line, line])
        : tellStory(events, members).map((line) => [line.id, formatLine(out.style, line)]),
    );
  const selectNews = createNewsFilter(isJson ? new Map() : listLines(first), performance.now());
  for (let report = first; !interrupted.aborted; report = await pause(RAFT_POLL_MS).then(readReport))
    for (const line of selectNews(listLines(report), performance.now())) out.print(line);
  return EXIT.interrupted;
}

/** Returns a function that selects the lines to print: a new one at once, and one whose count or details have changed after a while. */
export function createNewsFilter(
  shown: ReadonlyMap<string, string>,
  startMs: number,
): (lines: ReadonlyMap<string, string>, nowMs: number) => readonly string[] {
  let known = new Map([...shown].map(([id, line]) => [id, { line, changedMs: startMs, printed: line, printedMs: startMs }]));
  return (lines, nowMs) => {
    const news: string[] = [];
    const previous = known;
    known = new Map();
    for (const [id, line] of lines) {
      const old = previous.get(id);
      const changedMs = old?.line === line ? old.changedMs : nowMs;
      const isDue = nowMs - changedMs >= STORY_SETTLE_MS || nowMs - (old?.printedMs ?? nowMs) >= STORY_REPEAT_MS;
      const isNews = old === undefined || (old.printed !== line && isDue);
      if (isNews) news.push(line);
      known.set(id, isNews ? { line, changedMs, printed: line, printedMs: nowMs } : { ...old, line, changedMs });
    }
    return news;
  };
}

function formatLine(style: Style, { atMs, kind, text }: StoryLine): string {
  const time = `${new Date(atMs).toTimeString().slice(0, 8)}.${String(atMs % 1_000).padStart(3, "0")}`;
  return `${time}  ${kind === "won" ? paint(style, "bold", text) : text}`;
}

export function formatRaftReport(style: Style, { members, events }: RaftReport): string {
  const story = tellStory(events, members);
  const omitted = story.length - STORY_LINES_MAX;
  const gaps = members.flatMap((member) => {
    if (member.role !== "unknown") return [];
    const state = member.why === "unknown" ? "did not report" : `is ${member.why}`;
    const hasEvents = events.some((event) => event.member === member.name);
    return warn(
      style,
      `${member.name} ${state}: its entries are unknown, and so are ${hasEvents ? "decisions that it has not logged" : "its decisions"}`,
    );
  });
  return [
    table(tabulateLogEnds(members)),
    "",
    ...(omitted > 0 ? [`${omitted} earlier ${omitted === 1 ? "line is" : "lines are"} left out; -o json has all`] : []),
    ...story.slice(-STORY_LINES_MAX).map((line) => formatLine(style, line)),
    ...gaps,
  ].join("\n");
}
