/** The replicated logs as a grid: a row for each node, a column for each index, and the term and the command in each entry. */
import type { JSX } from 'preact'
import type { NodeScene } from '../../../../events/scene/scene.ts'
import type { PictureScene } from '../../../messages.ts'
import { clamp } from '../geometry.ts'
import type { Frame } from '../layout/frame.ts'
import { panelRowsOf } from '../layout/frame.ts'
import { separatedSides } from '../network.ts'
import { isStaleLeader, termHue } from '../node-look.ts'
import { textWidth } from '../text-width.ts'
import { cellOf, fittingWindow, labelAt } from './log-window.ts'

const NAME_EM = 2.9
const PADDING_EM = 1.6
const MIN_LABEL_PX = 11
/** A longer label is cut off, so that a phone still shows several entries. */
const MAX_LABEL_CHARS = 14
/** A key or a value of this length makes all labels small, so that the usual number of entries fits. */
const LONG_WORD = /[^\s=]{9}/

interface LogProps {
  readonly name: string
  readonly nodes: readonly NodeScene[]
  /** The leaders that are not stale. */
  readonly leaders: readonly NodeScene[]
  readonly matches: ReadonlyMap<string, number>
  readonly width: number
  sideOf(id: string): number
  wrap(label: string): string
  cellWidth(label: string): number
}

export function LogGrid({ scene, frame }: { readonly scene: PictureScene; readonly frame: Frame }): JSX.Element {
  const { em, panel, isPanelBeside } = frame
  const rowHeight = clamp((panel.height - (isPanelBeside ? 7 : 1.8) * em) / panelRowsOf(scene), 1.45 * em, 3.9 * em)
  const width = panel.width - (NAME_EM + PADDING_EM) * em
  const hasLongWord = scene.nodes.some(({ strip }) => strip?.labels?.some((label) => LONG_WORD.test(label)))
  const labelSize = hasLongWord ? MIN_LABEL_PX : Math.max(MIN_LABEL_PX, 0.72 * em)
  // A low row has the command beside the term, not below it.
  const isLow = rowHeight < 2.7 * labelSize
  // A tall row breaks the command into two lines, so that more entries fit.
  const wrap = (label: string): string => (rowHeight < 4.4 * labelSize ? label : label.replace(/(=)| /, '$1\n'))
  const lineWidth = (line: string): number =>
    textWidth(line.slice(0, MAX_LABEL_CHARS), { px: labelSize, isBold: false }) + (isLow ? 1.6 : 0.6) * em
  const cellWidth = (label: string): number => Math.max(1.9 * em, ...wrap(label).split('\n').map(lineWidth))
  const leaders = scene.nodes.filter((node) => node.weight === 'lead' && !isStaleLeader(node, scene))
  const matches = new Map(leaders.flatMap(({ strip }) => strip?.matches ?? []))
  const sides = separatedSides(scene)
  const sideOf = (id: string): number => sides.findIndex((side) => side.includes(id))
  const logged = scene.nodes.filter(({ strip }) => strip !== null).sort((a, b) => sideOf(a.id) - sideOf(b.id))
  const style = { '--row': `${rowHeight}px`, '--label': `${labelSize}px`, '--name': `${NAME_EM * em}px` }
  return (
    <div class={isLow ? 'logs low' : 'logs'} style={style}>
      {isPanelBeside && <h3>{`Logs, with each entry's ${scene.leaderLabels.term}`}</h3>}
      {[...Map.groupBy(logged, ({ strip }) => strip?.name ?? '')].map(([name, nodes]) => (
        <Log key={name} {...{ name, nodes, matches, width, wrap, cellWidth, sideOf, leaders }} />
      ))}
      <p class="key">
        <span>
          <i class="entry committed hue-0" /> committed
        </span>
        <span>
          <i class="entry uncommitted hue-0" /> not known as committed
        </span>
        {matches.size > 0 && (
          <span class="matches">
            <i class="entry matched" /> the leader knows it matches
          </span>
        )}
        {logged.some(({ overwritten }) => overwritten !== null) && (
          <span>
            <i class="entry overwritten" /> overwritten
          </span>
        )}
        <span>{`${isPanelBeside ? 'colour' : 'number and colour'}: ${scene.leaderLabels.term}`}</span>
      </p>
    </div>
  )
}

function Log({ name, nodes, matches, width, wrap, cellWidth, sideOf, leaders }: LogProps): JSX.Element {
  const strips = nodes.flatMap(({ strip }) => strip ?? [])
  const widthOf = (index: number): number => Math.max(...strips.map((strip) => cellWidth(labelAt(strip, index))))
  const indices = fittingWindow(strips, width, widthOf)
  const columns = indices.length
  const [first = 1] = indices
  // Long indices do not fit above every column.
  const every = first + columns > 1000 ? 3 : first + columns > 100 ? 2 : 1
  return (
    <div
      class="log"
      style={{
        '--columns': indices.map((index) => `minmax(${Math.min(widthOf(index), width / columns)}px, ${widthOf(index)}fr)`).join(' '),
      }}
    >
      <div class="log-row indices" aria-hidden="true">
        <b>{name === '' ? 'index' : name}</b>
        {indices.map((index) => (
          <span key={index}>{index % every === 0 ? index : ''}</span>
        ))}
      </div>
      {nodes.map(({ id, strip, overwritten, state, weight }, row) => {
        if (strip === null) return null
        const isStale = !leaders.some((leader) => leader.id === id)
        const beginsSide = sideOf(id) !== sideOf(nodes[row - 1]?.id ?? id)
        const label = `The log of ${id} ends at index ${strip.last}, and is committed up to index ${strip.commit}`
        return (
          <div key={id} class={`log-row ${state}${beginsSide ? ' next-side' : ''}`} data-log={id} role="img" aria-label={label}>
            <b>
              {id}
              {state === 'live' && weight === 'lead' && <small>{isStale ? ' ☆' : ' ★'}</small>}
              {state === 'asleep' && <small> zz</small>}
            </b>
            {strip.last < first && first > 1 ? (
              <span class="behind">{`← ends at ${strip.last}`}</span>
            ) : (
              indices.map((index) => {
                if (index === indices.at(-1) && strip.last > index)
                  return <small key={index} class="more">{`+${strip.last - index + 1}`}</small>
                const { state: kind, term, isOverwritten } = cellOf(strip, overwritten, index)
                const isMatched = kind !== 'empty' && index <= (matches.get(id) ?? 0)
                const classes = ['entry', kind, term !== null && termHue(term), isOverwritten && 'overwritten', isMatched && 'matched']
                const command = labelAt(strip, index)
                return (
                  <i key={index} class={classes.filter(Boolean).join(' ')} title={command}>
                    {kind === 'earlier' ? '·' : term}
                    {command !== '' && <small>{wrap(command)}</small>}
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
