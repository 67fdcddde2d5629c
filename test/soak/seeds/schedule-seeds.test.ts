/** Tests that a seed's choices, written to a schedule file and read again, give the seed's own history in every simulated mode. */
import { describe, expect, test } from 'vitest'
import type { HistoryEvent } from '../../../src/history/event-types.ts'
import { loadSimulatedMode } from '../../../src/modes/load-simulation.ts'
import { modeTable } from '../../../src/modes/mode-table.ts'
import { ChoiceRecorder } from '../../../src/sim/schedule/choice-recorder.ts'
import { formatScheduleFile, parseScheduleFile } from '../../../src/sim/schedule/schedule-file.ts'
import { ScheduleRun } from '../../../src/sim/schedule/schedule-run.ts'
import { simulate } from '../../../src/sim/simulate.ts'

/** In a protocol with directed scenarios, the multiples of 5 run them. */
const SEEDS = { core: [1, 2], bundled: [1, 5] }

const modes = modeTable.flatMap(({ name, kind }) => (kind === 'external' ? [] : [[name, SEEDS[kind]] as const]))

describe.each(modes)('%s', (name, seeds) => {
  test.each(seeds)('seed %i', async (seed) => {
    const mode = await loadSimulatedMode(name)
    const recorder = new ChoiceRecorder()
    let history: readonly HistoryEvent[] = []
    const onHistory = (events: readonly HistoryEvent[]): void => {
      history = events
    }
    simulate({ mode, seed, observer: recorder, onHistory })
    const text = formatScheduleFile({
      mode: name,
      bug: 'none',
      violates: null,
      schedule: { seed, choices: recorder.choices },
      outcomes: [],
    })
    const { schedule } = parseScheduleFile(text, name)
    const run = new ScheduleRun({ mode, ...schedule })
    run.apply(schedule.choices)
    // A replay begins an operation in the client's turn, which is up to 60 µs later than in the seed's run.
    const byClient = (events: readonly HistoryEvent[]): unknown =>
      Map.groupBy(
        events.map(({ time: _, process: __, ...event }) => event),
        ({ client }) => String(client),
      )
    expect(run.violation).toBeNull()
    expect(history.length).toBeGreaterThan(0)
    expect(byClient(run.run.history)).toEqual(byClient(history))
  })
})
