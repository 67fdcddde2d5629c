/** Parses the subjects that are figures of the comparison table, such as `served(calm)` and `read-latency(p99, zone down, zone=eu)`. */
import { normalizeDecimal } from '../../util/decimal.ts'
import { LATENCIES, type LatencyName } from '../../util/percentile.ts'
import type { Figure, FigureFact, Operand } from '../command-ast.ts'
import type { LanguageContext } from '../parse-context.ts'
import { joinWithOr } from '../setting-parser.ts'
import { nearestWord } from '../spelling-suggestions.ts'
import type { ExpressionLexer, ExprToken } from './expression-lexer.ts'
import { requireKnownZone } from './node-set-parser.ts'
import { reject } from './parse-errors.ts'

/** A name must leave room for the figures in a row of 80 columns. */
const MAX_PERIOD_CHARS = 24
const PERIOD_WORD = /^[\p{L}\p{N}][\p{L}\p{M}\p{N}.%/+-]*$/u

export const FIGURE_SUBJECTS: readonly (readonly [string, string])[] = [
  [
    'served(PERIOD)',
    'the share of the requests due in a period that were answered within the deadline, as in served(calm) >= 99%; without (PERIOD), this and the next six cover the whole run; add zone=NAME for the clients of one zone, and of=reads or of=writes',
  ],
  ['throughput(PERIOD)', 'the answers a second that came in a period, as in throughput(calm) >= 90/s'],
  ['due-ops(PERIOD)', 'the requests that were due in a period, also those that were never sent'],
  ['read-latency(p99,PERIOD)', 'like due-latency, but of the reads that were due in a period'],
  ['write-latency(p99,PERIOD)', 'like due-latency, but of the writes that were due in a period'],
  ['stale-reads(PERIOD)', 'the reads of a period that missed a write which was acknowledged before they began'],
  ['lost-writes(PERIOD)', 'the acknowledged writes of a period that the final reads show to be lost'],
]

/** Joins the words of a period's name, which begins at `column`. */
export function periodName(words: readonly string[], column: number): string {
  const name = words.join(' ').normalize()
  if (!name.split(' ').every((word) => PERIOD_WORD.test(word)))
    reject(`"${name}" cannot name a period. Use words of letters, digits and hyphens, such as: zone down`, column)
  if (name.length > MAX_PERIOD_CHARS) reject(`the name of a period has at most ${MAX_PERIOD_CHARS} characters. Shorten it`, column)
  return name
}

export function parseStatistic(subject: string, expression: ExpressionLexer): LatencyName {
  expression.need('(', `${subject}() needs a statistic, for example ${subject}(mean) or ${subject}(p99.9)`)
  const token = expression.next()
  const of = LATENCIES.find((name) => name === token.text)
  return of ?? reject(`${subject} takes ${joinWithOr(LATENCIES)}, not "${token.text}"`, token.column, nearestWord(token.text, LATENCIES))
}

export function parseFigure(name: Figure['name'], expression: ExpressionLexer, context: LanguageContext): FigureFact {
  const isLatency = name === 'read-latency' || name === 'write-latency'
  const figure: Figure = isLatency ? { name, of: parseStatistic(name, expression) } : { name }
  const hasArguments = expression.take(isLatency ? ',' : '(')
  let period: string | null = null
  let zone: string | null = null
  let access: FigureFact['access']
  const takesAccess = ['served', 'throughput', 'due-ops'].includes(name)
  for (let hasMore = hasArguments; hasMore; hasMore = expression.take(',')) {
    const { column } = expression
    const words: string[] = []
    while (['word', 'quoted'].includes(expression.peek().kind)) words.push(expression.next().text)
    const option = expression.take('=') ? words.join(' ') : null
    if (option === 'zone' && zone === null) zone = requireKnownZone(expression.next().text, column, context)
    else if (option === 'of' && takesAccess && access === undefined) access = parseAccess(expression.next())
    else if (option === null && words.length > 0 && (period ?? zone ?? access) === undefined) period = periodName(words, column)
    else reject(`${name}() takes one period, and then zone=NAME${takesAccess ? ', of=reads or of=writes' : ''}`, column)
  }
  if (isLatency || hasArguments) expression.need(')', `after the arguments of ${name}`)
  return { kind: 'figure', figure, period, zone, ...(access !== undefined && { access }) }
}

function parseAccess({ text, column }: ExprToken): 'read' | 'write' {
  if (text !== 'reads' && text !== 'writes') reject(`of= takes reads or writes, not "${text}"`, column)
  return text === 'reads' ? 'read' : 'write'
}

/** Returns a bound of `throughput` in answers a second. */
export function parseRateBound({ text, column }: ExprToken): Operand {
  const rate = normalizeDecimal(text.replace(/\/s$/, ''))
  if (rate === null) reject(`"throughput" is compared with a rate like 90/s, not "${text}"`, column)
  return { kind: 'text', text: rate, exact: false }
}

/** Returns a bound of `served` in percent. The sign is required, since 1 could mean 1 %, all requests, or one request. */
export function parseShareBound({ text, column }: ExprToken): Operand {
  const percent = text.endsWith('%') ? normalizeDecimal(text.slice(0, -1)) : null
  if (percent === null) reject(`"served" is compared with a share like 99.9%, not "${text}"`, column)
  return { kind: 'text', text: percent, exact: false }
}
