/** Finds comparisons that cannot fail, such as `leader != old` without the `$`, or `acked >= 0`. */

import type { Claim, Expectation, Fact } from '../../../language/command-ast.ts'
import { joinWithOr } from '../../../language/setting-parser.ts'
import { nearestWord } from '../../../language/spelling-suggestions.ts'
import { compareValues } from '../../../language/value-comparison.ts'
import { findMode, modes } from '../../../modes/core-modes.ts'
import { HEALTH_STATES } from '../../../protocol/cluster-view.ts'
import { isClient, isHelper, isNode } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Mode, SubjectSpec } from '../../../protocol/mode.ts'
import { normalizeDecimal } from '../../../util/decimal.ts'
import { findSubject } from '../../context/subject-reader.ts'

type Comparison = Extract<Claim, { kind: 'comparison' }>
type Value = string | number | null

export interface ComparisonContext {
  readonly mode: Mode
  readonly not: boolean
  /** The names of the variables. */
  readonly variables: readonly string[]
  /** The operand's value. */
  readonly wanted: Value
  /** The subject's values, for which the comparison has just held. */
  readonly observed: readonly Value[]
  /** The nodes and clients that have existed. Absent if more may come while the comparison is watched. */
  readonly cluster?: { readonly nodes: readonly EndpointId[]; readonly clients: readonly EndpointId[] }
}

/** The values that a subject can have. An open list of words may lack some. */
type Domain =
  | { readonly kind: 'number'; readonly min: number; readonly max: number }
  | { readonly kind: 'words'; readonly words: readonly string[]; readonly isOpen: boolean }
  | { readonly kind: 'process'; readonly mayBeSeveral: boolean }
  | { readonly kind: 'any' }

const LARGEST = Number.MAX_SAFE_INTEGER
const NON_NEGATIVE = { kind: 'number', min: 0, max: LARGEST } as const
/** A mode that does not list its roles probably has some of those of the core modes. */
const USUAL_ROLES = [...modes.values()].flatMap(({ subjects }) => subjects.find(({ name }) => name === 'role')?.values ?? [])

/** Returns why a claim cannot fail, if its text alone shows that. The roles of a protocol are known only once it runs. */
export function whyConstantAsWritten({ claim, not }: Expectation, mode: Mode, variables: readonly string[]): string | null {
  if (claim.kind !== 'comparison' || claim.operand.kind === 'variable' || claim.operand.kind === 'ribbon') return null
  const wanted = claim.operand.kind === 'text' ? claim.operand.text : null
  const context = { mode, not, variables, wanted, observed: [] }
  const domain = domainOf(claim.fact, context)
  // Without `not`, a word in an order such as `<` makes the claim fail.
  const cannotHold = claim.op !== '=' && claim.op !== '!=' && !isNumber(wanted) && !not
  return cannotHold || (domain.kind === 'words' && domain.isOpen) ? null : whyConstant(claim, context)
}

/** Returns why a comparison that holds could not have failed, or null if it could. */
export function whyConstant(comparison: Comparison, context: ComparisonContext): string | null {
  const { fact, op, operand } = comparison
  const { not, wanted, observed, cluster } = context
  if (fact.kind === 'ratio' && fact.over === fact.under) return `it divides $${fact.over} by itself`
  if (fact.kind === 'order' && fact.first === fact.second) return `it compares ${fact.first} with itself`
  if (fact.kind === 'offset' || operand.kind === 'ribbon') return null
  if (fact.kind === 'metric' && observed.includes(null) && wanted !== null)
    return `there is no counter ${fact.name}. Type "metrics" to list the counters`
  if ((fact.kind === 'acked' || fact.kind === 'unknown') && fact.client !== null && cluster?.clients.includes(fact.client) === false)
    return `${fact.client} has sent no request`
  const domain = domainOf(fact, context)
  if (op !== '=' && op !== '!=') {
    const text = [wanted, ...observed.filter((value) => value !== null)].find((value) => !isNumber(value))
    if (text !== undefined) return `${op} compares only numbers, and ${text ?? 'none'} is not a number`
  } else if ((op === '!=') !== not) {
    const why = whyNeverEqual(comparison, domain, context)
    if (why !== null) return why
  }
  // A variable holds a measurement, which could have been another one.
  if (domain.kind !== 'number' || operand.kind !== 'text' || !isNumber(wanted)) return null
  const { min, max } = domain
  const samples = [min, max, Number(wanted)].filter((sample) => sample >= min && sample <= max)
  if (samples.some((sample) => compareValues(sample, op, wanted) === not)) return null
  return max === LARGEST ? 'the value is never negative' : `the value is always between ${min} and ${max}`
}

function whyNeverEqual({ fact, operand }: Comparison, domain: Domain, { wanted, variables, cluster }: ComparisonContext): string | null {
  if (wanted === null) return domain.kind === 'number' && isNeverNone(fact) ? 'the value is always a number' : null
  const text = String(wanted)
  if (domain.kind === 'words' && text.split(/[ ,]+/).every((word) => domain.words.includes(word))) return null
  const isBareWord = operand.kind === 'text' && !operand.exact
  if (isBareWord && variables.includes(text) && !isProcess(text))
    return `${text} is a word here, not the variable. Did you mean $${text}? For the word, write "${text}" in quotes`
  if (isBareWord && text.includes('*')) return `* is no wildcard here. For a value with a star, write "${text}" in quotes`
  switch (domain.kind) {
    case 'number':
      return isNumber(text) ? null : `the value is a number, and ${text} is not`
    case 'words': {
      const near = nearestWord(text, domain.words)
      if (domain.isOpen)
        return near === undefined || !isBareWord
          ? null
          : `${text} is not a known role. Did you mean ${near}? If not, write "${text}" in quotes`
      return `the value is never ${text}. ${near === undefined ? `It is ${joinWithOr(domain.words)}` : `Did you mean ${near}?`}`
    }
    case 'process': {
      const id = isBareWord && /^\d+$/.test(text) ? `n${text}` : text
      if (!id.split(' ').every(isProcess)) return `the value is a process such as n1, and ${text} is not. To name one, use "let"`
      if (id.includes(' ') && !domain.mayBeSeveral) return `the value is one process, and ${text} are several`
      return isNode(id) && cluster?.nodes.includes(id) === false ? `there is no node ${id}` : null
    }
    case 'any':
      return null
  }
}

function domainOf(fact: Fact, context: ComparisonContext): Domain {
  switch (fact.kind) {
    case 'failed':
      return { ...NON_NEGATIVE, max: context.cluster?.nodes.length ?? LARGEST }
    case 'acked':
    case 'unknown':
    case 'count':
    case 'application':
    case 'metric':
    case 'latency':
    case 'lamport':
      return NON_NEGATIVE
    case 'figure':
      return fact.figure.name === 'served' ? { ...NON_NEGATIVE, max: 100 } : NON_NEGATIVE
    case 'ratio':
      return { ...NON_NEGATIVE, min: -LARGEST }
    case 'predicted':
      return { kind: 'words', words: HEALTH_STATES, isOpen: false }
    case 'order':
      return { kind: 'words', words: ['before', 'after', 'concurrent', 'same'], isOpen: false }
    case 'mode':
      return domainOfSubject(findSubject(context.mode, fact.name, fact.nodes !== null), context)
    default:
      return { kind: 'any' }
  }
}

function domainOfSubject({ name, values, selects }: SubjectSpec, { mode, observed, cluster }: ComparisonContext): Domain {
  const { leaderLabels, roleWords = [] } = mode.topology ?? {}
  if (values !== undefined) return { kind: 'words', words: values, isOpen: false }
  if (selects === true) return { kind: 'process', mayBeSeveral: true }
  if (name === leaderLabels?.lead) return { kind: 'process', mayBeSeveral: false }
  if (name === 'role')
    return { kind: 'words', words: [...observed.flatMap((role) => role ?? []).map(String), ...roleWords, ...USUAL_ROLES], isOpen: true }
  // The numbers of a protocol, such as a balance, may be negative or turn into text. Those of the built-in modes are counts and indexes.
  const isBuiltIn = mode.source === undefined && (mode.driver !== undefined || findMode(mode.name) !== null)
  if (!isBuiltIn || !observed.some((value) => typeof value === 'number')) return { kind: 'any' }
  return { ...NON_NEGATIVE, max: (name === 'leaders' || name === 'primaries') && cluster !== undefined ? cluster.nodes.length : LARGEST }
}

function isNeverNone({ kind }: Fact): boolean {
  return kind !== 'mode' && kind !== 'metric'
}

function isNumber(value: Value): boolean {
  return typeof value === 'number' || (value !== null && normalizeDecimal(value) !== null)
}

function isProcess(id: string): boolean {
  return isNode(id) || isHelper(id) || isClient(id)
}
