/** The line under the picture that says what is going on, and what to do next. It keeps its height, so that nothing moves. */
import './guide.css'
import type { ComponentChildren, JSX } from 'preact'
import { IconButton } from '../IconButton.tsx'
import { sentence } from '../sentence.ts'
import { isInPast, speedOf } from '../shown-lab.ts'
import { playOrPause, TO_NOW, WATCHING_SPEED } from '../time/time-controls.ts'
import { useClient, useLab } from '../use-lab.ts'
import { invitationOf } from './invitation.ts'
import { STEPS, stepAt } from './story.ts'
import { goNext, shownStep } from './story-progress.ts'
import type { Story } from './use-story.ts'

interface Action {
  readonly label: string
  readonly isCommand?: boolean
  readonly isDisabled?: boolean
  perform(): void
}

interface Guidance {
  readonly kind: 'none' | 'past' | 'stopped' | 'link' | 'story' | 'invitation' | 'hint'
  readonly heading?: ComponentChildren
  readonly text: string
  readonly back?: Action
  readonly action?: Action
  close?(): void
}

const HINT = 'Click a node, a link or a message. Each click becomes a command.'
const TIME_IS_STOPPED = 'Time is stopped. "Step" goes to the next event.'

export function GuideBar({ story }: { readonly story: Story }): JSX.Element {
  const [ofStory, ofRun, ofLab] = [useStoryGuidance(story), useRunGuidance(), useLabGuidance()]
  const { kind, heading, text, back, action, close } = ofStory ?? ofRun ?? ofLab
  return (
    <section class="guide-bar" aria-label="Guide" data-kind={kind}>
      <p aria-live="polite" aria-atomic="true">
        {heading !== undefined && <b>{heading} </b>}
        {text}
      </p>
      {back !== undefined && <ActionButton action={back} />}
      {action !== undefined && <ActionButton action={action} look="primary" />}
      {close !== undefined && <IconButton icon="close" label="Leave the story" class="quiet icon-only" onClick={close} />}
    </section>
  )
}

/** The button uses `aria-disabled`, because a `disabled` one would lose the keyboard's focus at each step of the story. */
function ActionButton({ action, look }: { readonly action: Action; readonly look?: string }): JSX.Element {
  return (
    <button type="button" class={look} aria-disabled={action.isDisabled} onClick={action.perform}>
      {action.isCommand === true ? <code>{action.label}</code> : action.label}
    </button>
  )
}

/** Returns null while the run goes on in the present. */
function useRunGuidance(): Guidance | null {
  const client = useClient()
  const { phase, isPast, waitsAtLink } = useLab((state) => ({
    phase: state.phase,
    isPast: isInPast(state),
    waitsAtLink: state.link !== null && state.moment?.isHeld === true,
  }))
  if (phase.name === 'closed' || phase.name === 'replaying') return { kind: 'none', text: '' }
  if (isPast) {
    const text = 'A command continues from here, and discards what followed.'
    return { kind: 'past', heading: 'You are in the past.', text, action: { label: 'Back to now', perform: () => client.send(TO_NOW) } }
  }
  if (phase.name === 'stopped') {
    const perform = (): void => client.startAgain()
    const text = `${sentence(phase.why)} You can still go back in time.`
    return { kind: 'stopped', heading: 'The run has stopped.', text, action: { label: 'Start a new lab', perform } }
  }
  if (!waitsAtLink) return null
  const action = { label: 'Go on from here', perform: () => client.send(playOrPause(client.state, WATCHING_SPEED)) }
  return { kind: 'link', heading: 'The shared run ends here.', text: 'The slider shows what happened before.', action }
}

function useLabGuidance(): Guidance {
  const client = useClient()
  const { text, label, line } = useLab(({ scene, marks }) => {
    if (scene === null) return { text: '' }
    const invitation = invitationOf(scene, marks)
    return { text: invitation?.text, label: invitation?.action?.label, line: invitation?.action?.line }
  })
  const isTimeStopped = useLab((state) => speedOf(state) === 0)
  if (isTimeStopped && line === undefined) return { kind: 'hint', text: TIME_IS_STOPPED }
  if (text === undefined) return { kind: 'hint', text: HINT }
  if (label === undefined || line === undefined) return { kind: text === '' ? 'none' : 'invitation', text }
  return { kind: 'invitation', text, action: { label, isCommand: label === line, perform: () => client.submit(line) } }
}

/** Returns null outside the story, and at the end of a run that cannot go on. */
function useStoryGuidance(story: Story): Guidance | null {
  const { progress } = story
  const shown = useLab((state) => {
    const { name } = state.phase
    if (progress === null || name === 'closed' || (name === 'stopped' && !isInPast(state))) return null
    return { ...shownStep(progress, state), hasNext: goNext(progress, state) !== null }
  })
  if (shown === null) return null
  const { index, status, hasNext } = shown
  const common = { kind: 'story', back: { label: 'Back', isDisabled: index === 0, perform: story.back }, close: story.leave } as const
  if (status === 'strayed') {
    const text = 'The cluster has changed, so it gave another answer than in the story.'
    return { ...common, text, action: { label: 'Restart', perform: story.start } }
  }
  const { before, after } = stepAt(index)
  const isOver = status === 'answered' && index === STEPS.length - 1
  return {
    ...common,
    heading: <span class="story-step">{`${index + 1}/${STEPS.length}`}</span>,
    text: status === 'running' ? before : after,
    action: isOver ? { label: 'Finish', perform: story.leave } : { label: 'Next', isDisabled: !hasNext, perform: story.next },
  }
}
