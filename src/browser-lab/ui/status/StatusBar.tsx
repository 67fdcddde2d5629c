/** Shows the cluster's health and the verdict on its history, and announces their changes. */
import './status.css'
import type { JSX } from 'preact'
import { isChallenge } from '../shown-lab.ts'
import { useClient, useLab } from '../use-lab.ts'
import { healthOf, verdictBadgeOf } from './badges.ts'
import { needsCheck, violationsOf } from './verdict.ts'

export interface StatusBarProps {
  readonly isProofOpen: boolean
  toggleProof(): void
}

/** A challenge shows these instead of the verdict: a violation is a success there, and the verdict's note may name the repair. */
const ROUND_BADGES = { attack: '○ goal not met', repair: '✓ attack won', done: '✓ solved' } as const

export function StatusBar(props: StatusBarProps): JSX.Element {
  const health = useLab(({ scene }) => healthOf(scene))
  const round = useLab((state) => (isChallenge(state) ? (state.lesson?.challenge?.round ?? 'attack') : null))
  return (
    <section class="status-bar" aria-label="Health and verdict">
      <span class="status-badge" data-tone={round === 'repair' || round === 'done' ? 'dim' : health.tone}>
        {health.text}
      </span>
      <span class="health-why" title={health.why}>
        {health.why}
      </span>
      <p class="screen-reader-only" aria-live="polite">{`Health: ${health.text}`}</p>
      {round === null ? (
        <Verdict {...props} />
      ) : (
        <span class="status-badge verdict" data-tone={round === 'attack' ? 'dim' : 'good'}>
          {ROUND_BADGES[round]}
        </span>
      )}
    </section>
  )
}

function Verdict({ isProofOpen, toggleProof }: StatusBarProps): JSX.Element {
  const client = useClient()
  const verdict = useLab(({ scene }) => verdictBadgeOf(scene))
  // The badge of a passed check changes with every operation, which is too often to read aloud.
  const violations = useLab(({ scene }) => (scene === null ? [] : violationsOf(scene)))
  const offersCheck = useLab(({ scene, phase }) => scene !== null && phase.name === 'running' && needsCheck(scene))
  return (
    <>
      {offersCheck && (
        <button type="button" class="quiet check-button" title="Judges the history: check" onClick={() => client.submit('check')}>
          Check
        </button>
      )}
      <button
        type="button"
        class="status-badge verdict"
        data-tone={verdict.tone}
        aria-label={`Verdict: ${verdict.text}`}
        aria-expanded={isProofOpen}
        title={verdict.text}
        onClick={toggleProof}
      >
        {verdict.text}
      </button>
      <div class="screen-reader-only" aria-live="polite">
        <p>{violations.length === 0 ? '' : `Violated: ${violations.join(', ')}`}</p>
      </div>
    </>
  )
}
