/** Parses the argument of `expect`, `[not] SUBJECT [OPERATOR VALUE] [within T] [for T]`. Also parses a SUBJECT after `let NAME =`. */

import { ANOMALY_WORDS } from '../../models/anomaly-names.ts'
import { checkNameOf } from '../../models/transactions.ts'
import { HEALTH_STATES } from '../../protocol/cluster-view.ts'
import type { Mode, SubjectSpec } from '../../protocol/mode.ts'
import { normalizeDecimal } from '../../util/decimal.ts'
import { parseDuration, parseSkew } from '../../util/units.ts'
import {
  type ApplicationFactName,
  type Claim,
  COUNTS,
  type ComparisonOp,
  type CountName,
  type Expectation,
  type Fact,
  type Operand,
  type SetExpr,
  type Statement,
} from '../command-ast.ts'
import type { NestedParser } from '../commands/command-definition.ts'
import { runtimeFeatureRefusal } from '../commands/runtime-features.ts'
import { hasTransactionFeature } from '../commands/transaction-support.ts'
import { checkNames, type LanguageContext, liveCheckNames, otherModeHint } from '../parse-context.ts'
import { rejectForeignRoleName } from '../role-names.ts'
import { joinWithOr } from '../setting-parser.ts'
import { nearestCommand, nearestWord } from '../spelling-suggestions.ts'
import { parseLamport, parseOrder, parseSent } from './event-references.ts'
import { ExpressionLexer, type ExprToken } from './expression-lexer.ts'
import { FIGURE_SUBJECTS, parseFigure, parseRateBound, parseShareBound, parseStatistic } from './figure-parser.ts'
import { exampleNodeSet, parseBracketSet, type SetRules, variableName } from './node-set-parser.ts'
import { reject, rejectIfDurationTooLong, rejectIfUnavailable } from './parse-errors.ts'
import { parseSubjectCall } from './subject-call-parser.ts'
import { normalizeKey } from './unicode-normalizer.ts'

export const DEFAULT_WITHIN_MS = 2000
/**
 * Default deadline for a claim about health. It is longer than for other claims, since an outage shows only once the last probe reply is 2
 * s old.
 */
const HEALTH_WITHIN_MS = 4000

/** `lab.acked` is the lab's own subject, even if a protocol declares one of that name. */
export const LAB_PREFIX = 'lab.'

/** The subjects that are measured in milliseconds. */
const TIMED_SUBJECTS: readonly string[] = ['latency', 'read-latency', 'write-latency', 'offset']
const OPS: readonly ComparisonOp[] = ['=', '!=', '<', '<=', '>', '>=']

/** The values that `expect` can test in all modes, with their help texts. Modes and checkers add more. */
const COMMON_SUBJECTS: readonly (readonly [string, string])[] = [
  ['healthy', 'nothing in the cluster has failed (observed)'],
  ['degraded', 'something has failed, but the cluster serves (observed)'],
  ['unhealthy', 'the cluster does not serve (observed)'],
  ['recovered', 'the requests of the running load succeed again and keep succeeding, as in "expect recovered within 5s"'],
  ['predicted', 'the health that the lab expects with the current faults, as in predicted = degraded'],
  ['failed', 'how many nodes are dead or asleep'],
  ['local(K,S)', "a node's own copy of a key, read without asking other nodes"],
  ['elections', 'elections since the block began or the last "mark" command'],
  ['acked(C)', 'operations answered ok to a client since the block began or the last "mark" command'],
  ['unknown(C)', 'operations with an unknown outcome since the block began or the last "mark" command'],
  ['failed-ops', 'operations that failed since the block began or the last "mark" command'],
  ['unserved-ops', 'operations without a real answer since the block began or the last "mark" command; a conflict is an answer'],
  ['unsent-ops', 'requests that a load gave up sending, because all its clients were waiting'],
  ['ended-ops', 'completed operations, with any outcome, since the block began or the last "mark" command'],
  ['faults', 'fault commands since the block began or the last "mark" command'],
  ['messages', 'messages between nodes since the block began or the last "mark" command'],
  ['metric(NAME)', 'the value of the counter NAME; type "metrics" to list the counters'],
  ['order(A,B)', 'the order of events A and B: before, after or concurrent; an event has a name such as n1:42'],
  ['sent(C)', 'the name of the newest message that a client or a server sent'],
  ['lamport(A)', 'the Lamport time of an event'],
  ['offset(A,B)', "how far the clock of B is ahead of A's, in ms, measured over the network as in NTP"],
  [
    'latency(p99)',
    'how long answered operations took since the block began or the last "mark" command, in ms; instead of p99, you can write mean, p50, p90 or p99.9',
  ],
  [
    'due-latency(p99)',
    'like latency, but from when the rate of the load made each request due, so that an outage shows; a request that was never served is slower than any limit',
  ],
  ...FIGURE_SUBJECTS,
  ['ratio($a,$b)', '$a divided by $b; first save both numbers with the command "let"'],
  ['ribbon', 'the health states since the last "mark" command, in order, as in ribbon = healthy degraded'],
  ['used COMMAND', 'true if the student used COMMAND (for "lab check" blocks)'],
]

const APPLICATION_SUBJECTS: readonly (readonly [ApplicationFactName, string])[] = [
  [
    'outage',
    'how long writes through the application failed or were slow since the block began or the last "mark" command, as in outage < 5s',
  ],
  ['hung', 'writes that the application never answered since the block began or the last "mark" command'],
  ['crashes', 'crashes of the application since the block began or the last "mark" command'],
]

const ANOMALY_SUBJECT = ['anomaly', 'the isolation anomaly found in the transactions, such as G2-item (write skew), or none'] as const
const TIMESTAMP_SUBJECT = [
  'timestamp(C)',
  'the timestamp of the latest commit of client C; without (C), of the latest commit that you made as any client',
] as const

/** Parses the text after `expect` or `always`. Error columns refer to the whole line. */
export function parseExpectation(
  source: string,
  { start, end, commands }: Pick<NestedParser, 'start' | 'end' | 'commands'>,
  word: 'expect' | 'always',
  context: LanguageContext,
): Expectation {
  const expression = new ExpressionLexer(source, start, end)
  const not = expression.take('not')
  const claim = parseClaim(source, expression, word, context, commands)
  const isUntimed = !isTimeKeyword(expression.peek())
  const time = parseTime(expression, word, claim, not)
  expression.finish(`the ${word}`)
  return { not, claim, time, ...(isUntimed && { isUntimed }), text: source.slice(start, end).trim() }
}

export function parseFactAlone(source: string, expression: ExpressionLexer, context: LanguageContext): Fact {
  const token = expression.next()
  const subject = parseSubject(source, token, expression, context)
  if ('statement' in subject)
    reject(
      `${token.text} is a condition, so "let" cannot store it. Give a set of nodes, or a value like ${exampleFacts(context.mode)}`,
      token.column,
    )
  return subject.fact
}

function exampleFacts(mode: Mode): string {
  const { topology: { leaderLabels } = {}, subjects } = mode
  const clusterFact = leaderLabels?.term ?? subjects.find(({ args, readsStatuses }) => args.length === 0 && readsStatuses)?.name ?? 'failed'
  const nodeFact = subjects.find(({ name }) => name === 'commit') ?? subjects.find(({ args }) => args === 'node')
  return nodeFact === undefined ? clusterFact : `${clusterFact} or ${nodeFact.name}(${exampleNodeSet(mode)})`
}

function parseClaim(
  source: string,
  expression: ExpressionLexer,
  word: string,
  context: LanguageContext,
  commands: NestedParser['commands'],
): Claim {
  const token = expression.next()
  if (token.kind === 'end') reject(`${word} needs a condition, for example: ${word} healthy`, token.column)
  // A mode may have a subject of the same name, such as Borg's `used(n1)`.
  if (token.text === 'used' && expression.peek().text !== '(') return { kind: 'statement', statement: parseUsed(expression, commands()) }
  const subject = parseSubject(source, token, expression, context)
  const operatorToken = expression.peek()
  const op = operatorToken.kind === 'punct' ? OPS.find((item) => item === operatorToken.text) : undefined
  if ('statement' in subject) {
    if (op !== undefined) reject(`${token.text} is true or false, so it cannot be compared with ${op}`, operatorToken.column)
    return { kind: 'statement', statement: subject.statement }
  }
  if (op === undefined) {
    const written = source.slice(token.column - 1, operatorToken.column - 1).trim()
    reject(`${written} needs a comparison`, operatorToken.column, `${word} ${written} ${exampleComparison(subject.fact, context.mode)}`)
  }
  expression.next()
  return { kind: 'comparison', fact: subject.fact, op, operand: parseOperand(expression, subject.fact, op, context) }
}

function exampleComparison(fact: Fact, { topology: { leaderLabels } = {} }: Mode): string {
  if (fact.kind === 'predicted' || fact.kind === 'ribbon') return '= healthy'
  if (fact.kind === 'application') return fact.name === 'outage' ? '< 5s' : '= 0'
  if (fact.kind === 'anomaly') return '= G2-item'
  if (fact.kind === 'figure' && fact.figure.name === 'served') return '>= 99%'
  if (fact.kind === 'figure' && fact.figure.name === 'throughput') return '>= 90/s'
  return fact.kind === 'mode' && fact.name === leaderLabels?.lead ? '!= none' : '= 1'
}

/** Parses the claim `used COMMAND`. Rejects an unknown command, for which `not used` would always hold. */
function parseUsed(expression: ExpressionLexer, commands: readonly string[]): Statement {
  const token = expression.next()
  if (token.kind !== 'word') reject('"used" must be followed by a command name, for example: expect not used restart', token.column)
  if (!commands.includes(token.text)) reject(`there is no command ${token.text}`, token.column, nearestCommand(token.text, commands))
  return { kind: 'used', command: token.text }
}

type Subject = { readonly fact: Fact } | { readonly statement: Statement }

function parseSubject(source: string, token: ExprToken, expression: ExpressionLexer, context: LanguageContext): Subject {
  const name = token.text.startsWith(LAB_PREFIX) ? token.text.slice(LAB_PREFIX.length) : token.text
  if (token.kind !== 'word') reject(`"${name}" cannot be tested. Type "help expect" to list what you can test`, token.column)
  const health = HEALTH_STATES.find((state) => state === name)
  if (health !== undefined) return { statement: { kind: 'health', state: health } }
  const own = modeSubjectOf(context.mode, token.text, expression.peek().text === '(')
  if (own?.args === 'node')
    return { fact: { kind: 'mode', name: own.name, args: [], nodes: bracketNodes(source, own.name, expression, context) } }
  if (own !== undefined) return { fact: { kind: 'mode', ...parseSubjectCall(own, token.column, expression), nodes: null } }
  const count = COUNTS.find((item) => item === name)
  if (count !== undefined) return { fact: { kind: 'count', name: count satisfies CountName } }
  if (liveCheckNames(context.mode).includes(name)) return { statement: { kind: 'live', check: name } }
  if (checkNames(context).includes(name)) return { statement: { kind: 'verdict', checker: name } }
  rejectIfUnavailable(runtimeFeatureRefusal(context.mode, name), token.column)
  if (context.mode.data?.transactions !== undefined && checkNames(context).includes(checkNameOf(name)))
    return { statement: { kind: 'verdict', checker: checkNameOf(name) } }
  if (name === 'anomaly' && context.mode.data?.transactions !== undefined) return { fact: { kind: name } }
  if (name === 'timestamp' && hasTransactionFeature(context.mode, 'at'))
    return { fact: { kind: name, client: bracketClient(name, expression) } }
  const [ofApplication] = applicationSubjectsOf(context.mode).find(([word]) => word === name) ?? []
  if (ofApplication !== undefined) return { fact: { kind: 'application', name: ofApplication } }
  switch (name) {
    case 'recovered':
      return { statement: { kind: name } }
    case 'predicted':
    case 'failed':
    case 'ribbon':
      return { fact: { kind: name } }
    case 'acked':
    case 'unknown':
      return { fact: { kind: name, client: bracketClient(name, expression) } }
    case 'metric':
      return { fact: { kind: 'metric', name: bracketName(name, expression) } }
    case 'order':
      return { fact: parseOrder(expression, context) }
    case 'lamport':
      return { fact: parseLamport(expression, context) }
    case 'offset':
      return { fact: parseOffset(source, expression, context) }
    case 'sent':
      return { fact: parseSent(expression) }
    case 'latency':
    case 'due-latency':
      return { fact: parseLatency(name, expression) }
    case 'served':
    case 'throughput':
    case 'due-ops':
    case 'read-latency':
    case 'write-latency':
    case 'stale-reads':
    case 'lost-writes':
      return { fact: parseFigure(name, expression, context) }
    case 'ratio':
      return { fact: parseRatio(expression, context) }
    case 'local':
      return { fact: parseLocal(source, expression, context) }
    default:
      return unknownSubject(token, context)
  }
}

/** Subjects may share a name, as `term` and `term(n1)` do. The last one that fits is meant. */
export function modeSubjectOf(mode: Mode, name: string, hasBracket: boolean): SubjectSpec | undefined {
  const named = mode.subjects.filter((item) => item.name === name)
  const fitting = named.findLast(({ args }) => (hasBracket ? args.length > 0 : args !== 'node'))
  // A node's field needs its node, so the bare name is left to the lab's subject.
  const isLabs = !hasBracket && COMMON_SUBJECTS.some(([written]) => written.replace(/[( ].*/, '') === name)
  return isLabs ? fitting : (fitting ?? named.at(-1))
}

function applicationSubjectsOf({ driver, settings }: Mode): typeof APPLICATION_SUBJECTS {
  return driver !== undefined && settings.some(({ name }) => name === 'app') ? APPLICATION_SUBJECTS : []
}

/** Returns the entries of COMMON_SUBJECTS that work in the mode. */
export function commonSubjectsOf(mode: Mode): typeof COMMON_SUBJECTS {
  const subjects = COMMON_SUBJECTS.filter(([written]) => runtimeFeatureRefusal(mode, written.replace(/[( ].*/, '')) === undefined)
  subjects.push(...applicationSubjectsOf(mode))
  if (mode.data?.transactions !== undefined) subjects.push(ANOMALY_SUBJECT)
  return hasTransactionFeature(mode, 'at') ? [...subjects, TIMESTAMP_SUBJECT] : subjects
}

function unknownSubject(token: ExprToken, context: LanguageContext): never {
  rejectForeignRoleName(token.text, token.column, context)
  rejectIfUnavailable(
    otherModeHint(context, token.text, (mode) => modeSubjectNames(mode).includes(token.text)),
    token.column,
  )
  const common = commonSubjectsOf(context.mode).map(([written]) => written.replace(/[( ].*/, ''))
  const all = [...common, ...modeSubjectNames(context.mode), ...checkNames(context)]
  const near =
    ['get', 'read', 'value'].includes(token.text) && all.includes('local') ? 'local(KEY, all) = VALUE' : nearestWord(token.text, all)
  reject(`unknown subject ${token.text}; type "help expect" to list what you can test`, token.column, near)
}

function modeSubjectNames(mode: Mode): string[] {
  return [
    ...mode.subjects.map(({ name }) => name),
    ...liveCheckNames(mode),
    ...(mode.data?.transactions === undefined ? [] : ['anomaly']),
    ...(hasTransactionFeature(mode, 'at') ? ['timestamp'] : []),
  ]
}

function bracketNodes(source: string, name: string, expression: ExpressionLexer, context: LanguageContext): SetExpr {
  expression.need('(', `${name}() takes a node, for example ${name}(${exampleNodeSet(context.mode)})`)
  const nodes = parseBracketSet(source, expression, setRules(context))
  expression.need(')', `after ${name}(${nodes.text}`)
  return nodes
}

function parseLocal(source: string, expression: ExpressionLexer, context: LanguageContext): Fact {
  const key = expression.firstText('local() takes a key and a node, for example local(city, n3)')
  expression.need(',', 'local() takes a key and a node, for example local(city, n3)')
  const nodes = parseBracketSet(source, expression, setRules(context))
  expression.need(')', `after local(${key}, ${nodes.text}`)
  return { kind: 'local', key: normalizeKey(key), nodes }
}

function parseOffset(source: string, expression: ExpressionLexer, context: LanguageContext): Fact {
  const [first, second] = expression.pair('offset() needs two nodes, for example offset(n1, n2)', () => {
    // Parse a single word, because the comma here separates the two arguments, not the items of a set.
    const { column, end } = expression.next()
    return parseBracketSet(source, new ExpressionLexer(source, column - 1, end), setRules(context))
  })
  return { kind: 'offset', first, second }
}

function setRules(context: LanguageContext): SetRules {
  return { context, clients: false, rest: false }
}

function bracketClient(name: string, expression: ExpressionLexer): string | null {
  if (!expression.take('(')) return null
  const token = expression.next()
  if (!/^[cl]\d{1,3}$/.test(token.text)) reject(`${name} takes a client like c2, not "${token.text}"`, token.column)
  expression.need(')', `after ${name}(${token.text}`)
  return token.text
}

function bracketName(name: string, expression: ExpressionLexer): string {
  expression.need('(', `${name}() takes a name, for example ${name}(datagrams-in)`)
  const token = expression.next()
  if (token.kind !== 'word' && token.kind !== 'quoted') reject(`${name} takes a name`, token.column)
  expression.need(')', `after ${name}(${token.text}`)
  return token.text
}

function parseLatency(subject: 'latency' | 'due-latency', expression: ExpressionLexer): Fact {
  const of = parseStatistic(subject, expression)
  expression.need(')', `after ${subject}(${of}`)
  return { kind: 'latency', of, isFromDue: subject === 'due-latency' }
}

function parseRatio(expression: ExpressionLexer, context: LanguageContext): Fact {
  const usage = 'ratio() takes two variables set by "let", for example ratio($slow, $fast)'
  const [over, under] = expression.pair(usage, () => {
    const { text, column } = expression.next()
    return text.startsWith('$') ? variableName(text, column, context) : reject(usage, column)
  })
  return { kind: 'ratio', over, under }
}

function parseOperand(expression: ExpressionLexer, fact: Fact, op: ComparisonOp, context: LanguageContext): Operand {
  const token = expression.peek()
  if (fact.kind === 'ribbon') return parseRibbon(expression, op)
  if (token.kind !== 'word' && token.kind !== 'quoted') reject(`a value is missing after ${op}`, token.column)
  expression.next()
  if (fact.kind === 'anomaly') return parseAnomaly(token, op)
  if (token.kind === 'quoted') {
    if (isOrdering(op)) reject(`${op} compares only numbers, but "${token.text}" is text. Write a number without quotes`, token.column)
    return { kind: 'text', text: token.text, exact: true }
  }
  if (token.text.startsWith('$')) return { kind: 'variable', name: variableName(token.text, token.column, context) }
  if (fact.kind === 'application' && fact.name === 'outage') return parseOutageBound(token)
  const subject = fact.kind === 'figure' ? fact.figure.name : fact.kind
  if (subject === 'served') return parseShareBound(token)
  if (subject === 'throughput') return parseRateBound(token)
  if (TIMED_SUBJECTS.includes(subject) && token.text !== 'none' && normalizeDecimal(token.text) === null)
    return parseTimeBound(token, subject, op)
  if (fact.kind === 'predicted') parseHealthState(token)
  if (token.text === 'none') {
    if (isOrdering(op)) reject(`${op} compares only numbers, but "none" is not a number. Use = or != with none`, token.column)
    return { kind: 'none' }
  }
  if (isOrdering(op) && normalizeDecimal(token.text) === null) reject(`${op} compares numbers, not "${token.text}"`, token.column)
  return { kind: 'text', text: token.text, exact: false }
}

/** Returns the bound in milliseconds. */
function parseOutageBound({ text, column }: ExprToken): Operand {
  const ms = text === '0' ? 0 : parseDuration(text)
  if (ms === null) reject(`"outage" is compared with a duration like 500ms or 5s, not "${text}"`, column)
  return { kind: 'text', text: String(ms), exact: false }
}

/** Converts a duration to the milliseconds in which the subject is measured. An offset may be negative. */
function parseTimeBound({ text, column }: ExprToken, subject: string, op: ComparisonOp): Operand {
  rejectIfDurationTooLong(text, column)
  const ms = parseDuration(text) ?? parseSkew(text)
  if (ms === null && isOrdering(op))
    reject(`"${subject}" is compared with a duration like 250ms or 3s, or with a number of milliseconds, not "${text}"`, column)
  return { kind: 'text', text: String(ms ?? text), exact: false }
}

function parseAnomaly({ text, column }: ExprToken, op: ComparisonOp): Operand {
  if (isOrdering(op)) reject(`"anomaly" can only be compared with = or !=, not ${op}`, column)
  if (text === 'none') return { kind: 'none' }
  const word = ANOMALY_WORDS.find((known) => known.toLowerCase() === text.toLowerCase())
  if (word === undefined)
    reject(
      `unknown anomaly "${text}"; valid names include lost-update, G-single, G2-item and none`,
      column,
      nearestWord(text, ANOMALY_WORDS),
    )
  return { kind: 'text', text: word, exact: true }
}

function isOrdering(op: ComparisonOp): boolean {
  return op !== '=' && op !== '!='
}

function parseHealthState(token: ExprToken): (typeof HEALTH_STATES)[number] {
  const state = HEALTH_STATES.find((item) => item === token.text)
  if (state === undefined)
    reject(`a health state must be ${joinWithOr(HEALTH_STATES)}, not "${token.text}"`, token.column, nearestWord(token.text, HEALTH_STATES))
  return state
}

function parseRibbon(expression: ExpressionLexer, op: ComparisonOp): Operand {
  const first = expression.peek()
  if (isOrdering(op)) reject(`"ribbon" (the health timeline) can only be compared with = or !=, not ${op}`, first.column)
  const states: (typeof HEALTH_STATES)[number][] = []
  while (expression.peek().kind === 'word' && !isTimeKeyword(expression.peek())) states.push(parseHealthState(expression.next()))
  if (states.length === 0)
    reject(
      '"ribbon" (the health timeline) must be compared with a list of health states, for example ribbon = healthy degraded',
      first.column,
    )
  return { kind: 'ribbon', states }
}

function isTimeKeyword(token: ExprToken): boolean {
  return token.kind === 'word' && (token.text === 'within' || token.text === 'for')
}

function parseTime(expression: ExpressionLexer, word: 'expect' | 'always', claim: Claim, not: boolean): Expectation['time'] {
  const kind = claim.kind === 'statement' ? claim.statement.kind : claim.fact.kind
  const verdict = kind === 'verdict' || kind === 'used' || kind === 'anomaly' || kind === 'figure'
  const token = expression.peek()
  if (kind === 'figure' && word === 'always')
    reject('a figure of the comparison table cannot be used with "always". Use "expect" after the period', token.column)
  if (kind === 'recovered' && word === 'always')
    reject('the condition "recovered" cannot be used with "always". After a fault, type: expect recovered within 5s', token.column)
  if (!isTimeKeyword(token)) {
    const untimed = word === 'always' || verdict || kind === 'live'
    return untimed ? null : { kind: 'within', ms: kind === 'health' || kind === 'recovered' ? HEALTH_WITHIN_MS : DEFAULT_WITHIN_MS }
  }
  const watchesCheck = kind === 'verdict' && word === 'expect' && !not && token.text === 'for'
  if (verdict && !watchesCheck)
    reject(`this condition is checked only once, not over time. Remove "${token.text}" and its duration`, token.column)
  if (word === 'always' && token.text === 'for')
    reject(
      '"always" applies until the lab ends, so it cannot be used with "for". For a limited time, use "expect" with "for"',
      token.column,
    )
  const ms = takeDuration(expression)
  if (token.text === 'for') {
    const next = expression.peek()
    if (isTimeKeyword(next) && next.text === 'within') reject('"within" must come before "for", as in: within 8s for 2s', next.column)
    return { kind: 'for', ms }
  }
  if (word === 'always' || !isTimeKeyword(expression.peek()) || expression.peek().text !== 'for') return { kind: 'within', ms }
  return { kind: 'within', ms, steadyMs: takeDuration(expression) }
}

function takeDuration(expression: ExpressionLexer): number {
  const { text } = expression.next()
  const duration = expression.next()
  rejectIfDurationTooLong(duration.text, duration.column)
  const given = duration.text === '' ? '' : `, not "${duration.text}"`
  return parseDuration(duration.text) ?? reject(`${text} takes a duration like 250ms or 3s${given}`, duration.column)
}
