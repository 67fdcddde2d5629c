/** The versions of the newest key on each node that has one or should have one, with their clocks or timestamps. */

import type { JSX } from 'preact'
import { explainActorAlias } from '../../../../protocol/actor-aliases.ts'
import type { StoredVersion } from '../../../../protocol/display-types.ts'
import { compareIds } from '../../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { PictureScene } from '../../../messages.ts'
import { nodeHue, STATE_WORDS } from '../node-look.ts'
import { stampOf } from './version-stamps.ts'

/** Nodes with equal copies share a row, so that a difference stands out. */
export function Versions({ scene }: { readonly scene: PictureScene }): JSX.Element {
  const { key = '', versions = {} } = scene.copies ?? {}
  const { homes = [] } = scene.keys.find((placement) => placement.key === key) ?? {}
  const holders = Object.keys(versions).filter((id) => !homes.includes(id) && (versions[id]?.length ?? 0) > 0)
  const stateOf = (id: EndpointId): NodeState => scene.nodes.find((node) => node.id === id)?.state ?? 'live'
  const rows = Map.groupBy([...homes.toSorted(compareIds), ...holders], (id) => JSON.stringify([stateOf(id), versions[id] ?? []]))
  const all = Object.values(versions).flat()
  const alias = explainActorAlias(all)
  return (
    <div class="versions">
      <h3>{`Versions of ${key}`}</h3>
      <div class="copies">
        {[...rows.values()].map(([first = '', ...others]) => (
          <Copy key={first} ids={[first, ...others]} state={stateOf(first)} versions={versions[first] ?? []} all={all} />
        ))}
      </div>
      {all.some(({ wallMs }) => wallMs !== undefined) && <p class="key clock">The latest timestamp wins.</p>}
      {alias !== null && all.every(({ wallMs }) => wallMs === undefined) && <p class="key clock">{alias}</p>}
    </div>
  )
}

type NodeState = keyof typeof STATE_WORDS

interface CopyProps {
  readonly ids: readonly EndpointId[]
  readonly state: NodeState
  readonly versions: readonly StoredVersion[]
  /** The versions of all nodes. */
  readonly all: readonly StoredVersion[]
}

/** Siblings stand side by side in one frame, since a list would suggest an order. */
function Copy({ ids, state, versions, all }: CopyProps): JSX.Element {
  const [first] = versions
  const hasSharedClock = first !== undefined && first.hasOwnClock !== true && first.wallMs === undefined
  const hasSiblings = versions.filter(({ from }) => from === first?.from).length > 1
  return (
    <div class="copy" data-holders={ids.join(' ')}>
      <p>
        <span>
          {ids.map((id) => (
            <span key={id} class={`chip ${nodeHue(id)} ${state === 'live' ? 'home' : 'down'}`}>
              {id}
            </span>
          ))}
        </span>
        {hasSharedClock && <small class="clock">{`clock ${first.clock}`}</small>}
        {first === undefined && <span class="dim">{state === 'live' ? 'no value' : STATE_WORDS[state]}</span>}
      </p>
      <div class={hasSiblings ? 'siblings concurrent' : 'siblings'}>
        {hasSiblings && <small class="warn">concurrent: none replaces another</small>}
        {first?.older !== undefined && <small class="dim">{`${first.older} more, and:`}</small>}
        {versions.map((version) => (
          <p key={`${version.from} ${version.dot}`} class={`version ${version.from}`}>
            <b>{version.value ?? '(deleted)'}</b> {version.from === 'hint' && <small>hint</small>}{' '}
            <small class="clock">{stampOf(version, all)}</small>
          </p>
        ))}
      </div>
    </div>
  )
}
