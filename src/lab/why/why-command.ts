/** Executes `why`. It only reads what the run has recorded: it sends no message, and on a simulated computer it takes no time. */

import type { InspectionCommand } from '../../language/command-ast.ts'
import { builtInName } from '../../language/commands/command-table.ts'
import { leaderLabelsOf } from '../../protocol/leader-labels.ts'
import { explanationLines } from '../../report/formats/explanation-text.ts'
import { type CommandOutcome, refused, report } from '../run/command-outcome.ts'
import type { Run } from '../run/run.ts'
import { electoratesOf } from './election-choice.ts'
import { explainElection } from './explain-election.ts'
import { explainRequest } from './explain-request.ts'
import type { Explanation } from './explanation.ts'
import { wordExplanation } from './explanation-wording.ts'
import { type ChosenRequest, requestsOfLoad, requestsOfUser } from './request-choice.ts'
import { recordOfRun } from './run-record.ts'

type Topic = Extract<InspectionCommand, { name: 'why' }>['topic']

const NOTHING_TO_EXPLAIN: Readonly<Record<NonNullable<Topic> | 'last', string>> = {
  last: 'there is no request to explain yet. Send one, and ask again',
  failed: 'no request has failed',
  slowest: 'no request has been served yet',
  election: 'no election is among the recent events',
}

export async function executeWhy(run: Run, topic: Topic): Promise<CommandOutcome> {
  const { mode } = run
  const terms = mode.display?.election
  const why = builtInName(mode, 'why')
  if (topic === 'election' && terms === undefined)
    return refused(`"${why}" knows no elections in ${mode.name} mode. Type "events" to see what the nodes have reported`)
  const { lead } = leaderLabelsOf(mode)
  const record = recordOfRun(run)
  const request = topic === 'election' ? null : chooseRequest(run, topic, record.nowNs)
  const electorates = terms === undefined ? [] : electoratesOf(run)
  const leaderless = electorates.find(({ hasLeader }) => !hasLeader)
  const lacksLeader = leaderless !== undefined
  const vacancy = leaderless?.name == null ? `there is no ${lead} now` : `${leaderless.name} has no ${lead} now`
  if (request !== null) {
    const outcome = outcomeOf(await explainRequest(record, request))
    return lacksLeader ? { ...outcome, note: `${vacancy}: type "${why} election"` } : outcome
  }
  const asksElection = topic === 'election' || (topic === null && lacksLeader)
  const election = asksElection && terms !== undefined ? await explainElection(record, terms, electorates) : null
  if (election === null) return report([NOTHING_TO_EXPLAIN[topic ?? 'last']])
  const isOutdated = lacksLeader && election.reason.code === 'won'
  return { ...outcomeOf(election), ...(isOutdated && { note: `${vacancy}, and no node has begun a new election yet` }) }
}

/** The facts are for programs, which may not read the lines. */
function outcomeOf(explanation: Explanation): CommandOutcome {
  const { reason, rows, gaps } = explanation
  const fates = [...new Set(rows.filter(({ isCertain }) => isCertain).map(({ kind }) => kind))].sort()
  return {
    ...report(explanationLines(wordExplanation(explanation))),
    facts: { reason: reason.code, fates: fates.join(' '), gaps: gaps.join(' ') },
  }
}

/** Without a request of the user, a plain `why` takes one of the load. */
function chooseRequest({ mode, record: { requests }, history }: Run, topic: Topic, nowNs: number): ChosenRequest | null {
  const ofUser = requestsOfUser(mode, requests.all, nowNs)
  if (topic === null && ofUser.length > 0) return ofUser.at(-1) ?? null
  const { latestUnserved, slowestServed } = requestsOfLoad(history.events(), requests.loadBeginNs)
  if (topic === null) return latestUnserved ?? slowestServed
  const isFailed = topic === 'failed'
  const own = ofUser.filter(({ outcome, isServed, beginNs }) =>
    isFailed ? !isServed && outcome !== 'pending' : isServed && beginNs >= requests.loadBeginNs,
  )
  const candidates = [...own, isFailed ? latestUnserved : slowestServed].filter((request) => request !== null)
  const rankOf = ({ beginNs, endNs }: ChosenRequest): number => (isFailed ? endNs : endNs - beginNs)
  return candidates.sort((a, b) => rankOf(a) - rankOf(b)).at(-1) ?? null
}
