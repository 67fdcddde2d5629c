import { expect, test } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { freshFolder, runBuilt } from '../../built-cli-runner.ts'
import { operatedService } from './operated-service.ts'

const LONG = { timeout: 600_000 }

for (const mode of ['etcd', 'redis', 'postgres'] as const)
  describeWith(mode, mode, () => {
    test('exits in good order on its signal, and serves after a rolling restart', LONG, async () => {
      const commands = [
        'put a 1 timeout=30s',
        'kill follower as=graceful',
        'restart dead',
        'restart all as=rolling',
        'get a timeout=30s\n1',
      ]
      const lab = `---\nmode: ${mode}\nlimit: 5m\n---\n~~~lab\n> ${commands.join('\n> ')}\n~~~\n`
      const { code, out, err } = await runBuilt(['run', '-', '--json', '-', '--patience', '3'], lab, freshFolder())
      const [{ notes = [], incidents }] = JSON.parse(out).suites
      expect([code, notes, incidents], err).toEqual([0, [], []])
    })
  })

test.runIf(process.platform === 'linux')('a usual round finds a server that loses writes only in a graceful stop', LONG, async () => {
  const { splitbrain } = operatedService({ actions: undefined })
  const { code, err, suite } = await splitbrain('chaos --mode ./service.yaml --seed 1 --rounds 1 --set flaw=bad-shutdown')
  expect([code, suite.exercised.chaos.struck['rolling-restart']], err).toEqual([1, 1])
})
