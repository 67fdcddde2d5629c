/** Ends a node process when the lab dies. The node first kills the other nodes, since a paused one cannot notice the lab's death. */
import { processState } from '../../util/io/process-identity.ts'
import { PROC_FOLDER } from '../../util/io/procfs.ts'

interface Sibling {
  readonly pid: number
  /** The process's start time when the lab reported its pid; null without /proc, since running `ps` would stall the node. */
  readonly start: string | null
}

export class OrphanGuard {
  #siblings: Sibling[] = []

  /** Makes this process exit when the lab does. */
  install(): void {
    process.on('disconnect', () => this.#killSiblingsAndExit())
    if (process.connected !== true) this.#killSiblingsAndExit()
  }

  /** Sets the processes to kill if the lab dies. Each start time is looked up once, as the lab resends the list whenever a node starts. */
  setSiblings(pids: readonly number[]): void {
    const byPid = new Map(this.#siblings.map((sibling) => [sibling.pid, sibling]))
    this.#siblings = pids.flatMap((pid) => {
      const cached = byPid.get(pid)
      if (cached !== undefined) return [cached]
      const state = pid === process.pid ? { alive: false as const } : processState(pid, PROC_FOLDER)
      return state.alive ? [{ pid, start: state.start }] : []
    })
  }

  #killSiblingsAndExit(): void {
    for (const { pid, start } of this.#siblings) {
      const state = processState(pid, PROC_FOLDER)
      // Skip a process that has exited, or whose pid now belongs to another process (the start time differs).
      if (!state.alive || state.start !== start) continue
      try {
        process.kill(pid, 'SIGKILL')
      } catch {
        // Ignore the failed kill: the process exited after the check above.
      }
    }
    process.exit(0)
  }
}
