import { type MasterOptions, type ServeRemote, serveRemote, startMaster } from "trimast";
import { type Ballot, createRaft, decideElection, type Electorate, type RaftConfig, type RaftStart } from "trimast/raft";

export const wouldWin = (config: RaftConfig, start: RaftStart, ballot: Ballot): boolean =>
  decideElection(createRaft(config, start).electorate(), new Map([[config.id, ballot]])) === "won";

export async function electorateOf(options: MasterOptions): Promise<Electorate> {
  const master = await startMaster({ ...options, inspect: (member) => member.compareData(), opened: ({ member }) => member.walBytes() });
  return master.member.raft.electorate();
}

export async function drain(options: ServeRemote): Promise<void> {
  const api = await serveRemote(options);
  api.sendAway({ endsWatches: api.isAnswering() });
  await api.stop();
}
