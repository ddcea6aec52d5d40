import type { MemberFrame, QuorumFrame } from "../../server/feed/index.ts";
import { formatAge, formatNumber, megabytes } from "../parts/text.ts";

/** Entries that are drawn of each log: the newest ones. */
const SHOWN = 24;

/** The end of each member's log beside the others': what it has, what is committed, what it has applied. */
export function Logs({ frame }: { readonly frame: QuorumFrame }) {
  const last = Math.max(0, ...frame.members.map((m) => m.now?.lastIndex ?? 0));
  return (
    <section class="logs" aria-label="Raft log">
      <header>
        <h2>Raft log</h2>
        <p class="faint entries" aria-hidden="true">
          <i class="written" /> written <i class="committed" /> committed <i class="applied" /> applied
        </p>
      </header>
      {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it scrolls, by keyboard too. */}
      <div class="scroll" tabIndex={0}>
        <table>
          <thead>
            <tr>
              <th>Member</th>
              <th>Term</th>
              <th>Newest entries, up to {formatNumber(last)}</th>
              <th class="number">Behind</th>
              <th class="number">Memory</th>
              <th class="number">Up</th>
            </tr>
          </thead>
          <tbody>
            {frame.members.map((m) => (
              <Row key={m.name} member={m} last={last} />
            ))}
          </tbody>
        </table>
      </div>
    </section>
  );
}

function Row({ member: { name, state, isElsewhere, now }, last }: { readonly member: MemberFrame; readonly last: number }) {
  if (now === undefined)
    return (
      <tr>
        <th scope="row">{name}</th>
        <td colSpan={5} class="faint">
          {isElsewhere ? "on another machine: unknown from here" : state}
        </td>
      </tr>
    );
  const cells = Array.from({ length: SHOWN }, (_, i) => last - SHOWN + 1 + i);
  const kindOf = (i: number): string =>
    i > now.lastIndex ? "" : i > now.commitIndex ? "written" : i > now.appliedIndex ? "committed" : "applied";
  return (
    <tr>
      <th scope="row">{name}</th>
      <td>{now.term}</td>
      <td>
        <span class="entries" aria-hidden="true">
          {cells.map((i) => (
            <i key={i} class={kindOf(i)} />
          ))}
        </span>
        <span class="unseen">applied up to {now.appliedIndex}</span>
      </td>
      <td class="number">{formatNumber(last - now.appliedIndex)}</td>
      <td class="number">{megabytes(now.rssBytes)}</td>
      <td class="number">{formatAge(now.upMs)}</td>
    </tr>
  );
}
