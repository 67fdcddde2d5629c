/** Lists the page's lessons by week, with the user's progress. */
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { MenuLesson } from '../../menu-lesson.ts'
import { Dialog } from '../Dialog.tsx'
import { lessonOf } from '../shown-lab.ts'
import { useClient, useLab } from '../use-lab.ts'
import { lessonsByWeek } from './lesson-menu.ts'

const STATUS_TEXTS: Readonly<Record<MenuLesson['status'], string>> = { new: '', begun: '◐ begun', run: '● played', learnt: '✓ learnt' }

export function LessonsDialog({ onOpen, onClose }: { onOpen(): void; onClose(): void }): JSX.Element {
  const client = useClient()
  const { lessons, current } = useLab((state) => ({ lessons: state.lessons, current: lessonOf(state) }))
  const [query, setQuery] = useState('')
  const weeks = [...lessonsByWeek(lessons, query)]
  const open = (lesson: string): void => {
    onOpen()
    client.start({ lesson })
  }
  return (
    <Dialog title="Lessons" isWide onClose={onClose}>
      <div class="lesson-search">
        <input
          type="search"
          aria-label="Find a lesson"
          placeholder="Find a lesson"
          onInput={(event) => setQuery(event.currentTarget.value)}
        />
        <p class="muted">A lesson is learnt when you have played it, and answered every question correctly.</p>
      </div>
      {weeks.length === 0 && <p>{lessons.length === 0 ? 'The list comes when the lab has started.' : 'No lesson has these words.'}</p>}
      <form method="dialog">
        {weeks.map(([week, ofWeek]) => (
          <section key={week}>
            <h3>{week}</h3>
            <div class="menu-list">
              {ofWeek.map(({ name, title, minutes, status }) => (
                <button
                  type="submit"
                  key={name}
                  data-name={name}
                  data-status={status}
                  aria-current={name === current}
                  onClick={() => open(name)}
                >
                  <span>{title}</span> <small class="lesson-status">{STATUS_TEXTS[status]}</small>{' '}
                  <small class="muted">{minutes} min</small>
                </button>
              ))}
            </div>
          </section>
        ))}
      </form>
    </Dialog>
  )
}
