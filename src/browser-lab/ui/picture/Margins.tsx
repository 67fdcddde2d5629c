/** What surrounds the cluster: its buttons, the newest answers and the legend. */
// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists hold no state, and an item is identified by its position.

import type { JSX } from 'preact'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { ShownStep } from '../../lesson/lesson-view.ts'
import type { PictureScene } from '../../messages.ts'
import { shownCommands } from './answers.ts'
import type { PanelKind } from './layout/frame.ts'
import type { Seating } from './layout/seats.ts'
import { canPartition, isAllowed, type Menu, partitionCommand } from './menus/menus.ts'
import { MessageShape } from './motion/Motion.tsx'
import { letteredSides, sideLetter } from './network.ts'

const SHORT_ANSWER = 44

interface ToolsProps {
  readonly scene: PictureScene
  readonly isChoosing: boolean
  togglePartition(): void
  listMessages(): void
  run(command: string): void
}

export function Tools({ scene, isChoosing, togglePartition, listMessages, run }: ToolsProps): JSX.Element {
  const hasCut = scene.impairedLinks.some(({ cut }) => cut) && isAllowed('heal', scene)
  return (
    <div class="tools">
      {(hasCut || canPartition(scene)) && (
        // One button has all three jobs, so that it keeps the focus.
        <button
          type="button"
          data-tool="partition"
          data-command={hasCut && !isChoosing ? 'heal' : undefined}
          onClick={() => (hasCut && !isChoosing ? run('heal') : togglePartition())}
        >
          {isChoosing ? 'Cancel' : hasCut ? 'Heal' : 'Partition…'}
        </button>
      )}
      <button type="button" data-tool="messages" hidden={scene.allowedMoves !== undefined} aria-haspopup="menu" onClick={listMessages}>
        Messages…
      </button>
    </div>
  )
}

const PANEL_NAMES: Partial<Record<PanelKind, string>> = { logs: 'Logs', ring: 'Ring', versions: 'Versions', tasks: 'Tasks' }

interface TabsProps {
  readonly kind: PanelKind
  readonly showsData: boolean
  choose(showsData: boolean): void
}

export function Tabs({ kind, showsData, choose }: TabsProps): JSX.Element {
  return (
    <div class="tools tabs">
      <button type="button" aria-pressed={!showsData} onClick={() => choose(false)}>
        Nodes
      </button>
      <button type="button" aria-pressed={showsData} onClick={() => choose(true)}>
        {PANEL_NAMES[kind] ?? 'Data'}
      </button>
    </div>
  )
}

interface PartitionBarProps extends Pick<ToolsProps, 'scene' | 'run'> {
  readonly chosen: readonly EndpointId[]
}

export function PartitionBar({ scene, chosen, run }: PartitionBarProps): JSX.Element {
  const command = partitionCommand(chosen, scene)
  if (command === null || !isAllowed(command, scene))
    return (
      <p class="choosing" role="status">
        {command === null ? 'Choose the nodes of one side. The others form the second side.' : 'This challenge does not allow these sides.'}
      </p>
    )
  return (
    <button type="button" class="choosing" data-command={command} onClick={() => run(command)}>
      <b>Split the network</b> <code>{command}</code>
    </button>
  )
}

export function Answers({ scene }: { readonly scene: PictureScene }): JSX.Element {
  const commands = shownCommands(scene)
  if (commands.length === 0) return <p class="invitation">Click a node, a link or a message.</p>
  // A long answer opens under the pointer or with the focus.
  const isLong = commands.some(({ text, answer }) => text.length + answer.length > SHORT_ANSWER || answer.includes('\n'))
  return (
    <div class={`bubble${commands.length > 1 ? ' two' : ''}${isLong ? ' long' : ''}`} tabIndex={isLong ? 0 : undefined}>
      {commands.map(({ text, status, answer, isRequest }, at) => (
        <p key={at} data-answer={status}>
          <code>{text}</code> <span class="dim">→</span>{' '}
          {isRequest || status !== 'ok' ? <b>{answer}</b> : <span class="dim">{answer}</span>}
        </p>
      ))}
    </div>
  )
}

/** The nodes show neither what a client was told, nor the order of requests and faults. */
export function StepLines({ lines }: { readonly lines: readonly ShownStep[] }): JSX.Element {
  return (
    <div class="step-lines">
      {lines.map(({ command, answer = '', late }, at) => (
        <p key={at} class={at === lines.length - 1 ? undefined : 'dim'}>
          {late === 'answer' && 'answer to '}
          <code>{command}</code> {answer !== '' && <span>{`→ ${answer}`}</span>}
        </p>
      ))}
    </div>
  )
}

/** Stands in for a menu where the picture is read-only. It covers nothing, so it can stay while the run is played. */
export function Facts({ title, note, body }: Omit<Menu, 'items'>): JSX.Element {
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a long text opens with the focus
    <p class="bubble long" tabIndex={0}>
      <b>{title}</b> {[note, body].filter(Boolean).join(' · ')}
    </p>
  )
}

export function Legend({ scene, seating }: { readonly scene: PictureScene; readonly seating: Seating }): JSX.Element {
  const letters = letteredSides(scene, seating).map((_, side) => sideLetter(side))
  const kinds = [
    ['request', 'notable request'],
    ['reply', 'notable reply'],
    ['routine', 'routine request'],
    ['lost', 'notable'],
  ]
  return (
    <div class="legend">
      {kinds.map(([name, classes]) => (
        <span key={name} class="of-messages">
          <svg class={`message ${classes}`} viewBox="-.8 -.8 1.6 1.6" aria-hidden="true">
            <MessageShape degrees={0} isLost={name === 'lost'} scale={name === 'routine' ? 0.62 : 1} />
          </svg>
          {name}
        </span>
      ))}
      {letters.length > 0 && <span>{`${letters.join(', ')}: sides of the partition`}</span>}
      {scene.slowMotion === undefined && <span class="note">messages are a sample</span>}
      {scene.slowMotion !== undefined && scene.nodes.some(({ electionTimer }) => electionTimer !== undefined) && (
        <span class="of-timers">
          <svg class="timer" viewBox="-.8 -.8 1.6 1.6" aria-hidden="true">
            <path d="M0-.55A.55 .55 0 1 1-.55 0" stroke-width="0.22" />
          </svg>
          election timer
        </span>
      )}
    </div>
  )
}
