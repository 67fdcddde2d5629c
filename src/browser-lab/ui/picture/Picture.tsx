/** The cluster as a picture, on which every click becomes a command, unless the run is a recorded one. */
import './picture.css'
import './cluster/cluster.css'
import './panel/panel.css'
import './mode-picture.css'
import type { JSX } from 'preact'
import { useLayoutEffect, useMemo, useRef, useState } from 'preact/hooks'
import { isClient } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { Direction } from '../../lesson/direction.ts'
import type { ShownStep } from '../../lesson/lesson-view.ts'
import type { Moment, PictureScene } from '../../messages.ts'
import { clientsOf } from './answers.ts'
import { useReducedMotion, useSize } from './browser-state.ts'
import { isOfSubject, sceneOfSubject } from './card-subject.ts'
import { clientLinesOf, withoutContexts } from './client-look.ts'
import type { Size } from './geometry.ts'
import { crampedFrameOf, frameOf, hasMainContent, isCramped, panelKindOf, panelRowsOf } from './layout/frame.ts'
import { seatingOf } from './layout/seating.ts'
import { useGlide } from './layout/use-glide.ts'
import { Facts } from './Margins.tsx'
import { useInteraction } from './menus/interaction.ts'
import { MenuList } from './menus/MenuList.tsx'
import { factsOf, menuOf } from './menus/menus.ts'
import { Popover } from './menus/Popover.tsx'
import { RequestForm } from './menus/RequestForm.tsx'
import { Animation } from './motion/animation.ts'
import type { Flight } from './motion/flights.ts'
import { Motion } from './motion/Motion.tsx'
import { separatedSides } from './network.ts'
import { placeAt, StillLayer, type StillLayerProps } from './StillLayer.tsx'

const NOBODY: readonly string[] = []

export interface PictureProps {
  readonly scene: PictureScene
  readonly moment: Moment
  /** Set in a lesson, whose card has the answers. */
  readonly direction?: Direction | undefined
  /** The commands of a lesson's step, which are listed below the cluster if there is room. */
  readonly lines?: readonly ShownStep[] | undefined
  /** Set for a recorded run: the messages of this moment. The picture is then read-only, and a click shows facts. */
  readonly recordedFlights?: readonly Flight[]
  /** The processes and clients of a violation's proof. Only those clients get seats, and all else is dimmed. */
  readonly ofProof?: readonly EndpointId[] | undefined
  /** Runs commands as if they were pasted at the prompt. */
  submit(...lines: readonly string[]): void
  /** Holds the shown moment or lets it move on, so that a message stays while its menu is open. */
  hold(isHeld: boolean): void
}

export function Picture(props: PictureProps): JSX.Element {
  const box = useRef<HTMLDivElement>(null)
  const size = useSize(box)
  const hidesClocks = props.direction?.hidden.includes('clocks') === true
  const { only = NOBODY, panels = NOBODY } = props.direction ?? {}
  const scene = useMemo(
    () => sceneOfSubject(hidesClocks ? withoutContexts(props.scene) : props.scene, { only, panels }),
    [props.scene, hidesClocks, only, panels],
  )
  const { caption, mistake } = props.scene.picture ?? {}
  return (
    <div class="picture">
      {mistake !== undefined && <p class="picture-mistake bad">{`The protocol's picture failed: ${mistake}`}</p>}
      {caption !== undefined && <p class="picture-caption">{caption}</p>}
      <div class="drawing" ref={box}>
        {size !== null && <SizedPicture {...props} scene={scene} size={size} />}
      </div>
    </div>
  )
}

function SizedPicture({
  scene,
  moment,
  direction,
  lines,
  recordedFlights,
  ofProof,
  submit,
  hold,
  size,
}: PictureProps & { readonly size: Size }): JSX.Element {
  const [{ popover, chosen }, { open, choose, run, togglePartition, close }] = useInteraction({ isHeld: moment.isHeld, submit, hold })
  const animation = useMemo(() => new Animation(), [])
  const isStill = useReducedMotion()
  const isReadOnly = recordedFlights !== undefined
  if (isReadOnly) animation.showRecorded(recordedFlights, moment.labNs)
  else animation.show(scene, moment)

  const [prefersData, setPrefersData] = useState(false)
  const lacksNamedPanel = direction !== undefined && direction.panels.length > 0 && !scene.picture?.panels?.length
  const kind = direction?.hidden.includes('data') || lacksNamedPanel ? 'none' : panelKindOf(scene, direction?.wantsModeView)
  const namesData = direction?.namesData === true
  const showsQuorums = direction?.views.includes('quorums') === true
  const isAboutData = namesData || (!showsQuorums && (direction?.wantsData === true || hasMainContent(scene, kind)))
  useLayoutEffect(() => setPrefersData(isAboutData), [isAboutData])
  const hasTabs = isCramped(size) && kind !== 'none'
  const showsCluster = !hasTabs || !prefersData || chosen !== null
  const hasLines = lines !== undefined && !isCramped(size)
  const hasAnswers = direction === undefined || chosen !== null

  const only = direction?.only ?? NOBODY
  const clients = useRef<{ readonly ids: readonly EndpointId[]; readonly atNs: number }>({ ids: [], atNs: 0 })
  const { frame, seats, arrangement } = useMemo(() => {
    // An earlier time means a new cluster, or a moment before some of the clients appeared.
    const ids = clientsOf(scene.nowNs < clients.current.atNs ? [] : clients.current.ids, scene)
    clients.current = { ids, atNs: scene.nowNs }
    const frame = isCramped(size)
      ? crampedFrameOf(size, hasAnswers, kind)
      : frameOf(size, kind, panelRowsOf(scene), { hasAnswers, hasLines })
    const seated = ofProof?.filter(isClient) ?? ids.filter((id) => isOfSubject(id, { only }))
    const seats = seatingOf(scene, seated, frame.stage, frame.em, clientLinesOf(scene))
    return { frame, seats, arrangement: [kind === 'none', ...separatedSides(scene)].join('|') }
  }, [scene, size, kind, hasAnswers, hasLines, ofProof, only])
  const seating = useGlide(seats, arrangement, isStill)
  const named = ofProof ?? direction?.named ?? NOBODY

  const layer: StillLayerProps = {
    ...{ scene, frame, seating, kind, named, namesData, showsQuorums, lines },
    ...{ hasTabs, showsCluster, hasAnswers, hasLines, isReadOnly },
    ...{ chosen, open, run, togglePartition, showData: setPrefersData },
  }
  // Moments come much more often than scenes, and change only the motion layer.
  // biome-ignore lint/correctness/useExhaustiveDependencies: the dependencies are the layer's properties.
  const still = useMemo(() => <StillLayer {...layer} />, Object.values(layer))

  // A sample of messages shows that there is traffic. On a card at rest it would only cover labels.
  const hasFrozenSample = moment.stillMs !== undefined && scene.slowMotion === undefined
  const subject = popover?.subject
  const context = { scene, flights: animation.flights, labNs: moment.labNs }
  return (
    // biome-ignore lint/a11y/noStaticElementInteractions: Escape cancels the choice of a partition from any of the buttons inside.
    <div
      class={isCramped(size) ? 'sized cramped' : 'sized'}
      data-proof={ofProof !== undefined}
      style={{ fontSize: `${frame.em}px` }}
      onKeyDown={({ key }) => key === 'Escape' && close()}
    >
      {still}
      {showsCluster && !hasFrozenSample && (
        <Motion {...{ animation, seating, isStill, open }} selected={subject?.kind === 'message' ? subject.flight.key : null} />
      )}
      {isReadOnly && showsCluster && (
        <div class="answers" style={placeAt(frame.answers)} aria-live={moment.isHeld ? 'polite' : 'off'}>
          {subject !== undefined && subject.kind !== 'request' && <Facts {...factsOf(subject, context)} />}
        </div>
      )}
      {!isReadOnly && popover !== null && subject !== undefined && (
        <Popover key={`${popover.at.x} ${popover.at.y}`} at={popover.at} gap={2.9 * frame.em} within={size} close={close}>
          {subject.kind === 'request' ? (
            <RequestForm id={subject.id} scene={scene} run={run} />
          ) : (
            <MenuList menu={menuOf(subject, context)} choose={choose} />
          )}
        </Popover>
      )}
    </div>
  )
}
