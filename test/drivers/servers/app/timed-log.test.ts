import { expect, it } from 'vitest'
import { TimedLog } from '../../../../src/drivers/servers/app/timed-log.ts'

const word = (number) => String(number).replace(/\d/g, (digit) => 'abcdefghij'[digit])

it('keeps an error among many other lines, without its stack frames and repetitions', () => {
  const log = new TimedLog()
  for (let at = 0; at < 500; at++) log.add('a1', `request ${word(at)}`, at)
  for (const text of ['Error: reset of 17', '    at fail (app.js:1:1)', 'Error: reset of 18']) log.add('a1', text, 1000)
  expect(log.lines.filter(({ isError }) => isError)).toMatchObject([{ text: 'Error: reset of 17', time: 1000 }])
  expect(log.lines).toHaveLength(11)
})

it('keeps the newest lines of a long run', () => {
  const log = new TimedLog()
  for (let second = 0; second < 10_000; second++) log.add('a1', `tick ${second}`, second * 1e9)
  expect(log.lines.length).toBeLessThanOrEqual(2000)
  expect(log.lines.at(-1).text).toBe('tick 9999')
})
