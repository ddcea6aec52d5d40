# Mutants that no test of `targets.ts` kills, each with the reason why it changes nothing. `npm run mutate` prints the lines to add or remove.

src/store/raft/election.ts:
  - why: "The remaining role here is follower, whose `election` is undefined too."
    mutants:
      - "askPreVotes: const election = role.kind === \"candidate\" ? role.votes : «role.kind === \"preCandidate\" → true» ? role.election : undefined;"
  - why: "Only the switch of a planted bug is affected. Its canary in test/sim/recovery-bugs.ts tests the switch."
    mutants:
      - "ownVote: const objection = «s.faults.ownVoteIgnoresFloor === true → false» ? undefined : floorObjection(s, { term: s.log.lastTerm, index: s.log.last });"
      - "ownVote: const objection = s.faults.ownVoteIgnoresFloor === «true → false» ? undefined : floorObjection(s, { term: s.log.lastTerm, index: s.log.last });"
      - "onVoteRequest: if («ballot === true → false» || (ballot !== false && s.faults.objectionKeepsVote !== true)) castVote(s, m.from);"
      - "onVoteRequest: if (ballot === true || (ballot !== false && «s.faults.objectionKeepsVote !== true → true»)) castVote(s, m.from);"
      - "onVoteRequest: if (ballot === true || (ballot !== false && s.faults.objectionKeepsVote !== «true → false»)) castVote(s, m.from);"
  - why: "The assertion holds in every history, so neither its condition nor its message shows."
    mutants:
      - "castVote: check(«s.vote === NO_MEMBER || s.vote === candidate → true», `a second vote in term ${s.term}`);"
      - "castVote: check(s.vote === NO_MEMBER || s.vote === candidate, «`a second vote in term ${s.term}` → ``»);"
      - "becomeLeader: check(«s.role.kind === \"candidate\" → true», `a ${s.role.kind} cannot become leader`);"
      - "becomeLeader: check(s.role.kind === \"candidate\", «`a ${s.role.kind} cannot become leader` → ``»);"
      - "becomeLeader: check(«s.vote === s.id → true», \"a leader without its own vote\");"
      - "becomeLeader: check(s.vote === s.id, «\"a leader without its own vote\" → \"\"»);"
  - why: "Only the switch of a planted bug is affected. Its canary in test/sim/raft tests the switch."
    mutants:
      - "judgeLog: if (s.log.isUpToDate(m) || «s.faults.grantAnyLog === true → false») return floorObjection(s, candidate) ?? true;"
      - "judgeLog: if (s.log.isUpToDate(m) || s.faults.grantAnyLog === «true → false») return floorObjection(s, candidate) ?? true;"
  - why: "`receive` drops vote requests from the member's own id."
    mutants:
      - "onVoteRequest: } else if (s.role.kind === \"candidate\" && «m.from < s.id → m.from <= s.id» && s.log.isUpToDate(m)) {"
  - why: "A leader has itself as `leader`, so the next condition excludes it too."
    mutants:
      - "answerPreVote: if (granted && «s.role.kind !== \"leader\" → true» && s.leader === NO_MEMBER) s.campaignAt = Math.max(s.campaignAt, s.now + retryDelay(s, 0));"
      - "answerPreVote: if (granted && s.role.kind !== «\"leader\" → \"\"» && s.leader === NO_MEMBER) s.campaignAt = Math.max(s.campaignAt, s.now + retryDelay(s, 0));"
  - why: "`commitTo` never lowers the commit index."
    mutants:
      - "learnCommit: if (commit === undefined || «commit <= s.log.committed → false» || commit > s.log.last) return;"
      - "learnCommit: if (commit === undefined || «commit <= s.log.committed → commit < s.log.committed» || commit > s.log.last) return;"
  - why: "A granted vote carries no commit index, so `learnCommit` returns immediately."
    mutants:
      - "onVoteAnswer: if («!m.granted → true») learnCommit(s, m);"
  - why: "Every caller is a candidate or a pre-candidate. The line only narrows the type."
    mutants:
      - "countVotes: if («role.kind !== \"preCandidate\" && role.kind !== \"candidate\" → false») return true;"
      - "countVotes: if (role.kind !== \"preCandidate\" && role.kind !== \"candidate\") return «true → false»;"
  - why: "This orders messages to different peers, which the network may reorder anyway. Without the sort the order is still deterministic."
    mutants:
      - "othersOf: return «all.sort((a, b) => (a < b ? -1 : 1)) → all»;"
      - "othersOf: return all.sort(«(a, b) => (a < b ? -1 : 1) → () => undefined»);"
      - "othersOf: return all.sort((a, b) => («a < b → false» ? -1 : 1));"
      - "othersOf: return all.sort((a, b) => («a < b → a <= b» ? -1 : 1));"
      - "othersOf: return all.sort((a, b) => (a < b ? «-1 → +1» : 1));"
  - why: "Only a follower has another member as its leader, which the next condition requires."
    mutants:
      - "onTimeoutNow: if («s.role.kind !== \"follower\" → false» || s.leader !== from || !mayCampaign(s)) return;"
  - why: "Only the switch of a planted bug is affected. Its canary in test/sim/recovery-bugs.ts tests the switch."
    mutants:
      - "outcomeOf: const outcome = «s.faults.lossesUnlimited === true → false» ? withoutLimit : decideElection(electorateOf(s), votes);"
      - "outcomeOf: const outcome = s.faults.lossesUnlimited === «true → false» ? withoutLimit : decideElection(electorateOf(s), votes);"
  - why: "`range` returns the entry that was just found. The condition only narrows the type."
    mutants:
      - "electorateOf: const change = isOnlyChange && «entry !== undefined → true» ? config.decodeChange?.(entry) : undefined;"
  - why: "A string includes no member's id, so no learner is added either way."
    mutants:
      - "participants: const { voters, next = «\"unknown\" → \"\"» } = electorateOf(s);"
      - "participants: return «next === \"unknown\" → false» ? voters : [...voters, ...s.membership.learners.filter((id) => next.includes(id))];"
      - "participants: return next === «\"unknown\" → \"\"» ? voters : [...voters, ...s.membership.learners.filter((id) => next.includes(id))];"

src/store/raft/floor.ts:
  - why: "The terms differ in this branch."
    mutants:
      - "reaches: log.term === floor.term ? log.index >= floor.index : «log.term > floor.term → log.term >= floor.term»;"
  - why: "Only the switch of a planted bug is affected. Its canary in test/sim/recovery-bugs.ts tests the switch."
    mutants:
      - "hasWholeTerm: if («faults.anyCandidateHasWholeTerm === true → false») return true;"
      - "hasWholeTerm: if (faults.anyCandidateHasWholeTerm === «true → false») return true;"
      - "hasWholeTerm: if (faults.anyCandidateHasWholeTerm === true) return «true → false»;"
      - "checkAcknowledged: if (acknowledged <= state.log.last || state.installing !== null || «state.faults.revealedLossIgnored === true → false») return;"
      - "checkAcknowledged: if (acknowledged <= state.log.last || state.installing !== null || state.faults.revealedLossIgnored === «true → false») return;"
  - why: "`requestFloorIndex` and `receive` treat an absent context and an absent time as they treat 0."
    mutants:
      - "onFloorIndexResponse: state.floorRequest = «{ context: 0, notBefore: 0 } → {}»;"

src/store/raft/lost-state.ts:
  - why: "Any other role has no transferee. The condition only narrows the type."
    mutants:
      - "onStateLost: if («state.role.kind !== \"leader\" → false» || transferee === undefined) return becomeFollower(state, { term: state.term, leader: NO_MEMBER });"

src/store/raft/core.ts:
  - why: "The sync of a removed leader changes no voter's match, so `advanceCommit` finds nothing new."
    mutants:
      - "onPersisted: if («isVoter(s, s.id) → true») advanceCommit(s, s.role);"

src/store/raft/replication.ts:
  - why: "A repeated acknowledgement then stores the same match again. During a snapshot that match is compacted, so the state stays too."
    mutants:
      - "onAppendAccepted: const advanced = «match > progress.match → match >= progress.match»;"
  - why: "This is a shortcut: a match up to the commit index cannot raise the majority's match beyond it."
    mutants:
      - "onAppendAccepted: if («match > s.log.committed → true») advanceCommit(s, leading);"
      - "onAppendAccepted: if («match > s.log.committed → match >= s.log.committed») advanceCommit(s, leading);"
  - why: "A leader has a peer for every other voter."
    mutants:
      - "matchOf: return id === s.id ? s.log.persisted : («leading.peers.get(id)?.progress → leading.peers.get(id).progress».match ?? 0);"
  - why: "This is a shortcut: up to the commit index no bytes are counted, `commitTo` does nothing, and no read is parked."
    mutants:
      - "advanceCommit: if («reached <= log.committed → false») return;"
      - "advanceCommit: if («reached <= log.committed → reached < log.committed») return;"
  - why: "Only the switch of a planted bug is affected. Its canary in test/sim/raft tests the switch."
    mutants:
      - "advanceCommit: if (log.termAt(reached) !== s.term && «s.faults.commitOldTerm !== true → true») return;"
      - "advanceCommit: if (log.termAt(reached) !== s.term && s.faults.commitOldTerm !== «true → false») return;"
  - why: "The assertion holds in every history, so neither its condition nor its message shows."
    mutants:
      - "advanceCommit: check(«leading.uncommittedBytes >= 0 → true», \"committed more bytes than were proposed\");"
      - "advanceCommit: check(leading.uncommittedBytes >= 0, «\"committed more bytes than were proposed\" → \"\"»);"
  - why: "An entry of the leader's own term is never before `opened`. Only the planted bug `commitOldTerm` gets here with an earlier one."
    mutants:
      - "advanceCommit: if («reached >= leading.opened → true») unparkReads(leading);"

src/store/raft/follower.ts:
  - why: "This is a shortcut: the general path appends the same entries."
    mutants:
      - "take: if («m.prevIndex === log.last → false») appendFrom(s, entries, 0);"
  - why: "`verified` is never beyond the end of the log."
    mutants:
      - "take: if (at <= log.committed || (at <= s.verified && «at <= log.last → true»)) return;"
  - why: "`at` is at most one beyond the end of the log, where truncating does nothing."
    mutants:
      - "take: if («at <= log.last → true») log.truncate(at);"
  - why: "Assigning an equal value changes nothing."
    mutants:
      - "take: if («last > s.verified → last >= s.verified») s.verified = last;"

src/store/etcd/decision/force.ts:
  - why: "The text equals no member's id."
    mutants:
      - "containsOwnRemoval: function containsOwnRemoval({ members, removedMemberIds = «[] → [\"Stryker was here\"]» }: UsedDirectoryScan, { id }: Identity): boolean {"
  - why: "A blank scan has led to a first start before. The condition only narrows the type."
    mutants:
      - "listOtherMembers: «scan.kind === \"used\" → true» ? (scan.members ?? []).filter((m) => m.id !== id) : [];"
      - "listOtherMembers: scan.kind === \"used\" ? (scan.members ?? []).filter((m) => m.id !== id) : «[] → [\"Stryker was here\"]»;"

src/store/etcd/decision/identity.ts:
  - why: "A string has no `restoreFlagsClusterId`."
    mutants:
      - "fromStoredIds: isRestored: «typeof identityFile === \"object\" → true» && identityFile.restoreFlagsClusterId !== undefined,"

src/store/etcd/decision/peers.ts:
  - why: "An undefined loss gives no ballot."
    mutants:
      - "canElectWith: if («localVoter.loss !== undefined → true») losses.set(localVoter.id, localVoter.loss);"

src/store/etcd/decision/peer-status.ts:
  - why: "An empty block returns undefined too."
    mutants:
      - "decodePeerStatus: } catch «{ return undefined; } → {}»"

src/store/etcd/decision/start.ts:
  - why: "Without a log the directory has been scanned, and a blank scan has led to a first start. The condition only narrows the type."
    mutants:
      - "checkMissingLog: if (directory.hasWal || «scan?.kind !== \"used\" → false») return undefined;"
      - "checkMissingLog: if (directory.hasWal || «scan?.kind → scan.kind» !== \"used\") return undefined;"

src/store/etcd/member/lessor.ts:
  - why: "A member that does not lead has no expiry times, so the loop finds nothing."
    mutants:
      - "Lessor: if («!this.#leading → false») return [];"
  - why: "The numbers of checkpoints only have to differ."
    mutants:
      - "Lessor: «this.#checkpoints++ → this.#checkpoints--»;"

src/store/mvcc/watch/hub.ts:
  - why: "The condition only saves work: the result is the same without it."
    mutants:
      - "Hub: this.#store.watched = «this.#watchers > 0 → true»;"
      - "Hub: this.#store.watched = «this.#watchers > 0 → this.#watchers >= 0»;"
      - "Hub: if («changes.length > 0 → true») {"
      - "Hub: if («changes.length > 0 → changes.length >= 0») {"
      - "Hub: if («changes.length === 1 → false») this.#notifyOne(first.key, events);"
      - "Hub: if («this.#wantProgress.size > 0 → true») this.#answerProgress();"
      - "Hub: if («this.#wantProgress.size > 0 → this.#wantProgress.size >= 0») this.#answerProgress();"
      - "Hub #2: if («this.#wantProgress.size > 0 → true») this.#answerProgress();"
      - "Hub #2: if («this.#wantProgress.size > 0 → this.#wantProgress.size >= 0») this.#answerProgress();"
      - "Neighbours: if («this.#max === 0 → true») this.#max = alikeMax(this.#events);"
  - why: "A lagging watcher is not among the interests, so deleting it there does nothing."
    mutants:
      - "Hub: if («!watcher.isLagging → true») this.#interests.delete(watcher);"
  - why: "The list is emptied before its content reaches any stream."
    mutants:
      - "Hub: const found: Interest<Watcher>[] = «[] → [\"Stryker was here\"]»;"
      - "Neighbours: #ids: bigint[] = «[] → [\"Stryker was here\"]»;"
  - why: "Only streams with a lagging watcher are queued."
    mutants:
      - "Hub: if («watcher !== undefined → true») left -= this.#turn(watcher, Math.min(left, CATCH_UP_TURN_RECORDS));"
  - why: "Ids are only collected together with a stream whose sink has this method."
    mutants:
      - "Neighbours: «this.#stream?.sink.deliverAlike?.(eventResponse(first, this.#events, this.#revision, false), ids) → this.#stream?.sink.deliverAlike(eventResponse(first, this.#events, this.#revision, false), ids)»;"
      - "Neighbours: «this.#stream?.sink → this.#stream.sink».deliverAlike?.(eventResponse(first, this.#events, this.#revision, false), ids);"
  - why: "The text has no key, so no watcher is interested in it."
    mutants:
      - "Hub: this.#store.changes = «[] → [\"Stryker was here\"]»;"

src/store/etcd/member/upkeep/upkeep.ts:
  - why: "The chore exists only if the hook does."
    mutants:
      - "measureWays: if (Number.isFinite(ms)) «member.parts.roundTrip?.(id, ms) → member.parts.roundTrip(id, ms)»;"

src/store/etcd/member/log-writer.ts:
  - why: "If the new entries follow the waiting ones, the filter keeps them all."
    mutants:
      - "LogWriter: if (first && last && «first.index <= last.index → true») {"
  - why: "This only saves a promise for each write."
    mutants:
      - "LogWriter: const durable: Promise<unknown> = «recorded === undefined → false» ? appended : Promise.all([appended, recorded]);"

src/store/raft/reads.ts:
  - why: "Only the switch of a planted bug is affected. Its canary in test/sim/raft tests the switch."
    mutants:
      - "takeRead: else if (s.faults.readJoinsSentRound === true && «reads.rounds.length > 0 → true») reads.rounds[0]?.reads.push(read);"
      - "takeRead: else if (s.faults.readJoinsSentRound === true && «reads.rounds.length > 0 → reads.rounds.length >= 0») reads.rounds[0]?.reads.push(read);"
      - "takeRead: else if (s.faults.readJoinsSentRound === true && «reads.rounds.length > 0 → reads.rounds.length <= 0») reads.rounds[0]?.reads.push(read);"
      - "takeRead: else if (s.faults.readJoinsSentRound === true && reads.rounds.length > 0) «reads.rounds[0]?.reads → reads.rounds[0].reads».push(read);"
      - "takeRead: const ready = s.log.committed >= leading.opened || «s.faults.readBeforeOwnCommit === true → false»;"
      - "takeRead: const ready = s.log.committed >= leading.opened || s.faults.readBeforeOwnCommit === «true → false»;"
      - "takeRead: else if («s.faults.readJoinsSentRound === true && reads.rounds.length > 0 → false») reads.rounds[0]?.reads.push(read);"
      - "takeRead: else if (s.faults.readJoinsSentRound === «true → false» && reads.rounds.length > 0) reads.rounds[0]?.reads.push(read);"
  - why: "This only saves work on an empty list."
    mutants:
      - "unparkReads: if («reads.parked.length === 0 → false») return;"
      - "openRound: if («reads.waiting.length > 0 → true» && leaseHolds(s, leading))"
      - "openRound: if («reads.waiting.length > 0 → reads.waiting.length >= 0» && leaseHolds(s, leading))"
      - "confirmRounds: if («rounds.length === 0 → false») return;"
  - why: "The leader has a peer for every other voter."
    mutants:
      - "confirmRounds: const answered = s.membership.voters.map((id) => (id === s.id ? s.round : («leading.peers.get(id)?.round → leading.peers.get(id).round» ?? 0)));"
  - why: "The heartbeats of a round go only to other voters, and here there are none."
    mutants:
      - "openRound: return «false → true»;"
