/**
 * Keeps the events that `always` rules see in a live run. As in the simulator, they are distinct, they survive restarts, and they omit the
 * steps that a crash undid.
 */
import { JOURNAL_EVENT, type MachineEvent } from '../../protocol/machine.ts'
import type { EventOrigin } from '../../protocol/mode.ts'
import type { EmittedEvent, Id } from '../../protocol/public/types.ts'
import { EmittedEvents } from '../rules-and-workload.ts'
import type { JournalEntry } from '../step-journal.ts'
import { isEmitted, withoutRuntimeStamp } from './inspected-machine.ts'

export const MAX_RULE_EVENTS = 200_000
export const MAX_RULE_EVENT_CHARS = 32_000_000

interface UnsyncedStep {
  readonly position: number
  readonly tip: string
  readonly events: EmittedEvent[]
}

export class RuleEvents {
  /** Increases with each event and journal entry that arrives. */
  revision = 0
  /** The types of which an event was dropped at the size limit. */
  readonly droppedTypes = new Set<string>()
  readonly #settled = new EmittedEvents()
  /** The steps of each process that a crash can still undo, oldest first. */
  readonly #unsynced = new Map<Id, UnsyncedStep[]>()
  #count = 0
  #chars = 0

  onEvent({ id }: EventOrigin, event: MachineEvent): void {
    if (isEmitted(id, event)) this.#add(id, withoutRuntimeStamp(event))
    else if (event.type === JOURNAL_EVENT) this.#apply(id, event as MachineEvent & JournalEntry)
    else return
    this.revision++
  }

  /** Returns the distinct events of this type. `tips` has the `DurableState.tip` of each stopped process. */
  of(type: string, tips: ReadonlyMap<Id, string>): EmittedEvent[] {
    const recent = new EmittedEvents()
    for (const [id, steps] of this.#unsynced) {
      const tip = tips.get(id)
      for (const { events } of tip === undefined ? steps : survivors(steps, tip))
        for (const event of events) if (event.type === type && !this.#settled.has(event)) recent.add(event)
    }
    return [...this.#settled.of(type), ...recent.of(type)]
  }

  #add(id: Id, event: EmittedEvent): void {
    if (this.#settled.has(event)) return
    if (this.#count >= MAX_RULE_EVENTS || this.#chars >= MAX_RULE_EVENT_CHARS) {
      this.droppedTypes.add(event.type)
      return
    }
    this.#count++
    this.#chars += JSON.stringify(event).length
    const step = this.#unsynced.get(id)?.at(-1)
    if (step === undefined) this.#settled.add(event)
    else step.events.push(event)
  }

  #apply(id: Id, entry: JournalEntry): void {
    const steps = this.#unsynced.get(id) ?? []
    switch (entry.kind) {
      case 'unsynced':
        steps.push({ position: entry.position, tip: entry.tip, events: [] })
        this.#unsynced.set(id, steps)
        return
      case 'settled':
        this.#settle(steps.splice(0, steps.findLastIndex(({ position }) => position <= entry.position) + 1))
        return
      case 'recovered':
        this.#settle(survivors(steps, entry.tip))
        this.#unsynced.delete(id)
    }
  }

  #settle(steps: readonly UnsyncedStep[]): void {
    for (const { events } of steps) for (const event of events) this.#settled.add(event)
  }
}

/** Returns the steps that are in a log with this tip. */
function survivors(steps: readonly UnsyncedStep[], tip: string): readonly UnsyncedStep[] {
  return steps.slice(0, steps.findLastIndex((step) => step.tip === tip) + 1)
}
