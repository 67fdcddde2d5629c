/** What a challenge adds to the lesson's panel: its goal, the result of a round, and the round's controls. */
import './challenge.css'
import type { JSX } from 'preact'
import type { ChallengeOutcome, ChallengeView } from '../../lesson/lesson-view.ts'
import { useDownload } from '../header/use-download.tsx'
import { useLinkCopy } from '../header/use-link-copy.tsx'
import { useClient } from '../use-lab.ts'
import { Remarks } from './CardBody.tsx'
import { MoveComposer } from './MoveComposer.tsx'
import { Rich } from './Rich.tsx'
import { Steps } from './Steps.tsx'

const GOAL_LABELS = { attack: 'Goal:', repair: 'Now repair it:', done: 'Solved:' } as const

export function Goal({ round, goal, conditions }: ChallengeView): JSX.Element {
  return (
    <div class="challenge-goal" data-tone="task" aria-live="polite">
      <b>{GOAL_LABELS[round]}</b> <Rich text={goal} />
      {conditions.map(({ text, holds }) => (
        <p key={text} data-tone={holds === true ? 'good' : 'dim'}>
          {holds === true ? text : `○ ${holds === null ? 'unknown' : 'not yet'}: ${text}`}
        </p>
      ))}
    </div>
  )
}

export function Outcome({ remarks, witness, steps }: ChallengeOutcome): JSX.Element {
  return (
    <div class="challenge-outcome">
      <Remarks remarks={remarks} />
      {witness.length > 0 && <Rich text={[{ kind: 'pre', children: [witness.join('\n')] }]} />}
      {steps.length > 0 && <Steps steps={steps} />}
    </div>
  )
}

export function Controls({ round, patterns, repairs, choice }: ChallengeView): JSX.Element {
  const client = useClient()
  const [link, download] = [useLinkCopy(), useDownload()]
  if (round === 'attack') return <MoveComposer patterns={patterns} />
  return (
    <div class="challenge-controls">
      {repairs.length > 0 && (
        <fieldset aria-label="Repairs">
          Try:
          {repairs.map((name) => (
            <button
              key={name}
              type="button"
              class={round === 'repair' ? 'primary' : ''}
              data-repair={name}
              onClick={() => client.submit(`set ${name}`)}
            >
              {name}
            </button>
          ))}
        </fieldset>
      )}
      <fieldset aria-label="This run">
        {choice === null ? 'This run:' : `This run, with ${choice}:`} {link.button} {download.button}
      </fieldset>
      {link.result}
      {download.result}
    </div>
  )
}
