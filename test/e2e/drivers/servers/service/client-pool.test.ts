/** Tests the protocol of a user's client program, with a shell script that misbehaves as the key of each request says. */
import { afterEach, describe, expect, it } from 'vitest'
import { parseAnswer } from '../../../../../src/drivers/servers/service/client-answer.ts'
import { ClientPool, type ClientPoolOptions } from '../../../../../src/drivers/servers/service/client-pool.ts'
import type { ClientContext, Outcome } from '../../../../../src/drivers/servers/types.ts'

const SCRIPT = `while read -r line; do case $line in
  *crash*) echo "Error: $(printf %0200d 0) boom" >&2; exit 3;;
  *cut-error*) printf '{"type":"fail","error":"%0192dhush-0123456789"}\\n' 0;;
  *cut-line*) printf '%052dhush-0123456789\\n' 0;;
  *cut-stderr*) printf '%0392dhush-0123456789\\n' 0 >&2; exit 3;;
  *silent*) sleep 600;;
  *chatty*) echo connected;;
  *endless*) tr '\\0' x </dev/zero;;
  *) echo '{"type":"ok","value":'$$'}';;
esac; done`

const groups = new Set<number>()
const options: ClientPoolOptions = {
  commandOf: () => ({ argv: ['sh', '-c', SCRIPT] }),
  watchdog: { addGroup: (pid) => void groups.add(pid), removeGroup: (pid) => void groups.delete(pid) },
  needsNewValue: true,
  logFile: '/dev/null',
  mask: (text) => text.replaceAll('hush-0123456789', 'SECRET'),
  onProblem: () => {},
}
const pool = new ClientPool(options)
const client = { id: 'c1', signal: new AbortController().signal } as ClientContext
const operation = (f: string, key: string) => ({ id: 1, f, key, value: null, timeoutUs: 1e6 })

async function perform(f: string, key: string, node = 'n1'): Promise<Outcome> {
  const session = await pool.connect('c1', node, 'unused:1')
  return session.perform(operation(f, key), client).finally(() => session.close())
}

const programPid = async (node?: string): Promise<number> => Number((await perform('get', 'pid', node)).value)

describe('the client program', () => {
  afterEach(() => expect(groups.size).toBeLessThanOrEqual(1))

  it('is one process for all the nodes of a client', async () => {
    const pid = await programPid('n1')
    expect(await programPid('n2')).toBe(pid)
    expect([...groups]).toEqual([pid])
  })

  it.each([
    ['put', 'crash', 'info', /ended with exit code 3: ‹Error: 0+ boom/],
    ['get', 'crash', 'fail', /ended with exit code 3/],
    ['put', 'chatty', 'info', /printed ‹connected›, which is not a JSON object/],
    ['put', 'endless', 'info', /more than 1 MiB/],
  ])('is replaced after %s %s, which ends as %s', async (f, key, outcome, why) => {
    const before = await programPid()
    expect(await perform(f, key)).toMatchObject({ outcome, why: expect.stringMatching(why) })
    expect(await programPid()).not.toBe(before)
  })

  it.each(['cut-error', 'cut-line', 'cut-stderr'])('has a secret masked before its text is cut: %s', async (key) => {
    expect((await perform('put', key)).why).toContain('0SECRET')
  })

  it('is replaced when the session closes before it has answered', async () => {
    const before = await programPid()
    const session = await pool.connect('c1', 'n1', 'unused:1')
    const answer = session.perform(operation('put', 'silent'), client)
    session.close()
    expect((await answer).outcome).toBe('info')
    expect(await programPid()).not.toBe(before)
  })

  it('gets extra time, with a warning, after the first process was killed without an answer', async () => {
    const problems: string[] = []
    const fresh = new ClientPool({ ...options, onProblem: (_node, why) => problems.push(why) })
    const first = await fresh.connect('c1', 'n1', 'unused:1')
    const firstAllowanceMs = first.startupMs
    const answer = first.perform({ ...operation('put', 'silent'), timeoutUs: 1 }, client)
    first.close()
    await answer
    const { startupMs } = await fresh.connect('c1', 'n1', 'unused:1')
    fresh.close()
    expect(firstAllowanceMs).toBe(0)
    expect(startupMs).toBeGreaterThan(0)
    expect(problems).toEqual([expect.stringContaining('may be slow to start')])
  })

  it('ends with the run, and is not started again', async () => {
    await programPid()
    pool.close()
    expect([...groups]).toEqual([])
    await expect(programPid()).rejects.toThrow('the run has ended')
  })
})

describe('an answer', () => {
  it.each([
    ['get', '{"type":"ok","value":null}', { outcome: 'ok', value: null }],
    ['put', '{"type":"ok","value":"ignored","id":7}', { outcome: 'ok' }],
    ['add', '{"type":"ok","value":12}', { outcome: 'ok', value: '12' }],
    ['cas', '{"type":"fail","error":"conflict","value":"b"}', expect.objectContaining({ outcome: 'fail', code: 'conflict', was: 'b' })],
    ['put', '{"type":"info","error":"reset"}', { outcome: 'info', code: 'client', why: 'reset', errorText: 'reset' }],
    ['get', '{"type":"ok"}', expect.stringMatching(/without a "value"/)],
    ['get', '{"type":"ok","value":9007199254740993}', expect.stringMatching(/may have lost digits/)],
    ['append', '{"type":"ok"}', expect.stringMatching(/without the new "value"/)],
    ['put', '{"type":"ok","id":6}', expect.stringMatching(/another id/)],
    ['put', '{"type":"done"}', expect.stringMatching(/"type" must be/)],
    ['put', 'null', expect.stringMatching(/not a JSON object/)],
  ])('to %s that reads %s is mapped to its outcome or refused', (f, line, expected) => {
    expect(parseAnswer(line, { id: 7, f, needsNewValue: true })).toEqual(expected)
  })
})
