/** The replicated logs as a grid: a row for each node, a column for each index, and the term in each entry. */
import type { JSX } from 'preact'
import type { NodeScene } from '../../../events/scene/scene.ts'
import { groupBy } from '../../../util/group-by.ts'
import type { PictureScene } from '../../messages.ts'
import type { Frame } from './frame.ts'
import { panelRowsOf } from './frame.ts'
import { clamp } from './geometry.ts'
import { cellOf, windowOf } from './log-window.ts'
import { termHue } from './node-look.ts'

const NAME_EM = 2.9
const PADDING_EM = 1.6

export function LogGrid({ scene, frame }: { readonly scene: PictureScene; readonly frame: Frame }): JSX.Element {
  const { em, panel, isPanelBeside } = frame
  const rowHeight = clamp((panel.height - (isPanelBeside ? 7 : 1.4) * em) / panelRowsOf(scene), 1.2 * em, 2.5 * em)
  const width = panel.width - (NAME_EM + PADDING_EM) * em
  const columns = Math.max(3, Math.floor(width / clamp(Math.min(rowHeight * 0.9, width / 8), 1.6 * em, 2.2 * em)))
  const logged = scene.nodes.filter(({ strip }) => strip !== null)
  const style = { '--row': `${rowHeight}px`, '--columns': columns, '--name': `${NAME_EM * em}px` }
  return (
    <div class="logs" style={style}>
      {isPanelBeside && <h3>{`Logs, with each entry's ${scene.leaderLabels.term}`}</h3>}
      {[...groupBy(logged, ({ strip }) => strip?.name ?? '')].map(([name, nodes]) => (
        <Log key={name} name={name} nodes={nodes} columns={columns} />
      ))}
      <p class="key">
        <span>
          <i class="entry committed hue-0" /> committed
        </span>
        <span>
          <i class="entry uncommitted hue-0" /> not known as committed
        </span>
        <span>
          <i class="entry overwritten" /> overwritten
        </span>
      </p>
    </div>
  )
}

function Log({
  name,
  nodes,
  columns,
}: {
  readonly name: string
  readonly nodes: readonly NodeScene[]
  readonly columns: number
}): JSX.Element {
  const indices = windowOf(
    nodes.flatMap(({ strip }) => strip ?? []),
    columns,
  )
  const [first = 1] = indices
  // Long indices do not fit above every column.
  const every = first + columns > 1000 ? 3 : first + columns > 100 ? 2 : 1
  return (
    <div class="log">
      <div class="log-row indices" aria-hidden="true">
        <b>{name === '' ? 'index' : name}</b>
        {indices.map((index) => (
          <span key={index}>{index % every === 0 ? index : ''}</span>
        ))}
      </div>
      {nodes.map(({ id, strip, overwritten, state, weight }) => {
        if (strip === null) return null
        const label = `The log of ${id} ends at index ${strip.last}, and is committed up to index ${strip.commit}`
        return (
          <div key={id} class={`log-row ${state} ${weight}`} data-log={id} role="img" aria-label={label}>
            <b>{id}</b>
            {strip.last < first && first > 1 ? (
              <span class="behind">{`← ends at ${strip.last}`}</span>
            ) : (
              indices.map((index) => {
                if (index === indices.at(-1) && strip.last > index)
                  return <small key={index} class="more">{`+${strip.last - index + 1}`}</small>
                const { state: kind, term, isOverwritten } = cellOf(strip, overwritten, index)
                return (
                  <i key={index} class={`entry ${kind} ${term === null ? '' : termHue(term)}${isOverwritten ? ' overwritten' : ''}`}>
                    {kind === 'earlier' ? '·' : term}
                  </i>
                )
              })
            )}
          </div>
        )
      })}
    </div>
  )
}
