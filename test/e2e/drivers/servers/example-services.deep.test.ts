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
  expect(out, err).not.toBe('')
  return { code, err, suite: JSON.parse(out).suites[0] }
}

describeWith('nats', 'NATS KV', () => {
  const LOAD = ['load start clients=3 keys=100 mix=put:5,get:2,cas:1', 'expect acked >= 400 within 60s', 'load stop']

  test('is linearizable with confirmed reads', LONG, async () => {
    const { code, err } = await play('nats/nats-kv.yaml', 'reads: confirmed', ['put "a b" 1', 'get "a b"\n1', ...LOAD])
    expect(code, err).toBe(0)
  })

  test('answers direct reads', LONG, async () => {
    const reads = ['load start clients=1 keys=1 mix=put:1,get:9', 'expect acked >= 50 within 60s', 'load stop']
    const { code, err } = await play('nats/nats-kv.yaml', 'reads: direct\nchecks: nothing-lost', reads)
    expect(code, err).toBe(0)
  })

  test.runIf(isOnExt4())('does not survive a power cut with its default sync', LONG, async () => {
    const { code, err, suite } = await untilNotFlushed(async () => {
      const result = await play('nats/nats-kv.yaml', 'checks: nothing-lost', ['disk all sync', ...LOAD, 'powercut all', 'restart all'])
      return result.suite.exercised.faults.length === 0 ? null : result
    })
    expect([code, suite.checks.find(({ name }) => name === 'nothing-lost').verdict], err).toEqual([1, 'invalid'])
  })
})

describeWith('galera', 'Galera', () => {
  test('serves keys and transactions', LONG, async () => {
    const transactions = ['load start clients=3 rate=50/s mix=txn', 'expect acked >= 100 within 60s', 'load stop']
    const commands = ['put city Oslo via=n1', 'get city via=n2\nOslo', ...transactions]
    const { code, err } = await play('mariadb/galera.yaml', 'flush: 1', commands)
    expect(code, err).toBe(0)
  })
})
