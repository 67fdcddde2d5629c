/** Shows the proof of each violation, or else what has been checked. It is not modal, and never takes the focus. */
import type { JSX } from 'preact'
import { useLayoutEffect, useRef } from 'preact/hooks'
import { type RuleRow, ruleRowsOf } from '../../../events/history-verdicts.ts'
import { printable } from '../../../util/text-width.ts'
import { IconButton } from '../IconButton.tsx'
import { sentence } from '../sentence.ts'
import { useLab } from '../use-lab.ts'

export function ProofPanel({ isAskedFor, onClose }: { readonly isAskedFor: boolean; onClose(): void }): JSX.Element {
  const rules = ruleRowsOf(useLab(({ scene }) => ({ verdicts: scene?.verdicts ?? NONE, invariants: scene?.invariants ?? NONE })))
  const violations = rules.filter(({ holds }) => holds === false)
  const panel = useRef<HTMLElement>(null)
  useLayoutEffect(() => {
    if (isAskedFor) panel.current?.scrollIntoView({ block: 'nearest' })
  }, [isAskedFor])
  const close = (): void => {
    if (panel.current?.contains(document.activeElement)) document.querySelector<HTMLElement>('.status-badge.verdict')?.focus()
    onClose()
  }
  const title = violations.length > 0 ? 'Proof' : 'Checks'
  return (
    <section ref={panel} class="proof-panel" aria-label={title} onKeyDown={({ key }) => key === 'Escape' && close()}>
      <IconButton icon="close" label={`Close the ${title.toLowerCase()}`} class="quiet icon-only" onClick={close} />
      {rules.length === 0 && <p>Nothing has been checked yet.</p>}
      {(violations.length > 0 ? violations : rules).map((rule) => (
        <Rule key={rule.name} rule={rule} />
      ))}
    </section>
  )
}

const NONE = [] as const

function Rule({ rule }: { readonly rule: RuleRow }): JSX.Element {
  const { name, holds, why, notPromised, proof = [], proofTableLines } = rule
  const lines = proof.map(printable)
  const table = lines.slice(0, proofTableLines)
  const sentences = lines.slice(table.length)
  return (
    <article data-holds={String(holds)}>
      <h2>{holds === null ? `? ${printable(name)}: not judged` : holds ? `✓ ${printable(name)}` : `✗ Violated: ${printable(name)}`}</h2>
      {why !== '' && <p>{printable(why)}</p>}
      {table.length > 0 && <pre>{table.join('\n')}</pre>}
      {sentences.map((text) => (
        <p key={text}>{text}</p>
      ))}
      {notPromised !== undefined && <p class="muted">{sentence(notPromised)}</p>}
    </article>
  )
}
