import { PassThrough } from 'node:stream'
import blessed from 'blessed'
import { expect, onTestFinished, test } from 'vitest'
import { LineChart } from '../../src/dashboard/charts/line-chart.ts'
import type { TerminalTheme } from '../../src/tui/style/theme.ts'

test('the y labels are evenly spaced at every height', () => {
  const output = Object.assign(new PassThrough(), { columns: 60, rows: 20, isTTY: true })
  const screen = blessed.screen({ input: new PassThrough(), output, terminal: 'xterm' })
  onTestFinished(() => screen.destroy())
  const chart = new LineChart(screen, { style: { colour: false, ascii: false } } as TerminalTheme)
  for (let rows = 8; rows <= 18; rows++) {
    chart.place({ left: 0, top: 0, columns: 40, rows })
    chart.draw(['rate'], [{ series: [0, 100, 200, 50], colour: 'red' }])
    screen.render()
    const lines = screen.screenshot(0, 6, 0, rows - 2).split('\n')
    const labelled = lines.flatMap((line, at) => (/\b\d*0(?![\d;m])/.test(line) ? [at] : []))
    expect(labelled.length, lines.join('\n')).toBeGreaterThanOrEqual(4)
    expect(new Set(labelled.slice(1).map((at, i) => at - (labelled[i] ?? 0))).size, lines.join('\n')).toBe(1)
  }
})
