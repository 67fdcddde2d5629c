/** Reads the scenes of a `DrawnLab`, with their panels and menus. */
import type { Setup } from '../../../../src/browser-lab/run/recording.ts'
import type { Scene } from '../../../../src/events/scene/scene.ts'
import type { PictureItem } from '../../../../src/protocol/public/types.ts'
import { withDrawnLab } from './drawn-lab.ts'

/** Runs the lines, and returns the scene once it has been sampled again. */
type SceneAfter = (...lines: readonly string[]) => Promise<Scene>

export function withPicturedLab(setup: Setup, use: (after: SceneAfter) => Promise<void>): Promise<void> {
  return withDrawnLab(setup, async ({ run, ask }) => {
    await ask('expect healthy within 20s')
    await use(async (...lines) => {
      await ask(...lines, 'wait 1s')
      return run.lab.scene
    })
  })
}

export function textsOf(items: readonly (PictureItem | null)[] = []): readonly (string | null)[] {
  return items.map((item) => (item === null || typeof item === 'string' ? item : item.text))
}

export function rowsOf({ picture }: Scene, title: string): Readonly<Record<string, readonly (string | null)[]>> {
  const rows = picture?.panels?.find((panel) => panel.title === title)?.rows ?? []
  return Object.fromEntries(rows.map(({ label, items }) => [label, textsOf(items)]))
}

export function menuOf({ picture }: Scene, id: string): readonly string[] {
  return Object.values(picture?.nodes?.[id]?.commands ?? {})
}
