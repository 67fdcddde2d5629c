/**
 * An operation on a table, step by step: each step asks some fragments at the same time and waits for all of them. It knows no time and no network:
 * whoever runs it carries the questions to the groups.
 */
import type { Operation, OperationResult } from '../../../machine/contract.ts'
import type { PlacedPart } from '../shard-map.ts'
import { allRowsKey } from './keys.ts'
import type { Fragment, Table } from './schema.ts'

export interface Ask extends Pick<Operation, 'f' | 'key' | 'value'> {
  readonly fragment: Fragment
}

export type Answer = Omit<OperationResult, 'id' | 'attempts'>

/** Answers come in the order of the questions. */
export type Steps<Result> = Generator<readonly Ask[], Result, readonly Answer[]>

export type Work = Steps<Answer>

/** What an operation is about, and who has the fragments. */
export interface Scene {
  readonly table: Table
  /** The part that it lies in now, and who has that: parts are joined and cut. Null while nobody has told. */
  partOf(fragment: Fragment): Pick<PlacedPart, 'id' | 'group'> | null
  /** `none`, or a known-bad variant. */
  readonly bug: string
}

export function refused(code: string, why: string): Answer {
  return { outcome: 'fail', code, why }
}

/** `asked 1 of 2`: groups, of those that have a fragment of the table. */
export function askedOf(scene: Scene, asked: readonly Fragment[]): string {
  return `asked ${groupsOf(scene, asked).length} of ${groupsOf(scene, scene.table.fragments).length}`
}

export function groupsOf({ partOf }: Scene, fragments: readonly Fragment[]): readonly string[] {
  return [...new Set(fragments.flatMap((fragment) => partOf(fragment)?.group ?? []))].sort()
}

/** Its group did answer: it has more rows of this fragment than fit in an answer. */
export function hasTooMany(answer: Answer | undefined): answer is Answer {
  return answer?.code === 'too-many-rows'
}

/** `g1 and g2 did not answer`; or why one of them could not. */
export function silentWords(scene: Scene, silent: readonly Fragment[], answers: readonly Answer[]): string {
  const full = answers.find(hasTooMany)
  if (full?.why !== undefined) return full.why
  const groups = groupsOf(scene, silent)
  return `${groups.length === 0 ? 'no group' : groups.join(' and ')} ${groups.length === 0 ? 'answered' : 'did not answer'}`
}

export function askAll({ table }: Scene, fragment: Fragment): Ask {
  return { fragment, f: 'get', key: allRowsKey(table, fragment), value: null }
}
