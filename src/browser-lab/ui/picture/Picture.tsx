/** The cluster as a picture, on which every click becomes a command. */
import type { JSX } from 'preact'
import type { Moment, PictureScene } from '../../messages.ts'

export interface PictureProps {
  readonly scene: PictureScene
  readonly moment: Moment
  /** Runs commands as if they were pasted at the prompt. */
  submit(...lines: readonly string[]): void
}

export function Picture({ scene, submit }: PictureProps): JSX.Element {
  return (
    <div class="picture">
      {scene.nodes.map(({ id, role, state }) => (
        <button type="button" key={id} onClick={() => submit(`kill ${id}`)}>
          {id} {role} {state}
        </button>
      ))}
    </div>
  )
}
