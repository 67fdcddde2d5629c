// Makes Vitest start the longest files first, so that no worker runs a long file alone at the end. A fresh clone would order them by size.
import { relative } from 'node:path'
import { BaseSequencer } from 'vitest/node'
import { readDurations } from './durations.mjs'
import { deepSecondsOf } from './slices.mjs'

export class LongestFirst extends BaseSequencer {
  async sort(specifications) {
    const { root } = this.ctx.config
    const durations = readDurations(root)
    const secondsOf = ({ moduleId }) => {
      const path = relative(root, moduleId)
      return process.env.SPLITBRAIN_DEEP === '1' ? deepSecondsOf(path, durations) : (durations.get(path)?.ci ?? 0)
    }
    const orderOf = ({ project }) => project.config.sequence.groupOrder
    // The sort is stable, so files without a recorded time keep Vitest's order.
    return (await super.sort(specifications)).toSorted((a, b) => orderOf(a) - orderOf(b) || secondsOf(b) - secondsOf(a))
  }
}
