/** Finds the fields that keep changing in an idle cluster, such as tick counters and the times of heartbeats. They would make every step look new. */
import { SECOND } from '../../protocol/time.ts'
import { DISK } from '../../user-protocol/interned/state.ts'
import { runUntil } from './recovery.ts'
import type { GuidedRun } from './run.ts'
import { type Field, fieldsOf, valueAt } from './summaries.ts'

const IDLE_US = 2 * SECOND
const MIN_CHANGES = 4

/** Lets the cluster run idle, and returns for each process the fields that came to rest. With `keepsDisk`, also all fields of its disk. */
export function findSteadyFields(run: GuidedRun, keepsDisk: boolean): Field[][] {
  const { engine } = run
  const { initialStates } = engine
  const byRole = new Map(initialStates.map((state) => [state, fieldsOf(state)]))
  const fieldsByProcess = (): Field[][] => initialStates.map((state) => byRole.get(state) ?? [])
  const all = fieldsByProcess()
  const changes = new Map<Field, number>()
  runUntil(run, IDLE_US)
  run.onStep = ({ index, state: before }) => {
    const { state } = engine.process(index)
    for (const field of state === before ? [] : (all[index] ?? []))
      if (valueAt(state, field) !== valueAt(before, field)) changes.set(field, (changes.get(field) ?? 0) + 1)
  }
  runUntil(run, IDLE_US)
  run.onStep = null
  const isSteady = (field: Field): boolean => (changes.get(field) ?? 0) < MIN_CHANGES || (keepsDisk && field.part === DISK)
  for (const [state, fields] of byRole) byRole.set(state, fields.filter(isSteady))
  return fieldsByProcess()
}
