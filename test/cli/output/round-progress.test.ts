/** Tests the estimate of a round, and how often it is shown. */
import { expect, test, vi } from 'vitest'
import { RoundProgress } from '../../../src/cli/output/round-progress.ts'
import { labContext } from '../../../src/lab/context/lab-file-context.ts'
import { parseLab } from '../../../src/language/lab-file/lab-file-parser.ts'
import { LabForecast } from '../../../src/runner/lab-forecast.ts'

function forecastOf(...commands) {
  const [labRun] = parseLab(`---\nmode: raft\n---\n## Faults\n~~~lab\n> ${commands.join('\n> ')}\n~~~\n`, 'lab.md', labContext).lab.runs
  const lines = labRun.parts.flatMap(({ steps = [] }) => steps.map(({ line }) => line))
  return { forecast: new LabForecast(labRun, performance.now()), lines }
}

function watch({ isTerminal }) {
  vi.useFakeTimers()
  const [shown, printed] = [[], []]
  const progress = new RoundProgress({ isEnabled: isTerminal, show: (text) => shown.push(text) }, (text) => printed.push(text))
  return { shown, printed, progress, report: (now) => progress.onEvent({ type: 'progress', progress: now }) }
}

test('the plan has every turn of a long fault', () => {
  const plannedMs = (turns) => forecastOf('chaos start faults=auto', `expect faults >= ${turns} within 3m`, 'wait 32s').forecast.plannedMs
  expect(plannedMs(5) - plannedMs(1)).toBe(4 * 32_000)
})

test('a slow command lengthens the estimate of the later ones of its kind only', () => {
  const leftMs = (last, tookMs) => {
    const { forecast, lines } = forecastOf('restart n1', 'wait 10s', last)
    forecast.begin(lines[0], 0)
    return forecast.begin(lines[1], tookMs).afterStepMs
  }
  expect(leftMs('restart n2', 20_000) - leftMs('restart n2', 0)).toBe(10_000)
  expect(leftMs('mark', 20_000)).toBe(leftMs('mark', 0))
})

test('a log gets a line at each part and every half minute, until the round ends', () => {
  const { printed, progress, report } = watch({ isTerminal: false })
  const { forecast, lines } = forecastOf('wait 70s', '# Second', 'mark', 'wait 20s')
  report(forecast.begin(lines[0], performance.now()))
  vi.advanceTimersByTime(70_000)
  for (const line of lines.slice(1)) report(forecast.begin(line, performance.now()))
  vi.advanceTimersByTime(20_000)
  progress.end()
  vi.advanceTimersByTime(60_000)
  expect(printed.map((line) => line.match(/[\d:]*\d/g).join(' '))).toEqual([
    '0:01 1:35 1 3',
    '0:31 1:35 1 3',
    '1:01 1:35 1 3',
    '1:11 1:35 2 3',
  ])
})

test('a terminal gets no plain lines, and an estimate that grows while a command is overdue', () => {
  const { shown, printed, progress, report } = watch({ isTerminal: true })
  const { forecast, lines } = forecastOf('restart n1', 'wait 55s')
  report(forecast.begin(lines[0], performance.now()))
  vi.advanceTimersByTime(30_000)
  expect([printed, shown.at(-1).match(/\d+:\d+/g)]).toEqual([[], ['0:30', '1:30']])
  progress.end()
  expect(shown.at(-1)).toBe(null)
})

test('a quick round shows nothing', () => {
  const { printed, progress, report } = watch({ isTerminal: false })
  report(forecastOf('wait 30s').forecast.atStart())
  vi.advanceTimersByTime(50_000)
  progress.end()
  expect(printed).toEqual([])
})
