/**
 * Moves a row to another fragment in three compare-and-set writes:
 *
 * 1. Lock the old copy. No update changes a locked copy.
 * 2. Write the new copy, with the id of that lock. This commits the move.
 * 3. Replace the old copy with a tombstone.
 *
 * The client may fail after any step. The next update of the row finds the lock and looks at the new fragment: it finishes a committed move, and aborts
 * any other. So only one copy takes updates at any time, and a copy is deleted only after its content was written elsewhere.
 */
import type { TableFragment } from '../../../../models/tables/table-schema.ts'
import { combineWriteResults } from './combine-write-results.ts'
import { casRequest, type RowCopy, rowCopyOf } from './row-read-and-cas.ts'
import {
  formatGroupsAsked,
  groupsOfFragments,
  type StatementContext,
  type StatementResult,
  type StatementRun,
  type StatementSteps,
} from './statement-steps.ts'

const NO_ANSWER: StatementResult = { outcome: 'info' }

interface RowMove {
  /** The unlocked copies that hold the row. There are several if the same key was inserted into several fragments. */
  readonly from: readonly RowCopy[]
  /** The row's record in the destination fragment. It must be unlocked, and must have been read before any source copy is locked. */
  readonly to: RowCopy
  readonly columns: string
  readonly asked: readonly TableFragment[]
}

export function* moveRow(context: StatementContext, { from, to, columns, asked }: RowMove): StatementRun {
  const locks = from.map((copy) => casRequest(copy, { lock: { to: to.fragment.part, id: copy.version + 1 } }))
  const answers = yield locks
  const locked = locks.flatMap((request, i) => (answers[i]?.outcome === 'ok' ? [rowCopyOf(request, request.value[1])] : []))
  const failure = answers.find(({ outcome }) => outcome !== 'ok')
  const commits = { ...to.commits, ...Object.fromEntries(locked.map(({ fragment, version }) => [fragment.part, version])) }
  const [commit = NO_ANSWER] = failure === undefined ? yield [casRequest(to, { columns, commits })] : [definiteFailure(failure)]
  if (commit.outcome === 'fail') for (const copy of locked) yield* unlock(copy, copy.columns)
  if (commit.outcome !== 'ok' || context.bug === 'move-inserts-only')
    return combineWriteResults(
      context,
      asked,
      asked.map(() => commit),
    )
  const stillLocked: TableFragment[] = []
  for (const copy of locked) if ((yield* unlock(copy, null)) !== null) stillLocked.push(copy.fragment)
  const [count, targetGroup] = [formatGroupsAsked(context, asked), groupsOfFragments(context, [to.fragment]).join()]
  if (stillLocked.length === 0) return { outcome: 'ok', value: `ok, moved to ${targetGroup}, ${count}`, facts: { asked: count } }
  const why = `${targetGroup} has the row now, but ${groupsOfFragments(context, stillLocked).join(' and ')} may still have the old copy (${count})`
  return { outcome: 'info', code: 'two-rows', why }
}

/** Finishes or aborts the move that locked `copy`. Returns null if the caller should reread the row, or a failed write's error. */
export function* resolveLock(copy: RowCopy, target: RowCopy): StatementSteps<StatementResult | null> {
  if (target.commits?.[copy.fragment.part] === copy.lock?.id) return yield* unlock(copy, null)
  // Abort the move. Its committing write may still be in flight, so first bump the destination's version, which makes that compare-and-set
  // fail. Only then unlock the old copy.
  const [fence = NO_ANSWER] = yield [casRequest(target, {})]
  if (fence.outcome === 'ok') return yield* unlock(copy, copy.columns)
  return fence.code === 'conflict' ? null : definiteFailure(fence)
}

/** Unlocks a row copy and sets its columns (null writes a tombstone). Returns null once the lock is gone, or a failed write's error. */
function* unlock(locked: RowCopy, columns: string | null): StatementSteps<StatementResult | null> {
  // Retry a failed compare-and-set while the same lock is present. Aborting another move, into this fragment, bumps the record's version
  // without removing the lock.
  for (let copy = locked; copy.lock?.id === locked.lock?.id;) {
    const [answer = NO_ANSWER] = yield [casRequest(copy, { columns, lock: undefined })]
    if (answer.outcome === 'ok') break
    if (answer.code !== 'conflict' || answer.was === undefined) return definiteFailure(answer)
    copy = rowCopyOf(copy, answer.was)
  }
  return null
}

/** Turns a failed or unanswered metadata write into a definite failure of the update. Even if the write did apply, it changed no column. */
function definiteFailure({ outcome, code = 'timeout', why = 'no answer' }: StatementResult): StatementResult {
  return { outcome: 'fail', code, why: outcome === 'info' ? 'no answer in time; nothing was changed' : why }
}
