/** What must hold for every generated lab. Each property returns a description of each of its violations. */

import { isDeepStrictEqual } from 'node:util'
import { isServedBy } from '../../../src/checkers/availability.ts'
import { ANSWER_WINDOW_MS } from '../../../src/cluster/health/probed-health.ts'
import { summariseVerdicts } from '../../../src/events/history-verdicts.ts'
import { isDataError } from '../../../src/protocol/data-errors.ts'
import { DEFAULT_OPERATION_TIMEOUT_MS } from '../../../src/protocol/time.ts'
import type { CommandResult } from '../../../src/report/result.ts'
import { clientsOverruleProbe, FAILING_NS, neverHealthyInFailure, reasonsWereSeen } from './health-properties.ts'
import { isAskedByNode } from './mode-profiles.ts'
import type { LabRun, Suite } from './run-labs.ts'

/** The manual's "few seconds" for which failed writes keep a cluster `unhealthy`. */
const OUTAGE_SHOWN_NS = 5e9

const commandsOf = (suite: Suite): CommandResult[] => suite.cases.flatMap(({ commands }) => commands)
const commandAt = ({ suite }: LabRun, line: number): CommandResult | undefined => commandsOf(suite).find((each) => each.line === line)
const succeeded = (result: CommandResult | undefined): boolean => result !== undefined && !/^(fail|unknown|refused)\b/.test(result.actual)
const isServed = (result: CommandResult | undefined): boolean =>
  succeeded(result) || isDataError(/^fail ([\w-]+)/.exec(result?.actual ?? '')?.[1])
const describe = ({ line, command, actual }: CommandResult): string => `line ${line}: ${command} → ${actual}`

function differences(pairs: Readonly<Record<string, readonly [unknown, unknown]>>): string[] {
  return Object.entries(pairs)
    .filter(([, [actual, expected]]) => !isDeepStrictEqual(actual, expected))
    .map(([name, [actual, expected]]) => `${name} is ${JSON.stringify(actual)}, and not ${JSON.stringify(expected)}`)
}

/** Nothing crashes or hangs, `recover` leads to `healthy`, and the mode's final checks pass. For Raft, these include `linearizable`. */
function passes({ lab, suite }: LabRun): string[] {
  const promised = lab.plan.mode === 'raft' ? 'linearizable' : 'nothing-lost'
  return [
    ...commandsOf(suite)
      .filter((each) => !each.passed || (each.command === 'recover' && !succeeded(each)))
      .map(describe),
    ...suite.checks.filter(({ verdict }) => verdict !== 'valid').map(({ name, verdict, why }) => `${name} is ${verdict}: ${why}`),
    ...suite.incidents.filter(({ explained }) => explained === null).map(({ text }) => text),
    ...differences({
      'the result': [suite.status, 'passed'],
      ...(isAskedByNode(lab.plan.mode) && { [promised]: [suite.checks.find(({ name }) => name === promised)?.verdict, 'valid'] }),
    }),
  ]
}

/** A Raft follower that knows the leader refuses a put with via= at once. One that knows none is asked again until the timeout. */
function isRedirect(result: CommandResult | undefined): boolean {
  return result?.actual.startsWith('fail no-leader') === true && result.ms < DEFAULT_OPERATION_TIMEOUT_MS
}

/** Dynamo is also degraded while it serves every request, if some replicas are out of reach or hints wait. */
function lacksCopies({ actual }: CommandResult): boolean {
  const [, reached, wanted] = /^worst .*?(\d+)\/(\d+)/m.exec(actual) ?? []
  return reached !== wanted || /^hints +[1-9]/m.test(actual)
}

/** An overloaded cluster can fail every further request, while it still serves a part of its load. */
function servesLoad({ events, history }: LabRun): boolean {
  const statusNs = events.findLast((event) => event.type === 'command' && event.text === 'status')?.time ?? 0
  const recent = history.filter(({ time }) => time > statusNs - FAILING_NS && time <= statusNs)
  return recent.some(({ type, client }) => type === 'ok' && client?.startsWith('l'))
}

/** Whether any put succeeded between `status` and the next `recover`, also one of the load with many keys. */
function servesWriteAfterStatus({ events, history }: LabRun): boolean {
  const commands = events.filter(({ type }) => type === 'command')
  const afterStatus = commands.slice(commands.findLastIndex(({ text }) => text === 'status'))
  const [fromNs = 0, toNs = 0] = ['status', 'recover'].map((command) => afterStatus.find(({ text }) => text === command)?.time)
  return history.some(({ type, f, time }) => type === 'ok' && f === 'put' && time > fromNs && time < toNs)
}

/**
 * The lab does not know which links a write of a protocol needs, and an outage that only clients have shown ends when they stop trying.
 * The reason must then say that their writes failed.
 */
function namesFailedWrites({ actual }: CommandResult): boolean {
  return /^observed .*the latest [\w ]*(writes|requests)[\w ]* failed/.test(actual)
}

/**
 * A protocol can enter an outage by itself after its last served write, as when GFS copies each chunk to a server that is cut off.
 * Only the next writes can show that, and the health must then follow them.
 */
function turnsUnhealthyAfterStatus({ events, history }: LabRun): boolean {
  const statusNs = events.findLast((event) => event.type === 'command' && event.text === 'status')?.time ?? 0
  const latest = history.findLast(({ type, time }) => type !== 'invoke' && time <= statusNs)
  const next = events.find(({ type, which, time }) => type === 'health' && which === 'observed' && time > statusNs)
  return latest?.type === 'ok' && next?.state === 'unhealthy'
}

/** Writes that all timed out show an outage. If it ends while no client tries, the lab cannot know that for some seconds. */
function followsOutage({ events, history }: LabRun): boolean {
  const statusNs = events.findLast((event) => event.type === 'command' && event.text === 'status')?.time ?? 0
  const latest = history.filter(({ type, time }) => type !== 'invoke' && time > statusNs - OUTAGE_SHOWN_NS && time <= statusNs)
  return latest.length > 1 && latest.every(({ type }) => type === 'info')
}

/** The badge of a settled cluster agrees with the gets and puts that are then made: through each node, or by old and new clients. */
function badge(run: LabRun): string[] {
  const { lines, plan } = run.lab
  const status = commandAt(run, lines.status)
  if (status === undefined) return []
  const state = /^observed +(\w+)/.exec(status.actual)?.[1] ?? ''
  const countServed = (all: readonly number[]): number => all.filter((line) => isServed(commandAt(run, line))).length
  const [gets = 0, puts = 0] = [lines.gets, lines.puts].map(countServed)
  const takesPuts = lines.puts.map((line) => commandAt(run, line)).every((each) => isServed(each) || isRedirect(each))
  const balanced = countServed(lines.balanced)
  const servesAll = gets === lines.gets.length && puts > 0 && takesPuts && balanced === lines.balanced.length
  const hasUnservedKey = lines.sameKeyGets.some((all) => all.every((line) => !succeeded(commandAt(run, line))))
  const isBalancerUseless = lines.balanced.length > 0 && balanced === 0
  const hasFailure = plan.lastingFaults.some((fault) => !fault.endsWith('slow=20ms')) || lacksCopies(status)
  const mayServeWrites =
    puts > 0 ||
    (isAskedByNode(plan.mode)
      ? servesWriteAfterStatus(run)
      : servesLoad(run) || (gets > 0 && (namesFailedWrites(status) || turnsUnhealthyAfterStatus(run))))
  // The manual calls this case unhealthy from the faults alone, although a lone node may still serve its share of the keys.
  const isProbeOutOfReach = status.actual.includes('which answers the probe') && 2 * (gets + puts) < lines.gets.length + lines.puts.length
  // A protocol's probe asks for one key, and served clients cannot raise the health.
  const isProbeSilent =
    !isAskedByNode(plan.mode) && /no answer to (?:the probe|the lab's reads) in/.test(status.actual) && gets < lines.gets.length
  const wasOutage = namesFailedWrites(status) && followsOutage(run)
  const agrees: Record<string, boolean> = {
    healthy: servesAll,
    degraded: mayServeWrites && (!servesAll || hasFailure),
    unhealthy: gets === 0 || puts === 0 || hasUnservedKey || isBalancerUseless || isProbeOutOfReach || isProbeSilent || wasOutage,
  }
  if (agrees[state] === true) return []
  return [`${gets} of ${lines.gets.length} reads and ${puts} of ${lines.puts.length} writes were served after ${describe(status)}`]
}

/** In a settled cluster, `expect X` and `expect not X` do not both pass. */
function opposites(run: LabRun): string[] {
  const contradictions = run.lab.lines.opposites.filter((pair) => pair.every((line) => succeeded(commandAt(run, line))))
  return contradictions.map(([line]) => `line ${line}: "${commandAt(run, line)?.command}" passed, and so did its opposite`)
}

/** A claim that held before a change, and is false long after it, fails at once or gets a warning. */
function earlyClaim(run: LabRun): string[] {
  const { claims } = run.lab.lines
  if (claims === null || !becomesFalse(run)) return []
  const [early, late] = [claims.early, claims.late].map((line) => commandAt(run, line))
  if (!succeeded(early)) return []
  if (hasAwaitedHealth(run, early.command) || wasServedDuring(run, early)) return []
  // The warning `nothing-judged` concerns only the line below the claim.
  const isWarned = run.suite.warnings?.some(({ code, line }) => line === early.line && code !== 'nothing-judged')
  return isWarned ? [] : [`line ${early.line} passed without a warning, but then came ${describe(late)}`]
}

/** Health can come and go under a fault. A claim that was false for a while, and then held again, was not judged too early. */
function hasAwaitedHealth({ events }: LabRun, command: string): boolean {
  const [, not, wanted] = /^expect (not )?(healthy|degraded|unhealthy)$/.exec(command) ?? []
  if (wanted === undefined) return false
  const answer = events.findLastIndex((event) => event.type === 'answer' && event.command === command)
  const mark = events.findLastIndex((event) => event.type === 'command' && event.text === 'mark')
  const changes = events.slice(mark, answer).filter(({ type, which }) => type === 'health' && which === 'observed')
  const held = changes.map(({ state }) => (state === wanted) === (not === undefined))
  return held.includes(false) && held.at(-1) === true
}

/** Whether the early claim held before the change, and is false long after it. */
export function becomesFalse(run: LabRun): boolean {
  const { claims } = run.lab.lines
  return claims !== null && succeeded(commandAt(run, claims.before)) && commandAt(run, claims.late)?.actual.startsWith('fail') === true
}

/** A fault may hit only a few keys. A limit on failures was not premature if it waited, and all operations begun meanwhile were served. */
function wasServedDuring({ events, history }: LabRun, { command, ms }: CommandResult): boolean {
  if (!/unserved-ops|unknown/.test(command) || ms < ANSWER_WINDOW_MS) return false
  const toNs = events.findLast((event) => event.type === 'answer' && event.command === command)?.time ?? 0
  const begun = history.filter(({ type, time }) => type === 'invoke' && time >= toNs - ms * 1e6 && time <= toNs)
  const outcomes = begun.map(({ process, time }) => history.find((event) => event.process === process && event.time > time))
  return outcomes.length > 0 && outcomes.every((outcome) => outcome !== undefined && isServedBy(outcome))
}

const CHECK_VERDICTS: Readonly<Record<number, string>> = { 0: 'valid', 1: 'invalid', 4: 'unknown' }
const FINAL_READER = /^c9[0-7]$/
/** The failures that are answers about the data. */
const DATA_ERRORS = ['differs', 'not-a-number', 'held', 'not-held']

/** The header, the comparison table, JSON and JUnit agree with `splitbrain check` of the history file, and with counts made from it. */
function outputs({ lab, suite, junit, table, events, history, checkExitCode }: LabRun): string[] {
  if (!isAskedByNode(lab.plan.mode)) return []
  const verdict = CHECK_VERDICTS[checkExitCode ?? -1]
  const ofClients = history.filter(({ client }) => client !== undefined && !FINAL_READER.test(client))
  const count = (type: string): number => ofClients.filter((event) => event.type === type).length
  const isAnswer = ({ type, error }) => type === 'ok' || (type === 'fail' && DATA_ERRORS.includes(error ?? ''))
  const sentAt = new Map()
  const inTime = ofClients.filter((event) => {
    if (event.type === 'invoke') sentAt.set(event.process, event.time)
    return isAnswer(event) && event.time - sentAt.get(event.process) <= 1e9
  }).length
  const conflicts = ofClients.filter(({ type, error }) => type === 'fail' && (error === 'differs' || error === 'conflict')).length
  const rows = events.findLast((event) => event.type === 'verdicts')?.rows ?? []
  const header = summariseVerdicts({ verdicts: rows.filter(({ check }) => check === 'linearizable'), invariants: [] }).state
  const testCases = junit?.children.filter(({ name }) => name === 'testcase') ?? []
  const failedTests = testCases.filter(({ children }) => children.length > 0).map(({ attributes }) => attributes.name)
  const isPromised = lab.plan.mode === 'raft'
  const { due, sent, served, undecided, staleReads } = suite.figures.whole
  const servedCell = due === null ? `${served}/${sent} sent` : `${Math.floor((1000 * (served + undecided)) / due) / 10}% of ${due}`
  return differences({
    'the header': [{ broken: 'invalid', whole: 'valid' }[header as string] ?? 'unknown', verdict],
    'the verdict in JSON': [suite.historyVerdicts?.find(({ name }) => name === 'linearizable')?.verdict, verdict],
    'the operations in JSON': [
      suite.operations,
      { ok: count('ok'), fail: count('fail'), info: count('info'), ...(conflicts > 0 && { conflicts }) },
    ],
    'the sent requests in JSON': [sent, count('invoke')],
    // The upper end of the range counts from the sending, and takes each unsent request for served.
    'the served requests in JSON': [served + undecided, inTime + (due ?? sent) - sent],
    'no more sent than due': [sent <= (due ?? sent), true],
    'no stale read in a linearizable history': [verdict === 'valid' && staleReads?.atLeast > 0, false],
    'the result in the table': [table.includes(` ${suite.status}`), true],
    'the verdict in the table': [/(?<!not) linearizable(?! unknown)/.test(table), verdict === 'valid'],
    'the violation in the table': [table.includes('not linearizable'), verdict === 'invalid'],
    'the requests in the table': [table.includes(servedCell), sent > 0],
    'the number of tests in JUnit': [testCases.length, suite.cases.length + suite.checks.length],
    'the pass in JUnit': [failedTests.length === 0, suite.status === 'passed'],
    'the violation in JUnit': [failedTests.includes('check linearizable'), isPromised && verdict !== 'valid'],
  })
}

/** A saved session passes, with the same answers. */
function savedSession({ suite, savedSuite }: LabRun): string[] {
  const save = commandsOf(suite).find(({ command }) => command.startsWith('save '))
  if (!succeeded(save)) return []
  if (savedSuite === undefined) return ['the saved session did not run']
  const inOrder = (each: Suite): CommandResult[] => commandsOf(each).sort((a, b) => a.line - b.line)
  const again = inOrder(savedSuite)
  const first = inOrder(suite).slice(0, -1)
  const at = first.findIndex(({ command, actual }, index) => command !== again[index]?.command || actual !== again[index]?.actual)
  const [before, after] = [first[at], again[at]].map((each) => each && describe(each))
  // A session that has shown a violation ends by expecting it, and so passes.
  const expectsViolation = again.slice(first.length).some(({ command }) => command.startsWith('expect not '))
  return [
    ...(at === -1 ? [] : [`${before}\nbecame ${after}`]),
    ...differences({ 'the result of the saved session': [savedSuite.status, expectsViolation ? 'passed' : suite.status] }),
  ]
}

const HEALTH_RULES = { neverHealthyInFailure, clientsOverruleProbe, reasonsWereSeen }
const PROPERTIES = { passes, badge, ...HEALTH_RULES, opposites, earlyClaim, outputs, savedSession }

export interface Violation {
  readonly property: string
  readonly details: readonly string[]
}

export function violationsOf(run: LabRun): Violation[] {
  return Object.entries(run.lab.plan.isClaimOnly ? { earlyClaim, ...HEALTH_RULES } : PROPERTIES)
    .map(([property, check]) => ({ property, details: check(run) }))
    .filter(({ details }) => details.length > 0)
}
