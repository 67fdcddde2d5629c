/** Lets a mode's picture use the functions that read the lab's views of the processes. */
import type { NodeView } from '../../protocol/mode.ts'
import type { PictureSource } from '../../protocol/mode-picture.ts'

/** A picture knows no time, so each status counts as fresh. */
export function picturedViews({ processes }: PictureSource): readonly NodeView[] {
  return processes.map(({ id, state, status }) => ({ id, state, status, statusAgeMs: 0 }))
}
