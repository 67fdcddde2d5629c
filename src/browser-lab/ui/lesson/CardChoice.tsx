/** The controls with which a lecturer chooses a card, and the mode in which the lesson is played. */
// biome-ignore-all lint/suspicious/noArrayIndexKey: a card is identified by its position.
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { LessonAction, LessonView } from '../../lesson/lesson-view.ts'
import { Dialog } from '../Dialog.tsx'
import { useClient } from '../use-lab.ts'

interface CardMenuProps {
  readonly view: LessonView
  act(action: LessonAction): void
}

export function CardMenu({ view: { index, count, headings }, act }: CardMenuProps): JSX.Element {
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <button type="button" class="quiet card-number" title="Go to a card" aria-haspopup="dialog" onClick={() => setOpen(true)}>
        {`${index + 1} of ${count}`}
      </button>
      {isOpen && (
        <Dialog title="Go to a card" onClose={() => setOpen(false)}>
          <p class="muted">The lab runs the steps up to that card. It asks the questions that you pass at the end.</p>
          <form method="dialog" class="menu-list">
            {headings.map((heading, at) => (
              <button type="submit" key={at} data-jump={at} aria-current={at === index} onClick={() => act({ jump: at })}>
                <span>{`${at + 1}. ${heading}`}</span>
              </button>
            ))}
          </form>
        </Dialog>
      )}
    </>
  )
}

export function ModeSwitch({ view: { mode, otherModes, challenge } }: Pick<CardMenuProps, 'view'>): JSX.Element | null {
  const client = useClient()
  const modes = client.content.modes.filter(({ name }) => name === mode || otherModes.includes(name))
  if (modes.length < 2 || challenge !== undefined) return null
  return (
    <fieldset class="mode-switch" aria-label="Mode of this lesson">
      {modes.map(({ name }) => (
        <button
          type="button"
          key={name}
          data-in-mode={name}
          aria-pressed={name === mode}
          onClick={() => name === mode || client.switchMode(name)}
        >
          {name}
        </button>
      ))}
    </fieldset>
  )
}
