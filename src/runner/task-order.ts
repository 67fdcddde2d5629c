/** Makes tasks that run in parallel look as if they had run one after the other. */

interface Task {
  /** The actions that wait until all earlier tasks have ended. */
  readonly waiting: (() => void)[]
  readonly dropping: AbortController
  hasEnded: boolean
}

export interface Turn {
  /** Aborted when the task is dropped. */
  readonly dropped: AbortSignal
  /** Runs the action once all earlier tasks have ended, or never if the task is dropped. */
  inTurn(action: () => void): void
  /** With `isLast`, all tasks that began after this one are dropped. No further task may begin then. */
  end(isLast: boolean): void
}

export class TaskOrder {
  /** The tasks that have neither had their turn nor been dropped, in the order in which they began. It is the turn of the first. */
  readonly #queue: Task[] = []

  begin(): Turn {
    const task: Task = { waiting: [], dropping: new AbortController(), hasEnded: false }
    this.#queue.push(task)
    return {
      dropped: task.dropping.signal,
      inTurn: (action) => {
        task.waiting.push(action)
        this.#advance()
      },
      end: (isLast) => {
        task.hasEnded = true
        if (isLast && !task.dropping.signal.aborted) this.#dropAfter(task)
        this.#advance()
      },
    }
  }

  #dropAfter(task: Task): void {
    for (const { dropping } of this.#queue.splice(this.#queue.indexOf(task) + 1)) dropping.abort()
  }

  #advance(): void {
    for (let first = this.#queue[0]; first !== undefined; first = this.#queue[0]) {
      for (const action of first.waiting.splice(0)) action()
      if (!first.hasEnded) return
      this.#queue.shift()
    }
  }
}
