/** Runs handlers on a process's state through change trackers. Every engine does so, and a handler therefore sees the same objects in all. */
import { type Change, ChangeTracker } from './change-tracker.ts'
import type { LiveObject } from './live-object.ts'
import { ProtocolMistake } from './protocol-errors.ts'
import { hasObjectRole, isClientId, type Program } from './resolved-definition.ts'
import { type Effects, type Environment, handle, type ProcessEvent, type ProcessState } from './run-handler.ts'

export class TrackedProcess {
  readonly #program: Program
  readonly #state: ProcessState
  readonly #disk: ChangeTracker<ProcessState['durable']>
  readonly #memory: ChangeTracker<{ readonly memory: object }>
  readonly #object: LiveObject | null

  constructor(program: Program, state: ProcessState, object: LiveObject | null = null) {
    this.#object = object
    this.#program = program
    this.#state = state
    const options = { notesTableKeys: program.file !== undefined, reader: object }
    this.#disk = new ChangeTracker(state.durable, { ...options, keepsReferences: hasObjectRole(program.definition) })
    this.#memory = new ChangeTracker({ memory: state.memory }, options)
  }

  /** As `handle`. `afterwards` gets the changes to the durable state. */
  handle(event: ProcessEvent, environment: Environment, afterwards?: (changes: readonly Change[]) => void): Effects {
    const { timers, op } = this.#state
    const tracked = { durable: this.#disk.view, memory: this.#memory.view.memory, timers, op }
    this.#disk.open()
    this.#memory.open()
    const settle = (): void => {
      const changes = this.#disk.settle()
      this.#memory.settle()
      if (changes.length > 0 && isClientId(environment.id)) throw new ProtocolMistake('a client has no disk. Use me.memory')
      afterwards?.(changes)
    }
    const effects = handle(this.#program, tracked, event, environment, settle, this.#object)
    this.#state.op = tracked.op
    return effects
  }
}
