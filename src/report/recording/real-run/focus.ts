/** Decides what the first screen of a real run's report is about: the failure and its operations, or else the run's first operations. */
import { mentions } from '../../../events/causality/traced-message.ts'
import { isEarlierWrite } from '../../../history/earlier-run-writes.ts'
import { isUserClient } from '../../../protocol/endpoint-ids.ts'
import { INVARIANTS_CHECK } from '../../../protocol/mode-checks.ts'
import { TailBuffer } from '../../../util/tail-buffer.ts'
import { failedCheck, failedCommand, failureSummary } from '../../formats/reporter-phrases.ts'
import type { CaseResult } from '../../result.ts'
import type { EventSummary, OperationBatches, ReportedCheck, SavedResult, ShownOperation } from '../model.ts'
import type { Cause } from '../trace-model.ts'
import { type BrokenRule, brokenRuleOf, operationsOfWrites } from './broken-rule.ts'

const MAX_WITNESS_OPERATIONS = 16
/** A failure without a witness is shown with this many of the operations before it. */
const MAX_EARLIER_OPERATIONS = 4
const MAX_FIRST_OPERATIONS = 40

export interface Focus {
  readonly cause: Cause | null
  /** In the order of their invocation. */
  readonly operations: readonly ShownOperation[]
  /** How many operations prove the violation; 0 if `operations` only precede it. */
  readonly witnessSize: number
  /** Why the operations cannot be put in an order, one sentence for each edge of a dependency cycle. */
  readonly notes?: readonly string[]
  /** When the failure was noticed. Null if it has a witness, or if nothing failed. */
  readonly failedNs: number | null
  /** Set if the failure is a broken rule. If that names writes, `operations` are those. */
  readonly brokenRule?: BrokenRule
  /** Set if the failed step is about requests that were not served, and `operations` are the last of these. */
  readonly showsUnserved?: true
}

export interface JudgedRun {
  readonly story: EventSummary
  readonly result: SavedResult | null
  readonly judgements: readonly ReportedCheck[]
}

interface Failure {
  readonly cause: Cause
  readonly atNs: number
  readonly check?: ReportedCheck
  /** Whether the failed step is about requests, of which some were not served. */
  readonly hasErrors?: boolean
  readonly brokenRule?: BrokenRule
}

export async function chooseFocus(run: JudgedRun, batches: OperationBatches): Promise<Focus> {
  const failure = firstFailure(run)
  if (failure === null) return { cause: null, operations: await firstOperations(batches), witnessSize: 0, failedNs: null }
  const { cause, check, atNs, brokenRule } = failure
  if (brokenRule !== undefined) {
    const operations = await (brokenRule.writes.length > 0 ? operationsOfWrites(brokenRule, batches) : operationsBefore(failure, batches))
    return { cause, operations, witnessSize: 0, failedNs: atNs, brokenRule }
  }
  if (failure.hasErrors === true) {
    const unserved = await unservedBefore(atNs, batches)
    return { cause, operations: unserved, witnessSize: 0, failedNs: atNs, showsUnserved: true }
  }
  if (check === undefined || check.witness.length === 0)
    return { cause, operations: await operationsBefore(failure, batches), witnessSize: 0, failedNs: atNs }
  const { witness, witnessLeft, cycle } = check
  const notes = cycle?.edges.slice(0, MAX_WITNESS_OPERATIONS).map(({ from, to, explanation }) => `${from} before ${to}: ${explanation}`)
  return {
    cause,
    operations: witness.slice(-MAX_WITNESS_OPERATIONS),
    witnessSize: witness.length + witnessLeft,
    failedNs: null,
    ...(notes && { notes }),
  }
}

/** What failed the run comes first. A violation that a lab expected, or that a session found, is explained if nothing else failed. */
function firstFailure({ story, result, judgements }: JudgedRun): Failure | null {
  const violations = judgements
    // The first screen of a lab is about what the lab checks.
    .filter(({ verdict, isLive }) => verdict === 'invalid' && !(isLive && result?.kind === 'lab'))
    .sort((a, b) => Number(b.witness.length > 0) - Number(a.witness.length > 0))
    .sort((a, b) => Number(b.notPromised === undefined) - Number(a.notPromised === undefined))
  const ofCheck = (check: ReportedCheck | undefined): Failure | null => (check === undefined ? null : failureOfCheck(check, story))
  const block = result?.cases.find(({ status }) => status === 'failed')
  if (block !== undefined) return ofCheck(violations.find(({ name }) => name === failedCheck(block)?.name)) ?? failureOfBlock(block, story)
  const incident = result?.incidents.find(({ explained }) => explained === null)
  const rule = { death: 'no process ends unplanned', log: 'no log has a fatal line', finding: 'health is as predicted' }[
    incident?.kind ?? 'finding'
  ]
  return (
    ofCheck(violations.find(({ final, passed }) => final && !passed)) ??
    (incident === undefined ? ofCheck(violations[0]) : { cause: { rule, sentence: incident.text }, atNs: incident.time })
  )
}

export function failureOfCheck(check: ReportedCheck, story: EventSummary): Failure {
  const { name, why, responsible, notPromised } = check
  if (name === INVARIANTS_CHECK && check.witness.length === 0) {
    const brokenRule = brokenRuleOf(check, story)
    return { cause: brokenRule.cause, atNs: brokenRule.atNs, brokenRule }
  }
  const { told, lastNs } = story
  // The lab may have seen the violation long before the check reports it.
  const broken = told.find(({ type, text }) => type === 'broken' && text === `BROKEN ${why}`)
  const promise = notPromised !== undefined && { heading: `Violated: ${name} (not promised)`, background: `Note: ${notPromised}.` }
  return {
    cause: { rule: name, sentence: why, ...promise, ...(responsible && { responsible }) },
    atNs: broken?.atNs ?? check.atNs ?? lastNs,
    check,
  }
}

export function failureOfBlock(block: CaseResult, { blocks, commands, lastNs }: EventSummary): Failure {
  const endNs = blocks.find(({ line, status }) => line === block.line && status === 'failed')?.atNs ?? lastNs
  const failed = failedCommand(block)
  const recorded = commands.findLast(({ atNs, text }) => atNs <= endNs && text === failed?.command)
  const [summary = ''] = failureSummary(block).split('\n')
  // The rule already names the command.
  const sentence = summary.replace(`${failed?.command}: `, '').replace(/^fail: /, '')
  const hasErrors = block.cause?.choice === 'typical'
  return { cause: { rule: failed?.command ?? block.heading, sentence }, atNs: recorded?.answer?.atNs ?? endNs, hasErrors }
}

async function unservedBefore(atNs: number, batches: OperationBatches): Promise<readonly ShownOperation[]> {
  const last = new TailBuffer<ShownOperation>(MAX_EARLIER_OPERATIONS)
  for await (const batch of batches)
    for (const operation of batch) {
      const isUnserved = operation.isUnserved === true || operation.endNs === null
      if (isUnserved && operation.beginNs <= atNs && !operation.isFinalRead && !isEarlierWrite(operation)) last.push(operation)
    }
  return last.all.toSorted((a, b) => a.beginNs - b.beginNs)
}

/** Returns the last operations on the keys that the failure names; else the last of the user's clients; else the last of the load. */
async function operationsBefore({ cause, atNs }: Failure, batches: OperationBatches): Promise<readonly ShownOperation[]> {
  const words = JSON.stringify(`${cause.rule} ${cause.sentence}`)
  const onKeys = new TailBuffer<ShownOperation>(MAX_EARLIER_OPERATIONS)
  const ofUser = new TailBuffer<ShownOperation>(MAX_EARLIER_OPERATIONS)
  const ofLoad = new TailBuffer<ShownOperation>(MAX_EARLIER_OPERATIONS)
  for await (const batch of batches) {
    for (const operation of batch) {
      if (operation.beginNs > atNs || isEarlierWrite(operation)) continue
      if (operation.key !== null && mentions(words, operation.key)) onKeys.push(operation)
      else if (isUserClient(operation.client)) ofUser.push(operation)
      else if (!operation.isFinalRead) ofLoad.push(operation)
    }
  }
  const chosen = [onKeys, ofUser].find(({ all }) => all.length > 0) ?? ofLoad
  return chosen.all.toSorted((a, b) => a.beginNs - b.beginNs)
}

async function firstOperations(batches: OperationBatches): Promise<readonly ShownOperation[]> {
  const first: ShownOperation[] = []
  for await (const batch of batches) {
    for (const operation of batch) if (first.length < MAX_FIRST_OPERATIONS && !isEarlierWrite(operation)) first.push(operation)
    if (first.length === MAX_FIRST_OPERATIONS) break
  }
  return first.sort((a, b) => a.beginNs - b.beginNs)
}
