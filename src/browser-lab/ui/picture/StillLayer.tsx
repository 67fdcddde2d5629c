/** The parts of the picture that change only with the scene: the cluster, the answers, the panel and the footer. */
import type { JSX } from 'preact'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { ShownStep } from '../../lesson/lesson-view.ts'
import type { PictureScene } from '../../messages.ts'
import { Arrows } from './cluster/Arrows.tsx'
import { Backdrop, RingMarks } from './cluster/Backdrop.tsx'
import { Captions } from './cluster/Captions.tsx'
import { Links } from './cluster/Links.tsx'
import { Nodes } from './cluster/Nodes.tsx'
import { QuorumLabels, QuorumOutlines } from './cluster/Quorums.tsx'
import { ServerStrip } from './cluster/ServerStrip.tsx'
import { ZoneAreas, ZoneLabels, zoneLabelBoxes } from './cluster/Zones.tsx'
import type { Box, Point } from './geometry.ts'
import { layOutCaptions } from './labels/caption-layout.ts'
import { Room } from './labels/room.ts'
import type { Frame, Margins, PanelKind } from './layout/frame.ts'
import type { Seating } from './layout/seats.ts'
import { Answers, Legend, PartitionBar, StepLines, Tabs, Tools } from './Margins.tsx'
import type { Subject } from './menus/menus.ts'
import { DataPanel } from './panel/DataPanel.tsx'
import { shownQuorums } from './quorums.ts'

export interface StillLayerProps extends Margins {
  readonly scene: PictureScene
  readonly frame: Frame
  readonly seating: Seating
  readonly kind: PanelKind
  /** The ids and roles to highlight. */
  readonly named: readonly string[]
  /** Whether to highlight the panel. */
  readonly namesData: boolean
  readonly showsQuorums: boolean
  readonly lines: readonly ShownStep[] | undefined
  /** Whether the picture is so small that it shows either the cluster or the panel. */
  readonly hasTabs: boolean
  readonly showsCluster: boolean
  readonly isReadOnly: boolean
  /** The first side of the partition that the user is choosing; null at other times. */
  readonly chosen: readonly EndpointId[] | null
  open(subject: Subject, at: Point): void
  run(command: string): void
  togglePartition(): void
  showData(showsData: boolean): void
}

export function StillLayer(props: StillLayerProps): JSX.Element {
  const { scene, frame, seating, kind, named, namesData, hasTabs, showsCluster, hasAnswers, isReadOnly, chosen, open, run } = props
  return (
    <>
      {showsCluster && <Cluster {...props} />}
      {!showsCluster && frame.panel.y > 0 && (
        <ServerStrip scene={scene} size={{ width: frame.panel.width, height: frame.panel.y }} em={frame.em} named={named} open={open} />
      )}
      {showsCluster && hasAnswers && !isReadOnly && (
        <div class="answers" style={placeAt(frame.answers)}>
          {chosen === null ? <Answers scene={scene} /> : <PartitionBar scene={scene} chosen={chosen} run={run} />}
        </div>
      )}
      {kind !== 'none' && !(hasTabs && showsCluster) && (
        <section
          // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll the panel
          tabIndex={0}
          aria-label="The nodes' data"
          class={`data-box${frame.isPanelBeside ? ' beside' : ''}${namesData ? ' named' : ''}`}
          style={placeAt(frame.panel)}
        >
          <DataPanel scene={scene} frame={frame} kind={kind} seating={seating} />
        </section>
      )}
      <Footer {...props} />
    </>
  )
}

/** The labels take their room in the order of rendering. Each rendering begins with an empty room, and the captions choose first. */
function Cluster({ scene, frame: { stage }, seating, chosen, named, showsQuorums, open }: StillLayerProps): JSX.Element {
  const room = new Room(seating)
  room.take(zoneLabelBoxes(seating))
  const captions = layOutCaptions(scene, seating, room)
  const quorums = showsQuorums ? shownQuorums(scene) : []
  const { zones } = scene
  return (
    <svg class="cluster" width={stage.width} height={stage.height} aria-label="The cluster">
      <Backdrop scene={scene} seating={seating} />
      {zones !== undefined && <ZoneAreas zones={zones} seating={seating} />}
      <QuorumOutlines quorums={quorums} seating={seating} />
      <Links scene={scene} seating={seating} room={room} open={open} />
      <Arrows scene={scene} seating={seating} room={room} />
      <RingMarks seating={seating} room={room} />
      {zones !== undefined && <ZoneLabels zones={zones} seating={seating} room={room} open={open} />}
      <Nodes scene={scene} seating={seating} chosen={chosen} named={named} open={open} />
      <Captions captions={captions} em={seating.em} />
      <QuorumLabels quorums={quorums} seating={seating} room={room} />
    </svg>
  )
}

function Footer(props: StillLayerProps): JSX.Element {
  const { scene, frame, seating, kind, hasTabs, showsCluster, hasLines, isReadOnly, chosen } = props
  const { lines = [], open, run, togglePartition, showData } = props
  return (
    <div class={hasLines ? 'footer tall' : 'footer'} style={placeAt(frame.footer)}>
      {hasTabs ? <Tabs kind={kind} showsData={!showsCluster} choose={showData} /> : <Legend scene={scene} seating={seating} />}
      {hasLines && <StepLines lines={lines.slice(-frame.footerLines)} />}
      {!isReadOnly && (
        <Tools
          {...{ scene, run, togglePartition }}
          isChoosing={chosen !== null}
          listMessages={() => open({ kind: 'messages' }, { x: frame.footer.width + 2.5 * frame.em, y: frame.footer.y })}
        />
      )}
    </div>
  )
}

export function placeAt({ x, y, width, height }: Box): Readonly<Record<string, string>> {
  return { left: `${x}px`, top: `${y}px`, width: `${width}px`, height: `${height}px` }
}
