/** A lesson's current card, with its progress and its buttons. */

import { pathsOf } from '../../../course/lessons/paths.ts'
import { isUnfinished } from '../../menu-lesson.ts'
import { HandIn } from '../header/HandIn.tsx'
import { describeRun } from '../header/RunList.tsx'
import { lessonOf } from '../shown-lab.ts'
import { verdictOf } from '../status/verdict.ts'
import { CardMenu, ModeSwitch } from './CardChoice.tsx'
import './lesson.css'
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import type { LessonAction, LessonButton, LessonView } from '../../lesson/lesson-view.ts'
import { mayTakeFocus } from '../focus.ts'
import { IconButton } from '../IconButton.tsx'
import { sentence } from '../sentence.ts'
import { useClient, useLab } from '../use-lab.ts'
import { CardBody, Remarks } from './CardBody.tsx'
import { Controls, Goal, Outcome } from './ChallengeParts.tsx'
import { Rich } from './Rich.tsx'
import { useCardKeys } from './use-card-keys.ts'

export function LessonPanel(): JSX.Element {
  const view = useLab(({ lesson }) => lesson)
  return view === null ? <section class="lesson-panel" aria-label="Lesson" /> : <Card view={view} />
}

function Card({ view }: { readonly view: LessonView }): JSX.Element {
  const client = useClient()
  const { phase, isShared } = useLab(({ phase, isShared }) => ({ phase, isShared }))
  const lesson = useLab(lessonOf)
  const { index, count, heading, buttons, question, remarks, challenge } = view
  const panel = useRef<HTMLElement>(null)
  const isAsking = question?.isOpen === true
  // A student who keeps pressing Next must not pass a question by accident, nor take back a move.
  const main = isAsking ? undefined : buttons.findLast(({ action }) => challenge === undefined || !('lines' in action))
  const act = (action: LessonAction): void => ('open' in action ? client.openLesson(action.open) : client.send({ type: 'lesson', action }))
  useCardKeys(view, act)
  const hadMain = useRef(main !== undefined)
  // A button that goes away must not leave a keyboard at the top of the page.
  useLayoutEffect(() => {
    const { activeElement: focused, body } = document
    const hasNewMain = !hadMain.current && main !== undefined && focused?.matches('.lesson-card')
    const isLost = focused === body || focused?.matches('.lesson-panel :disabled') || hasNewMain
    hadMain.current = main !== undefined
    if (isLost && mayTakeFocus() && !matchMedia('(pointer: coarse)').matches)
      panel.current?.querySelector<HTMLElement>(main === undefined ? '.lesson-card' : '.main-action')?.focus({ preventScroll: true })
  })
  const onKeyDown = ({ key, ctrlKey, altKey, metaKey }: KeyboardEvent): void => {
    const choice = isAsking && !ctrlKey && !altKey && !metaKey ? question.choices[Number(key) - 1] : undefined
    if (choice !== undefined) act({ press: { type: 'choose', index: choice.index } })
  }
  return (
    <section
      ref={panel}
      class="lesson-panel"
      aria-label="Lesson"
      data-card={index}
      data-kind={view.kind}
      data-round={challenge?.round}
      onKeyDown={onKeyDown}
    >
      {challenge === undefined && <progress aria-label="Progress in the lesson" value={index + 1} max={count} />}
      <div class="lesson-heading">
        <h2>
          <Rich text={heading} />
        </h2>
        {challenge === undefined ? <CardMenu view={view} act={act} /> : <small>{challenge.score}</small>}
      </div>
      <ModeSwitch view={view} />
      {challenge && <Goal {...challenge} />}
      <CardBody view={view} act={act}>
        {challenge?.outcome && <Outcome {...challenge.outcome} />}
      </CardBody>
      <div class="lesson-task" aria-live="polite">
        <Remarks remarks={remarks.filter(({ tone }) => tone === 'task')} />
        {view.kind === 'end' && <EndNotes />}
        {phase.name === 'stopped' && <p data-tone="warn">{`The run has stopped. ${sentence(phase.why)}`}</p>}
        {lesson !== null && <OtherRun lesson={lesson} />}
        {isShared && (
          <p class="shared-note">
            A shared run does not count as your progress.{' '}
            <button type="button" onClick={() => client.startAgain()}>
              Start your own
            </button>
          </p>
        )}
      </div>
      {challenge && <Controls {...challenge} />}
      <div class="lesson-buttons">
        {challenge === undefined && (
          <IconButton icon="previous" label="Back" disabled={index === 0} onClick={() => act({ move: 'back' })} />
        )}
        {buttons
          .filter((button) => button !== main)
          .map((button) => (
            <Button key={button.id} button={button} look="" act={act} />
          ))}
        {index === count - 1 && lesson !== null && !isShared && <HandIn lesson={lesson} />}
        {isAsking && <span class="muted">Choose an answer.{buttons.length === 0 && ' A guess is enough.'}</span>}
        {main !== undefined && <Button button={main} look={main.id === 'skip' ? 'main-action' : 'main-action primary'} act={act} />}
      </div>
    </section>
  )
}

function OtherRun({ lesson }: { readonly lesson: string }): JSX.Element | null {
  const client = useClient()
  const { run } = useLab(({ offeredRun }) => ({ run: offeredRun }))
  if (run === null) return null
  return (
    <p class="other-run">
      {`Your other run is kept: ${describeRun(run)}.`}{' '}
      <button type="button" onClick={() => client.openLesson(lesson, run)}>
        Go to it
      </button>
    </p>
  )
}

function EndNotes(): JSX.Element {
  const { hasPlannedViolation, endedPath } = useLab((state) => {
    const passed = state.moment?.lessonEnd?.passed === true
    const path = pathsOf(state.lessons).find(({ lessons }) => lessons.some(({ name }) => name === lessonOf(state)))
    return {
      hasPlannedViolation: passed && state.scene !== null && verdictOf(state.scene) === 'invalid',
      endedPath: passed && path !== undefined && !path.lessons.some(isUnfinished) ? path.title : null,
    }
  })
  return (
    <>
      {hasPlannedViolation && <p data-tone="dim">The ✗ at the top is no mistake of yours. Click it to see what the system got wrong.</p>}
      {endedPath !== null && <p data-tone="task">{`You have played all the lessons of “${endedPath}”.`}</p>}
    </>
  )
}

interface ButtonProps {
  readonly button: LessonButton
  readonly look: string
  act(action: LessonAction): void
}

function Button({ button: { id, label, command, action, isDisabled }, look, act }: ButtonProps): JSX.Element {
  return (
    <button type="button" class={look} data-action={id} disabled={isDisabled} onClick={() => act(action)}>
      {label} {command !== undefined && <code>{command}</code>}
    </button>
  )
}
