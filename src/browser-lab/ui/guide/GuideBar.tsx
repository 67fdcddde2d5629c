/** The line under the picture that says what is going on, and what to do next. It keeps its height, so that nothing moves. */
import './guide.css'
import type { ComponentChildren, JSX } from 'preact'
import { IconButton } from '../IconButton.tsx'
import { sentence } from '../sentence.ts'
import { isInPast, lessonOf, speedOf } from '../shown-lab.ts'
import { playOrPause, TO_NOW, WATCHING_SPEED } from '../time/time-controls.ts'
import { useClient, useLab } from '../use-lab.ts'
import { invitationOf } from './invitation.ts'
import { STORY } from './story.ts'
import { type StoryProgress, stepOf } from './story-progress.ts'
import type { Story } from './use-story.ts'

interface Guidance {
  readonly kind: 'none' | 'past' | 'stopped' | 'link' | 'story' | 'lesson' | 'invitation' | 'hint'
  readonly heading?: ComponentChildren
  readonly text: string
  readonly action?: { readonly label: string; readonly isCommand?: boolean; perform(): void }
  close?(): void
}

const HINT = 'Click a node, a link or a message. Each click becomes a command.'
const TIME_IS_STOPPED = 'Time is stopped. "Step" goes to the next event.'

export function GuideBar({ story }: { readonly story: Story }): JSX.Element {
  const [ofRun, ofLab] = [useRunGuidance(), useLabGuidance()]
  const { kind, heading, text, action, close } = ofRun ?? (story.progress === null ? ofLab : storyGuidance(story, story.progress))
  return (
    <section class="guide-bar" aria-label="Guide" data-kind={kind}>
      <p aria-live="polite" aria-atomic="true">
        {heading !== undefined && <b>{heading} </b>}
        {text}
      </p>
      {action !== undefined && (
        <button type="button" class="primary" onClick={action.perform}>
          {action.isCommand === true ? <code>{action.label}</code> : action.label}
        </button>
      )}
      {close !== undefined && <IconButton icon="close" label="Leave the story" class="quiet icon-only" onClick={close} />}
    </section>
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
  const lesson = useLab((state) => {
    const name = lessonOf(state)
    return name === null ? null : (state.lessons.find((each) => each.name === name)?.title ?? '')
  })
  const { text, label, line } = useLab(({ scene, marks }) => {
    if (scene === null) return { text: '' }
    const invitation = invitationOf(scene, marks)
    return { text: invitation?.text, label: invitation?.action?.label, line: invitation?.action?.line }
  })
  const isTimeStopped = useLab((state) => speedOf(state) === 0)
  const { passed, next } = useLab(({ moment }) => ({ passed: moment?.lessonEnd?.passed, next: moment?.lessonEnd?.next ?? null }))
  if (passed !== undefined) {
    const action = next !== null && { action: { label: 'Next lesson', perform: () => client.start({ lesson: next }) } }
    const text = passed ? 'The lesson is over, and all its checks passed.' : 'The lesson is over, but not all its checks passed.'
    return { kind: 'lesson', heading: lesson, text, ...action }
  }
  if (lesson !== null)
    return { kind: 'lesson', heading: lesson, text: isTimeStopped ? TIME_IS_STOPPED : 'Read the lesson in the terminal.' }
  if (isTimeStopped && line === undefined) return { kind: 'hint', text: TIME_IS_STOPPED }
  if (text === undefined) return { kind: 'hint', text: HINT }
  if (label === undefined || line === undefined) return { kind: text === '' ? 'none' : 'invitation', text }
  return { kind: 'invitation', text, action: { label, isCommand: label === line, perform: () => client.submit(line) } }
}

function storyGuidance({ start, cure, leave: close }: Story, progress: StoryProgress): Guidance {
  const { part, index, status, nextAtMs } = progress
  const { before, after } = stepOf(progress)
  if (status === 'strayed') {
    const text = 'The cluster has changed, so it gave another answer than in the story.'
    return { kind: 'story', text, action: { label: 'Start the story again', perform: start }, close }
  }
  return {
    kind: 'story',
    heading: <span class="story-step">{`${index + 1}/${STORY[part].length}`}</span>,
    text: nextAtMs === null ? before : after,
    ...(status === 'ended' && part === 'break' && { action: { label: 'Show the cure', perform: cure } }),
    close,
  }
}
