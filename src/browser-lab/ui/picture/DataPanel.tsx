/** The panel beside or below the cluster: logs, the ring, shards, tasks, or the view that the mode draws itself. */
// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists hold no state, and an item is identified by its position.

import type { JSX } from 'preact'
import { applyStyles, separateStyles } from '../../../events/view-styles.ts'
import type { JobProgress, ShardLayout } from '../../../protocol/display-types.ts'
import { plural } from '../../../util/plural.ts'
import type { PictureScene } from '../../messages.ts'
import { type Frame, panelKindOf } from './frame.ts'
import { clamp } from './geometry.ts'
import { LogGrid } from './LogGrid.tsx'
import { hueClass } from './node-look.ts'
import { Panel } from './Panel.tsx'
import { Ring } from './Ring.tsx'

const MONOSPACE_WIDTH = 0.61
const MIN_FONT_PX = 10.5
const TASK_SIGNS = { waits: '○', runs: '▶', done: '✓', lost: '✗' } as const

interface PanelProps {
  readonly scene: PictureScene
  readonly frame: Frame
}

export function DataPanel({ scene, frame }: PanelProps): JSX.Element | null {
  const kind = panelKindOf(scene)
  const { parts, tasks, drawn = [], drawnStyles } = scene
  if (kind === 'none') return null
  return (
    <div class="data" data-panel={kind}>
      {scene.picture?.panels?.map((panel, at) => (
        <Panel key={at} panel={panel} scene={scene} />
      ))}
      {kind === 'logs' && parts !== null && <Shards parts={parts} />}
      {kind === 'logs' && <LogGrid scene={scene} frame={frame} />}
      {kind === 'ring' && <Ring scene={scene} frame={frame} />}
      {kind === 'tasks' && tasks !== null && <Tasks job={tasks} frame={frame} />}
      {kind === 'drawn' && <Lines lines={applyStyles(drawn, drawnStyles)} frame={frame} />}
    </div>
  )
}

function Shards({ parts: { groups, owners, moving } }: { readonly parts: ShardLayout }): JSX.Element {
  const isMoving = (shard: number): boolean => moving.some(([part]) => part === shard)
  return (
    <div class="shards">
      <div class="bar" aria-hidden="true">
        {owners.map((owner, shard) => (
          <i key={shard} class={`${hueClass(owner + 4)}${isMoving(shard) ? ' moving' : ''}`} />
        ))}
      </div>
      <p>
        {groups.map(({ name }, at) => (
          <span key={name}>
            <span class={`chip home ${hueClass(at + 4)}`}>{name}</span>
            {`${plural(owners.filter((owner) => owner === at).length, 'shard')} `}
          </span>
        ))}
        {moving.length > 0 && <span class="warn">{`${moving.length} moving`}</span>}
      </p>
    </div>
  )
}

function Tasks({ job: { about, tasks, grid }, frame }: { readonly job: JobProgress; readonly frame: Frame }): JSX.Element {
  const { lines, styles } = separateStyles(grid ?? [])
  return (
    <div>
      <h3>{about}</h3>
      {grid !== undefined && <Lines lines={applyStyles(lines, styles)} frame={frame} />}
      <ul class="tasks">
        {(grid === undefined ? tasks : []).map(({ name, state, attempts }) => (
          <li key={name} class={state}>
            <b>{`${TASK_SIGNS[state]} ${name}`}</b>
            {` ${state} `}
            {attempts.map(([node, outcome], at) => (outcome === 'lost' ? <s key={at}>{node}</s> : <span key={at}>{node}</span>))}
          </li>
        ))}
      </ul>
    </div>
  )
}

/** The font shrinks until the lines fit, but stays legible. What does not fit then is reached by scrolling. */
function Lines({ lines, frame: { panel, em } }: { readonly lines: ReturnType<typeof applyStyles>; readonly frame: Frame }): JSX.Element {
  const lengths = lines.map((parts) => parts.reduce((sum, part) => sum + (typeof part === 'string' ? part : part.text).length, 0))
  const fitting = Math.min((panel.width - 2 * em) / (Math.max(1, ...lengths) * MONOSPACE_WIDTH), (panel.height - em) / (lines.length * 1.3))
  return (
    <pre style={{ fontSize: `${clamp(fitting, MIN_FONT_PX, 0.95 * em)}px` }}>
      {lines.map((parts, row) => (
        <div key={row}>
          {parts.map((part, at) =>
            typeof part === 'string' ? (
              part
            ) : (
              <span key={at} class={part.style}>
                {part.text}
              </span>
            ),
          )}
          {parts.length === 0 && ' '}
        </div>
      ))}
    </pre>
  )
}
