/** Reads a mode's subject, such as `copies(log)`, from the running cluster. */

import type { SubjectCall } from '../../language/command-ast.ts'
import type { EndpointId } from '../../protocol/machine.ts'
import type { ClusterInspector, Mode, SubjectSpec } from '../../protocol/mode.ts'
import { clusterPortOf } from '../run/cluster-inspector.ts'
import { Refusal } from '../run/command-outcome.ts'
import type { ValueRange } from '../run/ranges.ts'
import type { Run } from '../run/run.ts'
import type { Session } from '../session/session.ts'

/** One observed value of a fact. A fact about several nodes has one observation per node, and must hold for each. */
export interface FactObservation {
  readonly of: string
  readonly value: string | number | null
  /** Set if the value is a list of processes, which `value` shows with spaces between them. */
  readonly ids?: readonly EndpointId[]
  /** The reason why the value is unavailable. If set, neither the comparison nor its negation holds. */
  readonly silent?: string
  /** The reason why the value is only a lower bound. A comparison that a higher value would change is undecided. */
  readonly mayGrow?: string
  /** Set if only a range is known, in which `value` lies. */
  readonly range?: ValueRange | undefined
  /** A remark on the value, for the text of a failed claim. */
  readonly remark?: string
  /** Explains a null value, and says what to type. */
  readonly whyNone?: string
}

/** Throws Refusal if the mode has no such subject. */
export function findSubject(mode: Mode, name: string, isOfNode: boolean): SubjectSpec {
  const subject = mode.subjects.findLast((each) => each.name === name && (each.args === 'node') === isOfNode)
  if (subject === undefined) throw new Refusal(`${mode.name} has no ${name}`)
  return subject
}

/** The result's `of` is the call with its variables filled in. Throws Refusal if a variable does not exist. */
export async function readSubject(
  run: Run,
  session: Session,
  subject: SubjectSpec,
  given: SubjectCall['args'],
  cluster: ClusterInspector = clusterPortOf(run),
): Promise<FactObservation> {
  const args = given.map((arg) => (typeof arg === 'string' ? arg : String(variableValue(session, arg.variable) ?? 'none')))
  const of = args.length === 0 ? subject.name : `${subject.name}(${args.join(',')})`
  const result = await subject.read(cluster, ...args)
  if (typeof result !== 'object' || result === null) return { of, value: result }
  if ('why' in result) return { of, value: null, silent: result.why }
  return 'whyNone' in result ? { of, value: null, whyNone: result.whyNone } : { of, value: result.join(' '), ids: result }
}

/**
 * Returns a variable's value. Throws Refusal if it is undefined (as after `reset`), because treating it as `none` would make every `!=`
 * pass.
 */
export function variableValue({ variables }: Session, name: string): string | number | null {
  const value = variables.get(name)
  if (value === undefined) throw new Refusal(`there is no variable $${name}`)
  return typeof value === 'object' && value !== null ? value.join(' ') : value
}
