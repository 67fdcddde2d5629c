/** Samples the state of a job's tasks whenever it changes. */

import type { SampleEvent } from '../../events/event-types.ts'
import type { Mode, NodeView } from '../../protocol/mode.ts'

export class TaskSampler {
  #lastJson = 'null'

  sample({ jobProgress: tasks }: Pick<Mode, 'jobProgress'>, all: readonly NodeView[]): Extract<SampleEvent, { type: 'tasks' }> | null {
    const progress = tasks?.(all) ?? null
    const json = JSON.stringify(progress)
    if (json === this.#lastJson) return null
    this.#lastJson = json
    return { type: 'tasks', tasks: progress }
  }
}
