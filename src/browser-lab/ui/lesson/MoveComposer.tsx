/** Builds a move of a challenge by clicks: first its pattern, and then the pattern's parts. */
// biome-ignore-all lint/suspicious/noArrayIndexKey: a pattern and a part are identified by their positions.
import type { JSX } from 'preact'
import { useState } from 'preact/hooks'
import type { MovePattern, PatternPart } from '../../../language/challenge/move-pattern.ts'
import { isNode } from '../../../protocol/endpoint-ids.ts'
import { useClient, useLab } from '../use-lab.ts'
import { type Choices, defaultChoices, moveOf, offersOf, withChoice } from './move-choices.ts'

export function MoveComposer({ patterns }: { readonly patterns: readonly MovePattern[] }): JSX.Element {
  const nodes = useLab(({ scene }) => scene?.nodes.map(({ id }) => id).filter(isNode) ?? [])
  const open = useLab(({ scene }) => scene?.allowedMoves?.patterns.map(({ text }) => text) ?? [])
  const [wanted, setWanted] = useState('')
  const chosen = patterns.find(({ text }) => text === (open.includes(wanted) ? wanted : open[0]))
  return (
    <div class="challenge-controls">
      <fieldset aria-label="Allowed moves">
        {patterns.map((pattern, at) => (
          <button
            key={at}
            type="button"
            data-pattern={at}
            title={pattern.text}
            aria-pressed={pattern === chosen}
            disabled={!open.includes(pattern.text)}
            onClick={() => setWanted(pattern.text)}
          >
            {labelOf(pattern, patterns)}
          </button>
        ))}
      </fieldset>
      {chosen === undefined ? (
        <p>No move is left. Take one back, or start again.</p>
      ) : (
        <MoveForm key={`${chosen.text} ${nodes}`} pattern={chosen} nodes={nodes} />
      )}
    </div>
  )
}

/** Returns as many words of the pattern as tell it from the others, and its limit. */
function labelOf({ text, maxUses }: MovePattern, patterns: readonly MovePattern[]): string {
  // The two ends of a link count as one word, so that a label shows the direction.
  const starts = text.split(/(?<!->|\|) (?!->|\|)/).map((_, at, words) => words.slice(0, at + 1).join(' '))
  const start = starts.find((words) => !patterns.some((other) => other.text !== text && `${other.text} `.startsWith(`${words} `))) ?? text
  return maxUses === null ? start : `${start.replace(/ \(.*/, '')} (${maxUses}×)`
}

function MoveForm({ pattern, nodes }: { readonly pattern: MovePattern; readonly nodes: readonly string[] }): JSX.Element {
  const client = useClient()
  const [choices, setChoices] = useState<Choices>(() => defaultChoices(pattern, nodes))
  const move = moveOf(pattern, choices)
  return (
    <div class="move-form">
      <fieldset aria-label="Your next move">
        <span>{pattern.name}</span>
        {pattern.parts.map((part, at) => (
          <span key={at} data-part={at}>
            {part.option !== null && `${part.option}=`}
            <Part
              part={part}
              label={part.option ?? `Part ${at + 1} of ${pattern.name}`}
              offers={offersOf(pattern, part, nodes)}
              words={choices[at] ?? []}
              choose={(words) => setChoices(withChoice(pattern, choices, at, words))}
            />
          </span>
        ))}
        {pattern.isBackground && <small class="muted">& (does not wait)</small>}
      </fieldset>
      <button type="button" class="primary" data-move={move} disabled={move === null} onClick={() => move !== null && client.submit(move)}>
        Do it
      </button>
    </div>
  )
}

interface PartProps {
  readonly part: PatternPart
  readonly label: string
  readonly offers: readonly string[]
  readonly words: readonly string[]
  choose(words: readonly string[]): void
}

function Part({ part, label, offers, words, choose }: PartProps): JSX.Element {
  const toggle = (id: string): void => choose(words.includes(id) ? words.filter((word) => word !== id) : [...words, id])
  if (part.takes === 'NODES')
    return (
      <fieldset aria-label={label}>
        {offers.map((id) => (
          <button key={id} type="button" aria-pressed={words.includes(id)} onClick={() => toggle(id)}>
            {id}
          </button>
        ))}
      </fieldset>
    )
  if (offers.length === 1 && !part.isOptional) return <>{offers[0]}</>
  return (
    <select aria-label={label} value={words[0] ?? ''} onChange={({ currentTarget: { value } }) => choose(value === '' ? [] : [value])}>
      {part.isOptional && <option value="">(none)</option>}
      {offers.map((word) => (
        <option key={word}>{word}</option>
      ))}
    </select>
  )
}
