/** Runs `splitbrain chaos` on the example service files of RabbitMQ and ZooKeeper, with shorter rounds than by default. */
import { cpSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { execa } from 'execa'
import { expect, test } from 'vitest'
import { describeWith } from '../../../needs.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'

const LONG = { timeout: 900_000 }

async function outcomeOf(args, dir, input = '') {
  const { code, out, err } = await runBuilt([...args.split(' '), '--json', '-', '--patience', '3'], input, dir)
  expect(out, err).not.toBe('')
  const [{ checks, exercised }] = JSON.parse(out).suites
  return { code, err, coverage: exercised.chaos, violated: checks.flatMap(({ name, verdict }) => (verdict === 'invalid' ? name : [])) }
}

const ROUND = 'chaos --rounds 1 --seed 1 --faults partition --length 3s'

describeWith('rabbitmq', 'RabbitMQ', () => {
  const round = (flags) =>
    outcomeOf(`${ROUND} --mode ${join(ROOT, 'examples/rabbitmq/rabbitmq.yaml')} --set ticktime=4 ${flags}`, freshFolder())

  test('loses confirmed messages of a mirrored queue', LONG, async () => {
    const { code, err, violated } = await round('--failover-time 6s --set queue=mirrored --set partitions=autoheal')
    expect([code, violated], err).toEqual([1, expect.arrayContaining(['at-least-once'])])
  })

  test('keeps those of a quorum queue', LONG, async () => {
    const { code, err } = await round('--failover-time 15s')
    expect(code, err).toBe(0)
  })
})

describeWith('zookeeper', 'ZooKeeper', () => {
  async function compiledCopy() {
    const cwd = freshFolder()
    cpSync(join(ROOT, 'examples/zookeeper'), cwd, { recursive: true })
    await execa({ cwd })`cc -shared -fPIC -o rebind.so rebind.c`
    await execa({ cwd })`javac -cp /usr/share/java/zookeeper.jar Client.java`
    return cwd
  }

  test('replaces its leader in a long partition, and stays linearizable', LONG, async () => {
    const { code, err, coverage } = await outcomeOf(`${ROUND} --mode ./zookeeper.yaml`, await compiledCopy())
    expect([code, coverage.failovers >= 1], err).toEqual([0, true])
  })

  test('has stale plain reads, which keep the session guarantees', LONG, async () => {
    const dir = await compiledCopy()
    const file = join(dir, 'zookeeper.yaml')
    writeFileSync(file, readFileSync(file, 'utf8').replace(/^check: .*/m, 'check: [sessions, linearizable]'))
    const [write, read] = ['as=c1 via=leader timeout=30s', 'as=c2 via=$behind timeout=30s']
    const commands = ['let behind = follower', `put k a ${write}`, `get k ${read}\na`, 'link leader -> $behind delay=3s']
    const lab = `---\nmode: ./zookeeper.yaml\nreads: plain\n---\n~~~lab\n> ${[...commands, `put k b ${write}`, `get k ${read}\na`].join('\n> ')}\n~~~\n`
    const { code, err, violated } = await outcomeOf('run -', dir, lab)
    expect([code, violated], err).toEqual([1, ['linearizable']])
  })
})
