/** Describes whole seeds of every mode that has a simulator. */
import { expect, it } from 'vitest'
import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import { modeTable } from '../../../src/modes/mode-table.ts'
import { DescribedRun } from '../../../src/sim/schedule/described-run.ts'
import { ScheduleRun } from '../../../src/sim/schedule/schedule-run.ts'
import { scheduleOfSeed } from '../../../src/sim/schedule/seed-schedule.ts'
import { SourceIndex } from '../../../src/sim/schedule/source-index.ts'
import { programOf } from '../../../src/user-protocol/mode.ts'
import type { Program } from '../../../src/user-protocol/resolved-definition.ts'

const MAX_STEPS = 1_500
const namesOf = (...kinds: string[]): string[] => modeTable.filter(({ kind }) => kinds.includes(kind)).map(({ name }) => name)

it.each(namesOf('core', 'bundled'))('describing a seed of %s does not change it, and finds the handlers of its nodes', async (name) => {
  const mode = await loadSimulatedMode(name)
  const { choices, ...start } = scheduleOfSeed({ mode, seed: 1 }).schedule
  const [plain, described] = [new ScheduleRun({ mode, ...start }), new DescribedRun({ mode, ...start })]
  plain.apply(choices.slice(0, MAX_STEPS))
  for (const choice of plain.choices) expect(described.step(choice)).toHaveProperty('text')
  expect(described.run.messages.all.map(({ message }) => message)).toEqual(plain.messages.all.map(({ message }) => message))
  const ofNodes = described.steps.filter(({ process }) => process?.startsWith('n'))
  const handlers = ofNodes.flatMap((step) => step.handlers).filter(({ cause }) => cause !== 'starts')
  expect(handlers.length).toBeGreaterThan(10)
  expect(handlers.filter(({ source }) => !source?.startsWith('src/modes/')).slice(0, 3)).toEqual([])
  expect(ofNodes.filter(({ state }) => JSON.stringify(state).includes('unreadable'))).toEqual([])
  expect(described.rules().filter(({ status }) => status === 'violated')).toEqual([])
})

it.each(namesOf('bundled'))('the lines of the handlers of %s are those that the loader finds', async (name) => {
  const handlersOf = ({ definition: { roles, client = {} } }: Program): CallableFunction[] =>
    [...Object.values(roles), ...('kind' in client ? [client] : [])]
      .flatMap(({ handlers }) => Object.values(handlers))
      .flatMap((handler) => (typeof handler === 'function' ? [handler] : Object.values(handler)))
  const bundled = programOf(await loadSimulatedMode(name)) as Program
  const file = programOf(await loadSimulatedMode(`./src/modes/${name}/protocol.ts`)) as Program
  const expected = handlersOf(file).map((handler) => file.locate(handler))
  // A handler that a wrapper made has no name, and is found by its key.
  for (const [at, handler] of handlersOf(bundled).entries())
    if (handler.name !== '') expect(SourceIndex.of([name]).locate(handler)?.split('/').at(-1)).toBe(expected[at])
})
