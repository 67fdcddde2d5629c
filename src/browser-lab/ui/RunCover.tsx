/** Lies over the picture while there is no run to show. It says why, and offers a way forward. */
import type { JSX } from 'preact'
import { sentence } from './sentence.ts'
import { useClient, useLab } from './use-lab.ts'

export function RunCover(): JSX.Element | null {
  const client = useClient()
  const { phase, hasOpened, isLink } = useLab(({ phase, scene, link }) => ({ phase, hasOpened: scene !== null, isLink: link !== null }))
  const startAgain = (): void => client.startAgain()
  switch (phase.name) {
    case 'starting':
      return <p class="run-cover starting">Starting the cluster…</p>
    case 'replaying':
      return (
        <section class="run-cover" aria-label="Replay">
          <h2>{isLink ? 'Replaying the shared run' : 'Returning to where you were'}</h2>
          <progress aria-label="Progress of the replay" value={phase.atMs} max={phase.untilMs} />
          <button type="button" onClick={startAgain}>
            Cancel and start again
          </button>
        </section>
      )
    case 'closed':
      return (
        <section class="run-cover" role="alert">
          <h2>{hasOpened ? 'The lab has failed' : 'This lab cannot be opened'}</h2>
          <p>{sentence(phase.why)}</p>
          <button type="button" class="primary" onClick={startAgain}>
            Start a new lab
          </button>
        </section>
      )
    default:
      return null
  }
}
