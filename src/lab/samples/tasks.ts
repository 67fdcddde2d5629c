/** Samples the state of a job's tasks whenever it changes. */
import type { Mode, NodeView } from '../../modes/mode.ts'
import type { SampleEvent } from '../../stream/events.ts'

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
