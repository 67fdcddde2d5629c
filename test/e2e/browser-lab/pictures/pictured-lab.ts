/** A simulated lab whose commands must succeed, and whose pictures must have no mistake. */
import { expect } from 'vitest'
import type { Setup } from '../../../../src/browser-lab/run/recording.ts'
import type { Scene } from '../../../../src/events/scene/scene.ts'
import type { PictureItem } from '../../../../src/protocol/public/types.ts'
import { withRun } from '../node-runs.ts'

/** Runs the lines, and returns the scene once it has been sampled again. */
type SceneAfter = (...lines: readonly string[]) => Promise<Scene>

export function withPicturedLab(setup: Setup, use: (after: SceneAfter) => Promise<void>): Promise<void> {
  return withRun(setup, async (run) => {
    const after: SceneAfter = async (...lines) => {
      for (const line of [...lines, 'wait 1s']) {
        const isAwaited = !line.endsWith('&')
        let isPending = isAwaited
        const answer = run.command(line).answer.finally(() => {
          isPending = false
        })
        do {
          await run.tick()
          expect(run.lab.scene.picture?.mistake).toBeUndefined()
        } while (isPending)
        if (isAwaited) expect(await answer, line).toMatchObject({ status: 'ok' })
      }
      return run.lab.scene
    }
    await after('expect healthy within 20s')
    await use(after)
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
