/** The versions of the newest key on each node that has one or should have one, with their clocks. */
import type { JSX } from 'preact'
import type { StoredVersion } from '../../../../protocol/display-types.ts'
import { compareIds } from '../../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { PictureScene } from '../../../messages.ts'
import { nodeHue, STATE_WORDS } from '../node-look.ts'

export function Versions({ scene }: { readonly scene: PictureScene }): JSX.Element {
  const { key = '', versions = {} } = scene.copies ?? {}
  const { homes = [] } = scene.keys.find((placement) => placement.key === key) ?? {}
  const holders = Object.keys(versions).filter((id) => !homes.includes(id) && (versions[id]?.length ?? 0) > 0)
  const hasSiblings = Object.values(versions).some((own) => own.filter(({ from }) => from === 'own').length > 1)
  const longest = Math.max(...Object.values(versions).flatMap((own) => own.map(({ value }) => value?.length ?? 0)))
  return (
    <div class="versions">
      <h3>{`Versions of ${key}`}</h3>
      <div class="copies" style={{ '--longest': `${longest}ch` }}>
        {[...homes.toSorted(compareIds), ...holders].map((id) => (
          <Copy key={id} id={id} versions={versions[id] ?? []} scene={scene} />
        ))}
      </div>
      {hasSiblings && <p class="key">Each version was written without having seen the others.</p>}
    </div>
  )
}

interface CopyProps {
  readonly id: EndpointId
  readonly versions: readonly StoredVersion[]
  readonly scene: PictureScene
}

/** A clock that all versions share is shown once, and each version then shows only the write that made it. */
function Copy({ id, versions, scene }: CopyProps): JSX.Element {
  const state = scene.nodes.find((node) => node.id === id)?.state ?? 'live'
  const older = versions[0]?.older ?? 0
  const clocks = new Set(versions.map(({ clock }) => clock))
  return (
    <div class="copy" data-copy={id}>
      <p>
        <span class={`chip ${nodeHue(id)} ${state === 'live' ? 'home' : 'down'}`}>{id}</span>
        {clocks.size === 1 && <small class="clock">{`clock ${[...clocks].join()}`}</small>}
        {versions.length === 0 && <span class="dim">{state === 'live' ? 'no value' : STATE_WORDS[state]}</span>}
      </p>
      {older > 0 && <p class="dim">{`${older} older, and:`}</p>}
      {versions.map(({ value, dot, clock, from }) => (
        <p key={`${from} ${dot}`} class={`version ${from}`}>
          <b>{value ?? '(deleted)'}</b> {from === 'hint' && <small>hint</small>}{' '}
          <small class="clock">{clocks.size === 1 ? dot : clock}</small>
        </p>
      ))}
    </div>
  )
}
