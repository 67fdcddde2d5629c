/** Holds the terminal. It keeps its screen while it is hidden. */
import { mayTakeFocus } from '../focus.ts'
import './terminal.css'
import type { JSX } from 'preact'
import { useEffect, useLayoutEffect, useRef } from 'preact/hooks'
import { readPreference } from '../preferences.ts'
import { lessonOf } from '../shown-lab.ts'
import { useClient, useLab } from '../use-lab.ts'

export function TerminalBox({ isShown }: { readonly isShown: boolean }): JSX.Element {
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
    if (isShown && isRunning && hasKeyboard() && mayTakeFocus() && (isLesson || document.activeElement === document.body)) terminal.focus()
  }, [terminal, isLesson, isRunning, isShown])
  return (
    <section class="terminal-box" aria-label="Terminal" hidden={!isShown}>
      <div class="terminal-pane" ref={pane} />
      <small class="terminal-exit">Shift+Tab leaves the terminal</small>
    </section>
  )
}

/** On a phone, the focus would open a keyboard that covers half of the page. On a narrow page, it would scroll the picture away. */
function hasKeyboard(): boolean {
  return matchMedia('(pointer: fine) and (min-width: 960px)').matches
}
