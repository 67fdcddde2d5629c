/** The command line that stays during a lesson, and the way to the terminal and back. */
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import { IconButton } from '../IconButton.tsx'
import { useClient } from '../use-lab.ts'

export interface CommandLineProps {
  readonly isTerminalOpen: boolean
  toggleTerminal(): void
}

export function CommandLine({ isTerminalOpen, toggleTerminal }: CommandLineProps): JSX.Element {
  const client = useClient()
  const [line, setLine] = useState('')
  const submit = (event: Event): void => {
    event.preventDefault()
    if (line.trim() !== '') client.submit(line.trim())
    setLine('')
  }
  return (
    <form class="command-line" onSubmit={submit}>
      <input
        aria-label="Command"
        placeholder="A command, or help"
        hidden={isTerminalOpen}
        value={line}
        autocomplete="off"
        autocapitalize="off"
        spellcheck={false}
        enterkeyhint="send"
        onInput={(event) => setLine(event.currentTarget.value)}
      />
      <IconButton
        icon={isTerminalOpen ? 'lessons' : 'terminal'}
        label={isTerminalOpen ? 'Back to the lesson' : 'Terminal'}
        onClick={toggleTerminal}
      />
    </form>
  )
}
