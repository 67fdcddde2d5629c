/** The part of a lesson's card that scrolls: its text, its steps or its question, and the remarks on them. */
// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists hold no state, and an item is identified by its position.
import type { ComponentChildren, JSX } from 'preact'
import { useCallback, useLayoutEffect, useRef, useState } from 'preact/hooks'
import type { LessonAction, LessonView, OwnCommand, Remark, ShownStep } from '../../lesson/lesson-view.ts'
import { hiddenPartsOf } from '../shown-lab.ts'
import { useLab } from '../use-lab.ts'
import { briefLines } from './brief-lines.ts'
import { Rich } from './Rich.tsx'
import { Steps } from './Steps.tsx'

/** Less than this many pixels below the edge are only the card's padding. */
const MIN_HIDDEN_PX = 14
/** A longer text would leave too little room for the lines that scroll below it. */
const MAX_PINNED_SHARE = 0.65

interface CardBodyProps {
  readonly view: LessonView
  /** Shown above the text. */
  readonly children: ComponentChildren
  act(action: LessonAction): void
}

export function CardBody({ view, children, act }: CardBodyProps): JSX.Element {
  const { index, text, question, details, ownCommand, shownLine } = view
  const isBrief = useLab((state) => hiddenPartsOf(state).includes('details'))
  const steps = isBrief ? briefLines(view.steps ?? []) : (view.steps ?? [])
  const isPlaying = view.buttons.some(({ id }) => id === 'skip')
  const remarks = view.remarks.filter(({ tone }) => tone !== 'task')
  const box = useRef<HTMLElement>(null)
  const explanation = useRef<HTMLDivElement>(null)
  const [pinnablePx, setPinnablePx] = useState(0)
  const [hasMore, setHasMore] = useState(false)
  const measure = useCallback((): void => {
    const { scrollHeight = 0, scrollTop = 0, clientHeight = 0 } = box.current ?? {}
    setHasMore(scrollHeight - scrollTop - clientHeight > MIN_HIDDEN_PX)
    const textPx = explanation.current?.offsetHeight ?? 0
    setPinnablePx(textPx <= MAX_PINNED_SHARE * clientHeight ? textPx : 0)
  }, [])
  // The text explains the lines of its step, so it stays in view while they are added.
  const pinnedPx = steps.length > 0 && view.challenge === undefined ? pinnablePx : 0
  // A new card or question is read from its top. What is added to it comes into view.
  const content = {
    card: JSON.stringify([index, text.length, question?.text, view.challenge?.outcome]),
    steps: JSON.stringify([steps, ownCommand]),
    remarks: JSON.stringify(remarks),
  }
  const drawn = useRef(content)
  useLayoutEffect(() => {
    if (content.card !== drawn.current.card) box.current?.scrollTo({ top: 0 })
    else if (content.steps !== drawn.current.steps || content.remarks !== drawn.current.remarks) {
      box.current?.scrollTo({ top: box.current.scrollHeight })
      // A challenge's earlier hints must not push the newest answer out of view.
      if (view.challenge !== undefined && content.remarks === drawn.current.remarks)
        [...(box.current?.querySelectorAll('.lesson-steps li') ?? [])].at(-1)?.scrollIntoView({ block: 'nearest' })
    }
    drawn.current = content
  })
  useLayoutEffect(() => {
    if (shownLine !== null) box.current?.querySelector('[aria-current=true]')?.scrollIntoView({ block: 'nearest' })
  }, [shownLine])
  useLayoutEffect(() => {
    const observer = new ResizeObserver(measure)
    for (const element of [box.current, box.current?.firstElementChild, explanation.current]) observer.observe(element as Element)
    return () => observer.disconnect()
  }, [measure])
  return (
    <div class="lesson-body">
      <section
        ref={box}
        class="lesson-card"
        style={{ scrollPaddingTop: `${pinnedPx}px` }}
        // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll the card
        tabIndex={0}
        aria-label="Text of the lesson"
        onScroll={measure}
      >
        <div aria-live="polite">
          {children}
          <div ref={explanation} class={pinnedPx > 0 ? 'lesson-text pinned' : 'lesson-text'}>
            <Rich key={index} text={text} />
          </div>
          {question !== undefined && (
            <fieldset class="lesson-question">
              <legend>
                <Rich text={question.text} />
              </legend>
              {question.choices.map((choice) => (
                <button
                  type="button"
                  key={choice.index}
                  data-choice={choice.index}
                  aria-pressed={choice.isChosen}
                  disabled={!question.isOpen}
                  onClick={() => act({ press: { type: 'choose', index: choice.index } })}
                >
                  <span>
                    <Rich text={choice.text} />
                  </span>
                </button>
              ))}
            </fieldset>
          )}
          {steps.length > 0 && <Steps steps={steps} shownLine={shownLine} show={isPlaying ? undefined : (show) => act({ show })} />}
          {ownCommand !== null && <Steps steps={[stepOf(ownCommand, isBrief)]} isOwn />}
          <Remarks remarks={remarks} />
          {details !== undefined && (
            <details key={`details ${index}`}>
              <summary>{details.summary}</summary>
              <pre>{details.lines.join('\n')}</pre>
            </details>
          )}
        </div>
      </section>
      {hasMore && (
        <button
          type="button"
          class="lesson-more"
          tabIndex={-1}
          onClick={() => box.current?.scrollBy({ top: 0.75 * box.current.clientHeight })}
        >
          ↓ more
        </button>
      )}
    </div>
  )
}

export function Remarks({ remarks }: { readonly remarks: readonly Remark[] }): JSX.Element {
  return (
    <>
      {remarks.map(({ tone, text }, at) => (
        <p key={at} data-tone={tone}>
          <Rich text={text} />
        </p>
      ))}
    </>
  )
}

function stepOf({ line, answer }: OwnCommand, isBrief: boolean): ShownStep {
  if (answer === null) return { status: 'running', command: line }
  const { isOk, text, briefText, mayWrap } = answer
  return { status: isOk ? 'passed' : 'failed', command: line, answer: isBrief ? briefText : text, mayWrap }
}
