/** Says what is simulated and how to get real processes, and lists the keys and the licences. */
import type { JSX } from 'preact'
import { Dialog } from '../Dialog.tsx'
import { readPreference, storePreference } from '../preferences.ts'
import { useClient } from '../use-lab.ts'

const KEYS = [
  ['Tab', 'Goes to the next control. In the terminal, it completes a command.'],
  ['Shift+Tab', 'Leaves the terminal.'],
  ['?', 'In the terminal: lists its commands and keys.'],
  ['0 . + -', 'In the terminal: stop time, step, faster, slower.'],
  ['← →', 'On the slider: the previous or the next event.'],
  ['Home End', 'On the slider: the start of the run, or now.'],
  ['Ctrl+C', 'In the terminal: copies selected text, or else stops a command.'],
  ['Ctrl+R', 'Reloads the page, except on a Mac. The run continues.'],
] as const

export function AboutDialog({ onClose }: { onClose(): void }): JSX.Element {
  const { content, terminal } = useClient()
  const setScreenReader = (isOn: boolean): void => {
    storePreference('screen-reader', isOn ? 'on' : 'off')
    terminal.setScreenReader(isOn)
  }
  return (
    <Dialog title="About Splitbrain" onClose={onClose}>
      <p>Splitbrain is a lab for distributed systems. You break a cluster, and it checks what the clients saw.</p>
      <h3>This page is simulated</h3>
      <p>
        The protocols, the commands and the checkers are the real ones. The computer under them is simulated: its clock, its network and its
        disks. So a link can repeat a run exactly. But computing takes no time here, so figures for speed and memory mean nothing.
      </p>
      <p>Everything runs in your browser. The page sends nothing anywhere.</p>
      <h3>Real processes</h3>
      <p>
        You need Linux, macOS or WSL, and Node 26 or newer. Ask the person who gave you this page for Splitbrain's source code. In its
        folder, type:
      </p>
      <pre>npm ci && npm start</pre>
      <p>
        There, <code>npm start --</code> stands for the command <code>splitbrain</code>.
      </p>
      <p>Do not install it by name from npm. A package with that name is not ours.</p>
      <h3>Keys</h3>
      <dl class="key-list">
        {KEYS.map(([keys, meaning]) => (
          <div key={keys}>
            <dt>
              {keys.split(' ').map((key) => (
                <kbd key={key}>{key}</kbd>
              ))}
            </dt>
            <dd>{meaning}</dd>
          </div>
        ))}
      </dl>
      <label class="option">
        <input
          type="checkbox"
          defaultChecked={readPreference('screen-reader') === 'on'}
          onChange={(event) => setScreenReader(event.currentTarget.checked)}
        />
        Let a screen reader read the terminal
      </label>
      <h3>Version</h3>
      <p>
        <code>{content.build}</code>
      </p>
      <details>
        <summary>Licences</summary>
        <pre>{content.notices}</pre>
      </details>
    </Dialog>
  )
}
