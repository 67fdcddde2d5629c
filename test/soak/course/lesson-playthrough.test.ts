/**
 * Plays lessons to the end on a real terminal as a student who first answers wrongly. By default it plays one lesson per theme, in
 * two sizes. `LESSONS=.` plays all, which takes an hour, and `LESSONS=election/ SIZE=80x24` a subset.
 * `SCREENS=FOLDER` saves the screens, one file per lesson and size. `READS=20` pauses 20 seconds before each step.
 */
import { appendFileSync, mkdirSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { expect, test } from 'vitest'
import { lessonLoadError } from '../../../src/course/lessons/catalogue.ts'
import { chooseRun } from '../../../src/course/lessons/lesson-builder.ts'
import { progressFolder, readProgress } from '../../../src/course/lessons/progress-store.ts'
import { loadLabs } from '../../../src/runner/lab-loader.ts'
import { lessonNames } from '../../../src/runner/lesson-index.ts'
import { stateFolder } from '../../../src/util/io/state-folder.ts'
import { freshFolder } from '../../e2e/built-cli-runner.ts'
import { openSession, processesOf, type Session } from '../../e2e/pseudo-terminal.ts'
import { playThrough } from '../../e2e/scripted-student.ts'
import { programOfMode } from '../../harness/programs.mjs'
import { describeWith, needs } from '../../needs.ts'

const SIZES = ['80x24', '120x40'].filter((size) => (process.env.SIZE ?? size) === size)
const { LESSONS, SCREENS, READS = '0' } = process.env
/** A screen is saved once its key-hint row has been unchanged for this long. */
const KEPT_AFTER_MS = 500
/** Skip the exercises and challenges, which have their own tests, and the `soak` labs, which only run for a long time. */
const all = lessonNames().filter((name) => !/^(?:exercises|challenges|soak)\//.test(name))
const load = async (name: string) => (await loadLabs({ paths: [name], stdin: null, tags: [] }))[0]
const themes = all.map(dirname)
const names = all.filter((name, i) => (LESSONS === undefined ? themes.indexOf(themes[i]) === i : new RegExp(LESSONS).test(name)))
const cases = SIZES.flatMap((size) => names.map((name) => [name, size] as const))

describeWith('node-pty', 'lesson playthrough', () => {
  test.concurrent.for(cases)('%s at %s', async ([name, size], context) => {
    const whyNot = (await lessonLoadError(name))?.message ?? null
    if (whyNot?.startsWith('cannot find ') === true) needs(programOfMode((await load(name)).lab.runs[0].mode), context)
    await play(name, size)
  })
})

async function play(name: string, size: string): Promise<void> {
  const [columns = 80, rows = 24] = size.split('x').map(Number)
  const source = await load(name)
  if (source === undefined) throw new Error(`no lab ${name}`)
  const folder = freshFolder()
  const session = openSession(folder, ['play', name, '--patience', '4'], { columns, rows })
  const keptAll = SCREENS === undefined ? () => {} : keepScreens(session, join(SCREENS, `${name.replace('/', '-')}-${size}.txt`))
  try {
    await playThrough(session, chooseRun(source, null).parts, Number(READS) * 1000).finally(keptAll)
    session.type('\x04')
    await session.sees(/left 0/)
    const played = readProgress(progressFolder(stateFolder({ HOME: folder, XDG_STATE_HOME: folder }))).get(name)
    expect(played).toMatchObject({ steps: played?.of, learnt: played?.asked, finishedAt: expect.any(String) })
    if (played !== undefined && played.asked > 0) expect(played.right).toBeLessThan(played.asked)
    expect(processesOf(folder)).toEqual([])
  } finally {
    session.end()
  }
}

/**
 * Appends the screen to `file` whenever the key-hint row changes, which marks a lesson step. The returned function stops and saves a last
 * screen.
 */
function keepScreens(session: Session, file: string): () => void {
  mkdirSync(dirname(file), { recursive: true })
  const keep = (): void => appendFileSync(file, `${session.screen().join('\n')}\n${'='.repeat(80)}\n`)
  let keys = ''
  let kept = ''
  const timer = setInterval(() => {
    const now = session.screen().at(-1) ?? ''
    if (now === keys && now !== kept) {
      keep()
      kept = now
    }
    keys = now
  }, KEPT_AFTER_MS)
  return () => {
    clearInterval(timer)
    keep()
  }
}
