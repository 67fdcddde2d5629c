/** The lines of a card: commands with their answers, and captions. In a lesson, each is a button that shows its moment. */
// biome-ignore-all lint/suspicious/noArrayIndexKey: a line without an id holds no state, and is identified by its position.
import type { JSX } from 'preact'
import type { LineId, ShownStep } from '../../lesson/lesson-view.ts'
import { Rich } from './Rich.tsx'

const STEP_SIGNS: Readonly<Record<ShownStep['status'], string>> = { waiting: '·', running: '▸', passed: '✓', failed: '✗' }
/** A line's indent, or its short label with the gap behind it. The line wraps to the right of that. */
const LABEL = /^(?:.{0,10} {2}| *)(?=\S)/

interface StepsProps {
  readonly steps: readonly ShownStep[]
  readonly isOwn?: boolean
  readonly shownLine?: LineId | null
  /** Absent while a step is being played. */
  readonly show?: ((line: LineId) => void) | undefined
}

export function Steps({ steps, isOwn = false, shownLine = null, show }: StepsProps): JSX.Element {
  return (
    <ol class={isOwn ? 'lesson-steps own' : 'lesson-steps'} aria-label={isOwn ? 'Your command' : 'What the lab did'}>
      {steps.map((step, at) => {
        const { id, status, command, answer = '', late } = step
        return (
          <li key={id ?? at} data-status={status} data-line={id} data-late={late} aria-current={id === shownLine ? 'true' : undefined}>
            <span role="img" aria-label={status}>
              {command !== undefined && status === 'passed' ? '›' : STEP_SIGNS[status]}
            </span>
            <div>
              {id === undefined ? (
                <Words step={step} />
              ) : (
                <button type="button" title="Show this moment" disabled={show === undefined} onClick={() => show?.(id)}>
                  <Words step={step} />
                </button>
              )}
              {answer.includes('\n') && <LongAnswer answer={answer} mayWrap={step.mayWrap === true} />}
            </div>
            {id === shownLine && <small>in the picture</small>}
          </li>
        )
      })}
    </ol>
  )
}

function LongAnswer({ answer, mayWrap }: { readonly answer: string; readonly mayWrap: boolean }): JSX.Element {
  // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll a wide table
  if (!mayWrap) return <pre tabIndex={0}>{answer}</pre>
  return (
    <pre class="wrapped">
      {answer.split('\n').map((line, at) => (
        <span key={at} style={{ '--hang': `${LABEL.exec(line)?.[0].length ?? 0}ch` }}>
          {`${line}\n`}
        </span>
      ))}
    </pre>
  )
}

function Words({ step: { caption, command, answer = '', late } }: { readonly step: ShownStep }): JSX.Element {
  return (
    <>
      {caption !== undefined && (
        <span class="step-caption">
          <Rich text={caption} />
        </span>
      )}
      {late === 'answer' && 'answer to '}
      {command !== undefined && <code>{command}</code>}
      {answer !== '' && !answer.includes('\n') && <samp>{` → ${answer}`}</samp>}
    </>
  )
}
