/** Chooses the mode of a new free lab. */
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { Dialog } from '../Dialog.tsx'
import { shownSetup } from '../shown-lab.ts'
import { useClient, useLab } from '../use-lab.ts'

/** A `select` would have no room for the summaries, and would end the run at each arrow key. */
export function ModeMenu(): JSX.Element {
  const client = useClient()
  const { modes } = client.content
  const current = useLab((state) => {
    const setup = shownSetup(state)
    return state.scene?.mode ?? (setup !== null && 'mode' in setup ? setup.mode : null)
  })
  const [isOpen, setOpen] = useState(false)
  return (
    <>
      <button type="button" class="mode-button" aria-haspopup="dialog" onClick={() => setOpen(true)}>
        <span>Mode</span> <b>{current}</b>
      </button>
      {isOpen && (
        <Dialog title="Modes" onClose={() => setOpen(false)}>
          <p class="muted">Each mode is a different distributed system. Choose one to start a new lab.</p>
          <form method="dialog" class="menu-list">
            {modes.map(({ name, summary }) => (
              <button
                type="submit"
                key={name}
                data-mode={name}
                aria-current={name === current}
                onClick={() => client.start({ mode: name })}
              >
                <b class="mode-name">{name}</b> <span>{summary}</span>
              </button>
            ))}
          </form>
        </Dialog>
      )}
    </>
  )
}
