import { expect, test } from 'vitest'
import { sessionsChecker } from '../../../src/checkers/versions/session-guarantees.ts'
import { checkByUniqueValues } from '../../../src/checkers/versions/session-order.ts'
import { seededRandom } from '../../../src/protocol/random.ts'

/** Each step is `client f value [outcome]`, and ends before the next begins. `-` is the absent key, and a cas is `old>new`. */
function historyOf(steps) {
  return steps.flatMap((step, at) => {
    const [client, f, text, type = 'ok'] = step.split(' ')
    const values = text.split('>').map((value) => (value === '-' ? null : value))
    const value = f === 'cas' ? values : values[0]
    const event = { process: at, client, f, key: 'k' }
    return [
      { ...event, type: 'invoke', value: f === 'get' ? null : value, time: 2 * at },
      { ...event, type, value, time: 2 * at + 1 },
    ]
  })
}

test.each([
  ['valid', undefined, 'c1 put a, c1 put b, c2 get a, c2 get b'],
  ['invalid', 'older', 'c1 put a, c1 put b, c1 get a'],
  ['invalid', 'older', 'c1 put a, c1 get -'],
  ['invalid', 'order', 'c1 put a, c1 put b, c2 get b, c2 get a'],
  ['invalid', 'order', 'c1 put a, c2 cas a>b, c3 get b, c3 get a'],
  // A write of unknown outcome may take effect late.
  ['valid', undefined, 'c1 put a info, c1 put b, c2 get b, c2 get a, c3 get -'],
  ['unknown', undefined, 'c1 put a, c1 del -, c1 put b, c1 get -'],
  ['unknown', undefined, 'c1 put a, c1 put b, c1 put a, c1 get b'],
  ['invalid', 'nobody', 'c1 put a, c1 get z'],
])('a history that is not linearizable is %s (%s): %s', (verdict, kind, steps) => {
  const found = sessionsChecker.check(historyOf(steps.split(', ')), { timeMs: 5000, configurations: 100_000 })
  expect([found.verdict, found.kind]).toEqual([verdict, kind])
})

const permutations = (items) =>
  items.length === 0 ? [[]] : items.flatMap((item) => permutations(items.filter((other) => other !== item)).map((rest) => [item, ...rest]))

test('finds a violation exactly if every order of the writes makes some client go back', () => {
  const verdicts = new Set()
  for (let seed = 0; seed < 500; seed++) {
    const random = seededRandom(`sessions/${seed}`)
    const written = []
    const steps = Array.from({ length: 8 }, () => {
      const client = random.pick(['c1', 'c2', 'c3'])
      if (written.length === 4 || random.chance(0.5)) return [client, 'get', random.pick(written.length < 2 ? ['-', ...written] : written)]
      return [client, 'put', `v${written.push(`v${written.length + 1}`)}`]
    })
    const goesBack = (order) =>
      steps.some(([client, , value], at) =>
        steps.slice(0, at).some(([other, , earlier]) => other === client && order.indexOf(earlier) > order.indexOf(value)),
      )
    const { verdict, witness } = checkByUniqueValues(historyOf(steps.map((step) => step.join(' '))))
    expect([verdict, witness.length > 0], `seed ${seed}`).toEqual(
      permutations(written).every(goesBack) ? ['invalid', true] : ['valid', false],
    )
    verdicts.add(verdict)
  }
  expect(verdicts.size).toBe(2)
})
