/** Compares the run of a seed with the replay of its recorded choices. */
import { ChoiceRecorder } from '../../../src/sim/schedule/choice-recorder.ts'
import { formatScheduleFile, parseScheduleFile } from '../../../src/sim/schedule/schedule-file.ts'
import { ScheduleRun } from '../../../src/sim/schedule/schedule-run.ts'
import { simulate } from '../../../src/sim/simulate.ts'
import { changesOfSeed, type SimulatedMode } from '../../../src/sim/simulation.ts'
import { SentMessages } from '../../../src/sim/world/datagram-decoder.ts'

const SHOWN_CHARACTERS = 300

/** Lists each message with its link, its time and its content. */
function sendLog() {
  const decoder = new SentMessages()
  const sent: string[] = []
  const onSend = (from: string, to: string, bytes: Uint8Array, atUs: number) => {
    for (const message of decoder.completedBy(from, bytes)) sent.push(JSON.stringify([from, to, atUs, message]))
  }
  return { sent, onSend }
}

/** The choices pass through a schedule file. `difference` is the first pair of messages that differ, or null. */
export function replayOfSeed(mode: SimulatedMode, seed: number, bug = 'none') {
  const [first, second] = [sendLog(), sendLog()]
  const recorder = new ChoiceRecorder()
  const record = recorder.onSend.bind(recorder)
  recorder.onSend = (...datagram) => {
    first.onSend(...datagram)
    record(...datagram)
  }
  simulate({ mode, seed, bug, observer: recorder })
  const recorded = { seed, changes: changesOfSeed(mode, seed) ?? {}, choices: recorder.choices }
  const text = formatScheduleFile({ mode: 'any', bug, violates: null, schedule: recorded, outcomes: [] })
  const { schedule } = parseScheduleFile(text, 'recorded')
  const run = new ScheduleRun({ mode, bug, ...schedule, observer: second })
  run.apply(schedule.choices)
  const longer = first.sent.length > second.sent.length ? first.sent : second.sent
  const at = longer.findIndex((_, each) => first.sent[each] !== second.sent[each])
  return {
    choices: schedule.choices,
    messages: first.sent.length,
    skipped: schedule.choices.length - run.choices.length,
    difference: at < 0 ? null : [first, second].map(({ sent }) => sent[at]?.slice(0, SHOWN_CHARACTERS)),
  }
}
