/** Holds the terminal, and the buttons for a lesson's keys. */
import './terminal.css'
import type { JSX } from 'preact'
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks'
import { readPreference } from '../preferences.ts'
import { lessonOf } from '../shown-lab.ts'
import { useClient, useLab } from '../use-lab.ts'

const CTRL_B = '\x02'

export function TerminalBox(): JSX.Element {
  const { terminal } = useClient()
  const { isLesson, isRunning } = useLab((state) => ({ isLesson: lessonOf(state) !== null, isRunning: state.phase.name === 'running' }))
  const pane = useRef<HTMLDivElement>(null)
  useLayoutEffect(() => {
    terminal.attach(pane.current as HTMLDivElement)
    terminal.setScreenReader(readPreference('screen-reader') === 'on')
  }, [terminal])
  useLayoutEffect(() => {
    const observer = new ResizeObserver(([entry]) => entry !== undefined && terminal.fit(entry.contentRect, isLesson))
    observer.observe(pane.current as HTMLDivElement)
    return () => observer.disconnect()
  }, [terminal, isLesson])
  useEffect(() => {
    if (isRunning && hasKeyboard() && (isLesson || document.activeElement === document.body)) terminal.focus()
  }, [terminal, isLesson, isRunning])
  return (
    <section class="terminal-box" aria-label="Terminal">
      <div class="terminal-pane" ref={pane} />
      <small class="terminal-exit">Shift+Tab leaves the terminal</small>
      {isLesson && <LessonKeys />}
    </section>
  )
}

/** On a phone, the focus would open a keyboard that covers half of the page. On a narrow page, it would scroll the picture away. */
function hasKeyboard(): boolean {
  return matchMedia('(pointer: fine) and (min-width: 960px)').matches
}

function LessonKeys(): JSX.Element {
  const client = useClient()
  const choices = useLab(({ moment }) => moment?.choices ?? 0)
  const key = (label: string, text: string, look = ''): JSX.Element => (
    // The mouse must not take the focus from the terminal, where the student may type next.
    <button
      type="button"
      key={label}
      class={look}
      onMouseDown={(event) => event.preventDefault()}
      onClick={() => client.send({ type: 'keys', text })}
    >
      {label}
    </button>
  )
  return (
    <fieldset class="lesson-keys" aria-label="Keys for the lesson">
      {key('Enter', '\r', 'primary')}
      {Array.from({ length: choices }, (_, at) => key(String(at + 1), String(at + 1)))}
      {key('Scroll back', CTRL_B, 'quiet')}
    </fieldset>
  )
}
