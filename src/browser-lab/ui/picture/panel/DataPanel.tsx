/** The panel beside or below the cluster: logs, the ring, shards, tasks, or the view that the mode draws itself. */
// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists hold no state, and an item is identified by its position.

import type { JSX } from 'preact'
import { applyStyles, separateStyles } from '../../../../events/view-styles.ts'
import { shardPanel, taskPanel } from '../../../../protocol/display-panels.ts'
import type { PictureScene } from '../../../messages.ts'
import { clamp } from '../geometry.ts'
import type { Frame, PanelKind } from '../layout/frame.ts'
import type { Seating } from '../layout/seats.ts'
import { LogGrid } from './LogGrid.tsx'
import { Panel } from './Panel.tsx'
import { Ring } from './Ring.tsx'
import { useFittingFont } from './use-fitting-font.ts'
import { Versions } from './Versions.tsx'

const MONOSPACE_WIDTH = 0.61
const MIN_FONT_PX = 10.5
/**
 * How much the font of a panel may grow to fill its room. Most content fits at this size, so the font rarely changes from card to card.
 * The other panels size their content themselves.
 */
const MAX_FONT_SCALES: Partial<Record<PanelKind, number>> = { main: 1.25, versions: 1.25, own: 1 }

interface PanelProps {
  readonly scene: PictureScene
  readonly frame: Frame
  readonly kind: PanelKind
  readonly seating: Seating
}

export function DataPanel({ scene, frame, kind, seating }: PanelProps): JSX.Element | null {
  const box = useFittingFont(MAX_FONT_SCALES[kind], frame.panel, frame.em)
  const { parts, tasks, drawn = [], drawnStyles } = scene
  if (kind === 'none') return null
  const grid = separateStyles(tasks?.grid ?? [])
  return (
    <div class="data" data-panel={kind} ref={box}>
      {scene.picture?.panels?.map((panel, at) => (
        <Panel key={at} panel={panel} scene={scene} seating={seating} />
      ))}
      {kind === 'logs' && parts !== null && <Panel panel={shardPanel(parts)} scene={scene} seating={seating} />}
      {kind === 'logs' && <LogGrid scene={scene} frame={frame} />}
      {kind === 'versions' && <Versions scene={scene} />}
      {(kind === 'ring' || kind === 'versions') && <Ring scene={scene} frame={frame} isSubject={kind === 'ring'} />}
      {kind === 'tasks' && tasks !== null && scene.picture?.caption === undefined && (
        <Panel panel={taskPanel(tasks)} scene={scene} seating={seating} />
      )}
      {kind === 'tasks' && grid.lines.length > 0 && <Lines lines={applyStyles(grid.lines, grid.styles)} frame={frame} />}
      {kind === 'drawn' && <Lines lines={applyStyles(drawn, drawnStyles)} frame={frame} />}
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
