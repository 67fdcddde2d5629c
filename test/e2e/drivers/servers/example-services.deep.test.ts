/** Runs the example service files of NATS KV and Galera on their real servers. */
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { ROOT, runBuilt } from '../../built-cli-runner.ts'
import { isOnExt4, untilNotFlushed } from './power-cut/ext4.ts'

const LONG = { timeout: 600_000 }

async function play(file, front, commands) {
  const lab = `---\nmode: ${join(ROOT, 'examples', file)}\nlimit: 5m\n${front}\n---\n~~~lab\n> ${commands.join('\n> ')}\n~~~\n`
  const { code, out, err } = await runBuilt(['run', '-', '--json', '-', '--patience', '3'], lab)
  const [suite] = JSON.parse(out).suites
  return { code, err, suite, violated: suite.checks.flatMap(({ name, verdict }) => (verdict === 'invalid' ? name : [])) }
}

describeWith('nats', 'NATS KV', () => {
  const LOAD = ['load start clients=3 keys=100 mix=put:5,get:2,cas:1', 'expect acked >= 400 within 60s', 'load stop']

  test('is linearizable with confirmed reads', LONG, async () => {
    const { code, err } = await play('nats/nats-kv.yaml', 'reads: confirmed', LOAD)
    expect(code, err).toBe(0)
  })

  test('answers direct reads', LONG, async () => {
    const { code, err } = await play('nats/nats-kv.yaml', 'reads: direct\nchecks: none', ['put "a b" 1', 'expect get "a b" = 1 within 30s'])
    expect(code, err).toBe(0)
  })

  test.runIf(isOnExt4())('does not survive a power cut with its default sync', LONG, async () => {
    const { code, err } = await untilNotFlushed(async () => {
      const result = await play('nats/nats-kv.yaml', 'checks: nothing-lost', ['disk all sync', ...LOAD, 'powercut all', 'restart all'])
      return result.suite.exercised.faults.length === 0 ? null : result
    })
    expect(code, err).toBe(1)
  })
})

describeWith('galera', 'Galera', () => {
  test('serves keys and transactions through each node', LONG, async () => {
    const commands = ['put city Oslo via=n1', 'get city via=n2\nOslo', 'txn append 1 7 r 1 via=n3', 'get list1 via=n1\n*7*']
    const { code, err } = await play('mariadb/galera.yaml', 'flush: 1', commands)
    expect(code, err).toBe(0)
  })
})
