/** Lists the page's lessons with the user's progress: the one to continue, the paths and the weeks, or the results of a search. */

import type { JSX } from 'preact'
import { useMemo, useState } from 'preact/hooks'
import { pathsOf } from '../../../course/lessons/paths.ts'
import { plural } from '../../../util/plural.ts'
import { isUnfinished, lessonToContinue, type MenuLesson } from '../../menu-lesson.ts'
import { Dialog } from '../Dialog.tsx'
import { IconButton } from '../IconButton.tsx'
import type { SavedRun } from '../saved-run.ts'
import { lessonOf } from '../shown-lab.ts'
import { useClient, useLab } from '../use-lab.ts'
import { HandIn } from './HandIn.tsx'
import { indexLessons, MAX_QUERY_LENGTH, searchLessons } from './lesson-search.ts'
import { RunList } from './RunList.tsx'

const STATUS_TEXTS: Readonly<Record<MenuLesson['status'], string>> = { new: '', begun: '◐ begun', run: '● played', learnt: '✓ learnt' }
/** Earlier versions stored some progress without its run. */
const NO_RUN_KEPT = 'This page does not have your finished run. To hand it in, play it again.'

interface ListProps {
  readonly lessons: readonly MenuLesson[]
  open(lesson: string, run?: SavedRun): void
}

interface LessonsDialogProps {
  readonly list: 'lessons' | 'challenges'
  showList(list: 'challenges'): void
  onOpen(): void
  onClose(): void
}

export function LessonsDialog({ list, showList, onOpen, onClose }: LessonsDialogProps): JSX.Element {
  const client = useClient()
  const { lessons } = useLab((state) => ({ lessons: state.lessons }))
  const [query, setQuery] = useState('')
  const open = (lesson: string, run?: SavedRun): void => {
    closeWithoutFocus()
    onOpen()
    client.openLesson(lesson, run)
  }
  const challenges = lessons.filter(({ score }) => score !== undefined)
  if (list === 'challenges')
    return (
      <Dialog key={list} title="Challenges" isWide onClose={onClose}>
        <p>Break a system in as few moves as you can. Then repair it.</p>
        <form method="dialog" class="lesson-menu">
          <LessonList lessons={challenges} open={open} />
        </form>
      </Dialog>
    )
  return (
    <Dialog title="Lessons" isWide onClose={onClose}>
      <div class="lesson-search">
        <input
          type="search"
          aria-label="Find a lesson"
          placeholder="Find a lesson"
          maxLength={MAX_QUERY_LENGTH}
          onInput={(event) => setQuery(event.currentTarget.value)}
        />
        {challenges.length > 0 && query === '' && <IconButton icon="flag" label="Challenges" onClick={() => showList('challenges')} />}
      </div>
      {lessons.length === 0 ? (
        <p>The list comes when the lab has started.</p>
      ) : (
        <form method="dialog" class="lesson-menu">
          {query.trim() === '' ? <Overview lessons={lessons} open={open} /> : <Results lessons={lessons} query={query} open={open} />}
        </form>
      )}
      <p class="muted">A lesson is learnt when you have played it, and answered every question correctly.</p>
    </Dialog>
  )
}

/** A dialog returns the focus to the button that opened it. If nothing has the focus, the lesson's card gives it to its main button. */
function closeWithoutFocus(): void {
  document.querySelector<HTMLDialogElement>('dialog[open]')?.close()
  if (document.activeElement instanceof HTMLElement) document.activeElement.blur()
}

function Overview({ lessons, open }: ListProps): JSX.Element {
  const paths = pathsOf(lessons)
  if (paths.length === 0) return <LessonList lessons={lessons} open={open} />
  const next = lessonToContinue(lessons)
  return (
    <>
      {next !== undefined && (
        <button type="submit" class="primary" data-continue={next.name} onClick={() => open(next.name)}>
          {lessons.every(({ status }) => status === 'new') ? 'Start' : 'Continue'}: {next.title}
        </button>
      )}
      {paths.map((path) => (
        <section key={path.title} class="lesson-path">
          <h3>
            {path.title} <PlayedCount lessons={path.lessons} />
          </h3>
          <LessonList lessons={path.lessons} open={open} />
        </section>
      ))}
      <h3>All lessons</h3>
      {[...new Set(lessons.map(({ week }) => week))].map((week) => {
        const ofWeek = lessons.filter((lesson) => lesson.week === week)
        return (
          <details key={week}>
            <summary>
              {week} <PlayedCount lessons={ofWeek} />
            </summary>
            <LessonList lessons={ofWeek} listedAbove={paths.flatMap((path) => path.lessons)} open={open} />
          </details>
        )
      })}
    </>
  )
}

function PlayedCount({ lessons }: Pick<ListProps, 'lessons'>): JSX.Element {
  const played = lessons.filter((lesson) => !isUnfinished(lesson)).length
  return (
    <small class="muted played-count">{played === 0 ? plural(lessons.length, 'lesson') : `${played} of ${lessons.length} played`}</small>
  )
}

function Results({ lessons, query, open }: ListProps & { readonly query: string }): JSX.Element {
  const { files } = useClient().content
  const index = useMemo(() => indexLessons(lessons, files), [lessons, files])
  const found = useMemo(() => searchLessons(index, query), [index, query])
  return (
    <>
      <p role="status">{found.length === 0 ? 'No lesson has these words. Try fewer words, or others.' : plural(found.length, 'lesson')}</p>
      <LessonList lessons={found} showsWeek open={open} />
    </>
  )
}

interface LessonListProps extends ListProps {
  /** These lessons get no `data-name` here, so that a name selects one button. */
  readonly listedAbove?: readonly MenuLesson[]
  readonly showsWeek?: boolean
}

function LessonList({ lessons, listedAbove = [], showsWeek = false, open }: LessonListProps): JSX.Element {
  const client = useClient()
  const current = useLab(lessonOf)
  return (
    <div class="menu-list">
      {lessons.map((lesson) => (
        <div key={lesson.name} class="lesson-row">
          <button
            type="submit"
            data-name={listedAbove.includes(lesson) ? undefined : lesson.name}
            data-status={lesson.status}
            aria-current={lesson.name === current}
            onClick={() => open(lesson.name)}
          >
            <span>
              {lesson.title} {showsWeek && <small class="muted lesson-week">{lesson.week}</small>}
              {lesson.score !== undefined && <small class="muted lesson-week">Challenge: {lesson.score}</small>}
            </span>{' '}
            <small class="lesson-status">{STATUS_TEXTS[lesson.status]}</small> <small class="muted">{lesson.minutes} min</small>
          </button>
          <HandIn lesson={lesson.name} />
          {!isUnfinished(lesson) && client.recordOf(lesson.name).handIn === null && <small class="muted no-hand-in">{NO_RUN_KEPT}</small>}
          <RunList runs={client.recordOf(lesson.name).runs} open={(run) => open(lesson.name, run)} />
        </div>
      ))}
    </div>
  )
}
