import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { operatedService } from './operated-service.ts'

describe.runIf(process.platform === 'linux')("an operator's commands", () => {
  test('get their arguments, and a node loses its data only after it has left', async () => {
    const { code, err } = await operatedService({
      actions: {
        say: ['echo', '{name} {other.name} {number}'],
        mark: ['touch', '{dir}/mark'],
        marked: ['test', '-e', '{dir}/mark'],
        hang: { run: ['sleep', '600'], within: '100ms' },
      },
      leave: ['sh', '-c', 'test -e allowed && test -e "{dir}/mark"'],
      join: ['touch', 'joined-{name}-{other.name}'],
    }).run([
      'act n2 say other=n3 number=7\nn2 n3 7',
      'act n1 hang\nunknown timeout',
      'act n2 mark',
      'join n2\nrefused*',
      'leave n2 timeout=100ms\nunknown timeout',
      'kill n2\nrefused*',
      'exec touch allowed',
      'join n2 other=n3',
      'exec test -e joined-n2-n3',
      'act n2 marked\nfail exit',
      'put a 1 via=n2 timeout=30s',
    ])
    expect(code, err).toBe(0)
  })

  test('get a busy key, the leader and a fixed node', async () => {
    const { code, err } = await operatedService({
      actions: { say: ['printf', '<%s>', '{key}'], name: ['echo', '{leader.name} {n3.index}'] },
      leader: { run: ['test', '{name}', '=', 'n2'] },
    }).run([
      'act n1 say\n<k1>',
      'put a 1 timeout=30s',
      'get b timeout=30s\nnone',
      'act n1 say\n<a>',
      'act n1 say key="-a b"\n<-a b>',
      'act n1 name\nn2 3',
      'kill n2',
      'act n1 name\nfail no-leader',
    ])
    expect(code, err).toBe(0)
  })

  test('may print a value of the .env file that the lab expects', async () => {
    const service = operatedService({ actions: { say: ['echo', 'made orders-eu-7'] } })
    writeFileSync(join(service.dir, '.env'), 'BUCKET=orders-eu-7\n')
    const { code, err, suite } = await service.run(['act n1 say\nmade orders-eu-7', 'act n1 say\nmade SECRET', 'act n1 say\nmade orders'])
    expect([code, suite.cases[0].failedIndex], err).toEqual([1, 2])
    expect(JSON.stringify(suite)).not.toContain('orders-eu-7')
  })

  test('reach a front while the links between the nodes have a fault, unless c0 is cut off', async () => {
    const call = ['node', './admin.mjs', 'http://{front}:{port.client}/compact']
    const { err, suite } = await operatedService({ actions: { call, brief: { run: [...call], within: '1s' } } }).run([
      'cut n2 | rest',
      'act n2 call',
      'cut c0 | n2',
      'act n2 brief\nunknown timeout',
    ])
    // These servers send each other nothing, so the first cut meets no message.
    expect([suite.cases[0].status, suite.warnings], err).toMatchObject(['passed', [{ code: 'fault-never-struck' }]])
  })

  test('outlive their node', async () => {
    const { code, err } = await operatedService({
      actions: { wait: ['sh', '-c', 'touch began; until test -e killed; do sleep 0.05; done'] },
    }).run(['act n2 wait &', 'exec until test -e began; do sleep 0.05; done', 'kill n2', 'exec touch killed'])
    expect(code, err).toBe(0)
  })

  test('join a node with one command before its start and one after it', async () => {
    const isUp = 'node ./admin.mjs http://{real}:{port.client}/compact'
    const { code, err } = await operatedService({
      leave: ['true'],
      join: { run: ['sh', '-c', `! ${isUp} && touch added`], 'after-start': ['sh', '-c', `${isUp} && mv added promoted`] },
    }).run(['leave n2', 'join n2', 'exec test -e promoted'])
    expect(code, err).toBe(0)
  })

  test('a forbidden line of a log fails the lab', async () => {
    const { code, suite } = await operatedService({ fatal: ['compacting * entries'] }).run(['act n2 compact', 'put a 1 timeout=30s'])
    expect([code, suite.incidents.map(({ kind }) => kind)]).toEqual([1, ['log']])
  })
})
