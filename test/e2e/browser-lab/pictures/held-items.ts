/** Finds the items that the processes hold in a lab's picture, and runs their menus. */
import { expect } from 'vitest'
import type { PictureItem } from '../../../../src/protocol/public/types.ts'
import type { DrawnLab } from './drawn-lab.ts'

const PATIENCE_MS = 5000

type HeldItem = Exclude<PictureItem, string> & { readonly id: string }

/** Waits until exactly `count` items match, and returns them. The picture is sampled, so it lags behind the answers. */
export async function held({ run }: DrawnLab, count: number, matches: (item: HeldItem) => unknown): Promise<HeldItem[]> {
  const items = (): HeldItem[] =>
    Object.entries(run.lab.scene.picture?.nodes ?? {}).flatMap(([id, { holds = [] }]) =>
      holds.map((item) => (typeof item === 'string' ? { id, text: item } : { id, ...item })),
    )
  const deadline = run.nowMs + PATIENCE_MS
  while (items().filter(matches).length !== count && run.nowMs < deadline) await run.tick()
  expect(items().filter(matches), JSON.stringify(items())).toHaveLength(count)
  return items().filter(matches)
}

export async function runMenu(lab: DrawnLab, id = ''): Promise<void> {
  const lines = await lab.menu(id)
  expect(lines).not.toEqual([])
  await lab.ask(...lines)
}
