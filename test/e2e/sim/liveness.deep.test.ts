/** Tests the liveness checks, the explanation of a stuck run, and `explore --from`, through the built command. */

import { readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { freshFolder, runBuilt } from '../built-cli-runner.ts'

const folder = freshFolder()
const write = (name: string, text: string): void => writeFileSync(join(folder, name), text)

/** Returns the output on one line, since the explanation is wrapped. */
async function run(args: string, input = ''): Promise<{ code: number | null; text: string }> {
  const { code, out, err } = await runBuilt(args.split(' '), input, folder)
  return { code, text: `${out}${err}`.replace(/\s+/g, ' ') }
}

write(
  'server.ts',
  `import { protocol } from 'splitbrain/protocol'
const p = protocol()
const server = p.role({ disk: { epochs: {}, seqs: {} } }, {
  start: (me) => me.emit('started', { lostDisk: me.lostDisk, clients: Object.keys(me.disk.epochs).length }),
  request(me, op) {
    const { epochs, seqs } = me.disk
    epochs[op.client] ??= me.incarnation
    if (me.bug('old-epoch') && epochs[op.client] < me.incarnation) return
    if (me.bug('silent-repeat') && seqs[op.client] === op.seq) return
    me.assert(epochs[op.client] <= me.incarnation, 'no epoch is of a later start')
    seqs[op.client] = op.seq
    me.ok(op)
  },
})
export default p.define({
  roles: { n1: server },
  client: { delivery: 'at-least-once' },
  operations: { touch: {} },
  bugs: ['old-epoch', 'silent-repeat'],
  scenarios: {
    wipe: {
      run(s) {
        s.request('c1', { f: 'touch' })
        s.wipe('n1')
        s.restart('n1')
        s.until('n1 starts empty', (w) => w.events('started').some(({ lostDisk, clients }) => lostDisk && clients === 0), 100)
      },
    },
  },
})`,
)

write(
  'acks.ts',
  `import { protocol } from 'splitbrain/protocol'
const p = protocol()
const node = p.role({ memory: { acks: {} } }, {
  request(me, op) {
    if (me.memory.acks[op.client]?.id !== op.id) me.memory.acks[op.client] = { id: op.id, from: [] }
    me.send(me.nodes, { type: 'ping', op })
  },
  ping: (me, { op }, from) => me.send(from, { type: 'pong', op }),
  pong(me, { op }, from) {
    const acks = me.memory.acks[op.client]
    if (acks?.id !== op.id) return
    if (!acks.from.includes(from)) acks.from.push(from)
    me.assert(acks.from.length <= me.nodes.length, 'each node counts once')
    if (acks.from.length >= (me.bug('all') ? me.nodes.length : me.majority)) me.ok(op)
  },
})
export default p.define({ roles: { n: node }, nodes: 3, operations: { ask: { readOnly: true } }, bugs: ['all'], progress: { quorum: 'majority' } })`,
)

function writeSchedule(name: string, mode: string, nodes: string, ...choices: string[]): void {
  const header = ['splitbrain schedule 1', `mode ./${mode}`, 'seed 1', `start nodes ${nodes}`, 'start clients ["c1"]']
  write(name, [...header, ...choices, 'end'].join('\n'))
}

const TOUCH = ['invoke c1 {"f":"touch","key":"","value":null} 100000', 'deliver c1 n1 request 1']

describe('the clients that lived through the faults', () => {
  it('must be served, in seeds', async () => {
    const stuck = await run('sim --mode ./server.ts --bug old-epoch --seeds 1..4 --jobs 1')
    expect(stuck.code).toBe(1)
    expect(stuck.text).toMatch(/broke "recovers": .*though a new client is served.* waits c\d: touch.* stuck /)
    expect((await run('sim --mode ./server.ts --seeds 1..10 --jobs 1')).code).toBe(0)
  })

  it('are named with the step after which they are stuck, also in the debugger and the report', async () => {
    writeSchedule('crash.schedule', 'server.ts', '["n1"]', ...TOUCH, 'deliver n1 c1 reply 1', 'kill n1', 'restart n1', 'recover')
    const { code, text } = await run('sim --schedule crash.schedule --bug old-epoch --out crash')
    expect(code).toBe(1)
    expect(text).toMatch(/waits c1: touch.* gets no answer.* n1 receives \d+ request from c1. Its state stays the same/)
    expect(text).toMatch(/c1 fires resend every \d+ ms.* stuck after step 4 \(n1 crashes\)/)
    expect((await run('debug crash', 'why')).text).toContain('goto 4')
    await run('report crash --out crash.html')
    expect(readFileSync(join(folder, 'crash.html'), 'utf8')).toMatch(/<a href="#step-\d+">after step 4 \(n1 crashes\)/)
  })

  it('must get an answer to the request in flight, though a new one would succeed', async () => {
    writeSchedule('lost.schedule', 'server.ts', '["n1"]', ...TOUCH, 'recover')
    const { code, text } = await run('sim --schedule lost.schedule --bug silent-repeat')
    expect(code).toBe(1)
    expect(text).toContain('c1 still resends touch')
    expect(text).toMatch(/stuck after the loss of what step 2 .* sends: reply to c1/)
    expect((await run('sim --schedule lost.schedule')).code).toBe(0)
  })
})

describe('a quorum', () => {
  it('must serve while the other faults last, and its failure is shrunk and saved', async () => {
    const { code, text } = await run('sim --mode ./acks.ts --bug all --seeds 4 --minimise --save all.schedule')
    expect(code).toBe(1)
    expect(text).toMatch(/progress: 30 s after only n\d n\d are healed/)
    expect(readFileSync(join(folder, 'all.schedule'), 'utf8')).toMatch(/\nrecover quorum=/)
    expect((await run('sim --schedule all.schedule')).text).toContain('stuck from the start')
    expect((await run('sim --schedule all.schedule --bug none')).code).toBe(0)
    expect((await run('sim --mode ./acks.ts --seeds 1..20 --jobs 1')).code).toBe(0)
  })

  it('can be chosen in the debugger, and promises nothing if it is too small', async () => {
    expect((await run('debug --mode ./acks.ts --bug all', 'recover n1 n2')).text).toContain('VIOLATED progress')
    expect((await run('debug --mode ./acks.ts --bug all', 'recover n1')).text).not.toContain('VIOLATED')
  })
})

describe('a scenario', () => {
  it('can wipe a disk', async () => {
    expect((await run('sim --mode ./server.ts --scenario wipe --seeds 1')).code).toBe(0)
  })
})

describe('explore --from', () => {
  it('finds a violation that is too deep from the start, and saves it with the earlier steps', async () => {
    await run('new --protocol mine.ts')
    await run('sim --mode ./mine.ts --bug answer-early --seeds 2 --minimise --save early.schedule')
    expect((await run('explore --mode ./mine.ts --bug answer-early --depth 4')).code).toBe(0)
    const { code, text } = await run('explore --from early.schedule --step 3 --depth 4 --save longer.schedule')
    expect(code).toBe(1)
    expect(text).toMatch(/after the 3 from the saved run.* 1\. c\d begins.* broken linearizable/)
    expect((await run('run longer.schedule')).code).toBe(1)
    expect((await run('explore --from longer.schedule --step 4 --depth 4 --out again')).code).toBe(1)
    expect((await run('explore --from again --step 3 --depth 4 --bug none')).code).toBe(0)
  })

  it('refuses what it cannot start from', async () => {
    writeSchedule('short.schedule', 'server.ts', '["n1"]', ...TOUCH)
    for (const [flags, cause] of [
      ['--from short.schedule --step 3', 'too high'],
      ['--from missing.schedule', 'no missing.schedule'],
      ['--mode ./server.ts --step 1', '--from'],
      ['--depth 1', 'needs --mode'],
    ])
      expect(await run(`explore ${flags}`), flags).toEqual({ code: 2, text: expect.stringContaining(cause) })
  })
})
