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
import { type Copy, copyOf, replace } from './copies.ts'
import type { Fragment } from './schema.ts'
import { type Answer, askedOf, groupsOf, type Scene, type Steps, type Work } from './work.ts'
import { writtenTo } from './written.ts'

const NO_ANSWER: Answer = { outcome: 'info' }

interface Move {
  /** Unlocked copies that have the row. Several, where the same key was inserted into several fragments. */
  readonly from: readonly Copy[]
  /** Unlocked, and read before the first lock is taken. */
  readonly to: Copy
  readonly columns: string
  readonly asked: readonly Fragment[]
}

export function* moveRow(scene: Scene, { from, to, columns, asked }: Move): Work {
  const locks = from.map((copy) => replace(copy, { lock: { to: to.fragment.part, id: copy.version + 1 } }))
  const answers = yield locks
  const locked = locks.flatMap((ask, i) => (answers[i]?.outcome === 'ok' ? [copyOf(ask, ask.value[1])] : []))
  const failure = answers.find(({ outcome }) => outcome !== 'ok')
  const commits = { ...to.commits, ...Object.fromEntries(locked.map(({ fragment, version }) => [fragment.part, version])) }
  const [commit = NO_ANSWER] = failure === undefined ? yield [replace(to, { columns, commits })] : [unchanged(failure)]
  if (commit.outcome === 'fail') for (const copy of locked) yield* unlock(copy, copy.columns)
  if (commit.outcome !== 'ok' || scene.bug === 'move-inserts-only')
    return writtenTo(
      scene,
      asked,
      asked.map(() => commit),
    )
  const left: Fragment[] = []
  for (const copy of locked) if ((yield* unlock(copy, null)) !== null) left.push(copy.fragment)
  const [count, home] = [askedOf(scene, asked), groupsOf(scene, [to.fragment]).join()]
  if (left.length === 0) return { outcome: 'ok', value: `ok, moved to ${home}, ${count}`, facts: { asked: count } }
  const why = `${home} has the row now, and ${groupsOf(scene, left).join(' and ')} may have the old one still (${count})`
  return { outcome: 'info', code: 'two-rows', why }
}

/**
 * Ends the move that has locked `copy`, whose new fragment has `target`. Null: read the row again. Otherwise the answer of a group that could not be
 * written to.
 */
export function* resolveLock(copy: Copy, target: Copy): Steps<Answer | null> {
  if (target.commits?.[copy.fragment.part] === copy.lock?.id) return yield* unlock(copy, null)
  // The commit may still be on its way. A new version of the target makes it fail, and only then may the old copy take updates again.
  const [fence = NO_ANSWER] = yield [replace(target, {})]
  if (fence.outcome === 'ok') return yield* unlock(copy, copy.columns)
  return fence.code === 'conflict' ? null : unchanged(fence)
}

/** Removes the lock and leaves these columns; null leaves a tombstone. Returns null once the lock is gone, whoever removed it. */
function* unlock(locked: Copy, columns: string | null): Steps<Answer | null> {
  // The abort of a move into this fragment changes the version and leaves the lock.
  for (let copy = locked; copy.lock?.id === locked.lock?.id; ) {
    const [answer = NO_ANSWER] = yield [replace(copy, { columns, lock: undefined })]
    if (answer.outcome === 'ok') break
    if (answer.code !== 'conflict' || answer.was === undefined) return unchanged(answer)
    copy = copyOf(copy, answer.was)
  }
  return null
}

/** Bookkeeping changes no value of the row, so the update has certainly failed even if that write's outcome is unknown. */
function unchanged({ outcome, code = 'timeout', why = 'no answer' }: Answer): Answer {
  return { outcome: 'fail', code, why: outcome === 'info' ? 'no answer in time; nothing was changed' : why }
}
