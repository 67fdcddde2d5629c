/** Compares the health that the lab shows with real puts and gets, for each kind of fault. */
import { describe, expect, test } from 'vitest'
import type { Lab } from '../../../src/lab/lab.ts'
import { commandsOf } from '../../../src/language/commands/command-table.ts'
import { parseLine } from '../../../src/language/parser/command-parser.ts'
import { raft } from '../../../src/modes/raft/mode.ts'
import type { HealthState } from '../../../src/protocol/mode.ts'
import { openLabFor } from '../../../src/runner/open-lab.ts'
import { freshFolder, must } from '../../lab/real-lab.ts'

interface Case {
  readonly mode: string
  readonly faults: string
  readonly state: HealthState
  readonly settings?: Readonly<Record<string, string>>
  /** The setting that the lab must name, in the health and with a failed operation. */
  readonly names?: string
  readonly isQuick?: true
}

const COMMON: Readonly<Record<string, HealthState>> = {
  'kill n1': 'degraded',
  'kill n1 n2': 'unhealthy',
  'sleep n1 n2': 'unhealthy',
  'powercut all': 'unhealthy',
  'kill n1 n2; wipe n1': 'unhealthy',
  'partition n1 | rest': 'degraded',
  'isolate n1 n2': 'unhealthy',
  'cut clients | all': 'unhealthy',
  'cut all -> clients': 'unhealthy',
  'hold clients | all': 'unhealthy',
  'link clients | all loss=100%': 'unhealthy',
  'link clients | all corrupt=100%': 'unhealthy',
  'link clients | all delay=2s': 'unhealthy',
  'link all | all loss=100%': 'unhealthy',
  'link all | all delay=20ms': 'healthy',
  'clock n1 +60s': 'healthy',
  'disk all slow=20ms': 'healthy',
  'disk all full': 'unhealthy',
  'disk n1 n2 fail': 'unhealthy',
  'disk n1 flip': 'healthy',
}

const CASES: readonly Case[] = [
  ...['raft', 'dynamo'].flatMap((mode) => Object.entries(COMMON).map(([faults, state]) => ({ mode, faults, state }))),
  { mode: 'raft', faults: 'disk all slow=20s', state: 'unhealthy', isQuick: true },
  { mode: 'raft', faults: 'disk all slow=20s', state: 'healthy', settings: { sync: 'never' } },
  { mode: 'raft', faults: 'disk follower slow=20s', state: 'degraded' },
  { mode: 'raft', faults: 'disk leader slow=20s', state: 'degraded' },
  { mode: 'raft', faults: 'cut clients | follower', state: 'healthy' },
  { mode: 'raft', faults: 'cut clients | leader', state: 'degraded' },
  { mode: 'raft', faults: 'link all | all delay=200ms', state: 'degraded', names: 'election' },
  { mode: 'dynamo', faults: 'disk all slow=20s', state: 'unhealthy' },
  { mode: 'dynamo', faults: 'disk all slow=1s', state: 'healthy' },
  { mode: 'dynamo', faults: 'disk all slow=20s', state: 'healthy', settings: { durability: 'buffered' } },
  { mode: 'dynamo', faults: 'isolate n1', state: 'unhealthy', settings: { r: '1', w: '3' }, isQuick: true },
  { mode: 'dynamo', faults: 'link all | all delay=200ms', state: 'unhealthy', names: 'detector-timeout' },
  { mode: 'primary', faults: 'disk backup slow=20s', state: 'degraded' },
  { mode: 'primary', faults: 'disk primary slow=20s', state: 'unhealthy' },
  { mode: 'primary', faults: 'disk primary slow=20s', state: 'unhealthy', settings: { replication: 'async' } },
  { mode: 'sharded', faults: 'disk n1 n2 n3 slow=20s', state: 'degraded' },
  ...['primary', 'sharded'].flatMap((mode): Case[] => [
    { mode, faults: 'disk all slow=20s', state: 'unhealthy' },
    { mode, faults: 'cut clients | all', state: 'unhealthy' },
  ]),
]

async function withLab(mode: string, settings: Case['settings'], use: (lab: Lab) => Promise<void>): Promise<void> {
  const lab = await openLabFor({ mode, nodes: mode === 'sharded' ? 6 : 3, seed: 7, baseDir: freshFolder(), settings: settings ?? {} })
  try {
    await must(lab, 'expect healthy within 30s', `put a 0 timeout=20s${mode === 'dynamo' ? ' w=3' : ''}`)
    await use(lab)
  } finally {
    await lab.close()
  }
}

describe.concurrent('health before any operation agrees with the operations that follow', () => {
  for (const { mode, faults, state, settings, names, isQuick } of CASES) {
    test(`${mode} ${JSON.stringify(settings ?? {})}: ${faults}`, { tags: isQuick ? [] : ['deep'], timeout: 90_000 }, ({ expect }) =>
      withLab(mode, settings, async (lab) => {
        await must(lab, ...faults.split('; '))
        const awaited = await lab.do(`expect ${state} within 10s for 1s`)
        const { observed } = lab.run.health
        const put = await lab.do('put a 1')
        const get = await lab.do('get a')
        const outcome = { observed, put: put.status, get: get.status }
        if (observed.state === 'healthy') expect(outcome, 'healthy serves').toMatchObject({ put: 'ok', get: 'ok' })
        if (observed.state === 'unhealthy') expect(outcome, 'unhealthy takes no write').not.toMatchObject({ put: 'ok' })
        expect({ ...outcome, awaited: awaited.status }, 'the expected state').toMatchObject({ awaited: 'ok' })
        if (names === undefined) return
        expect(observed.why).toContain(`${names}=`)
        const failed = put.status === 'ok' ? await lab.do('get a via=follower') : put
        expect(failed.note).toContain(`${names}=`)
      }),
    )
  }
})

test('the cases cover every fault command', () => {
  const examples = commandsOf(raft).flatMap(({ examples }) =>
    examples.flatMap((line) => {
      const parsed = parseLine(line, { mode: raft })
      return parsed.ok ? [parsed.command] : []
    }),
  )
  const kinds = new Set(examples.filter((command) => command.effect === 'fault').map(({ name }) => name))
  const covered = Object.keys(COMMON).flatMap((faults) => faults.split('; ').map((line) => line.split(' ')[0]))
  // `drop` loses a fixed number of messages, so it has no lasting effect to compare.
  expect([...kinds].filter((kind) => !covered.includes(kind))).toEqual(['drop'])
})

describe.concurrent('a health expectation', () => {
  test('does not hold on replies from before the majority was lost', ({ expect }) =>
    withLab('raft', {}, async (lab) => {
      await must(lab, 'kill leader', 'kill random')
      expect(await lab.do('expect not unhealthy within 1500ms')).toMatchObject({ status: 'fail', code: 'expected' })
    }))

  test('on the ribbon or the elections waits for the effect of a fault', { tags: 'deep' }, ({ expect }) =>
    withLab('raft', {}, async (lab) => {
      await must(lab, 'mark', 'expect ribbon = healthy within 10s', 'kill leader')
      expect(await lab.do('expect ribbon = healthy within 1ms')).toMatchObject({ status: 'fail', code: 'expected' })
      await must(lab, 'restart dead', 'expect healthy within 20s', 'mark', 'isolate leader')
      expect(await lab.do('expect elections = 0 within 1ms')).toMatchObject({ status: 'fail', code: 'expected' })
      await must(lab, 'heal', 'expect healthy within 20s', 'let t = term', 'kill leader')
      expect(await lab.do('expect term = $t within 1ms')).toMatchObject({ status: 'fail', code: 'expected' })
    }),
  )

  test('says so if no client is on the side that serves', { tags: 'deep' }, ({ expect }) =>
    withLab('raft', {}, async (lab) => {
      await must(lab, 'partition follower c0 | rest', 'expect degraded within 10s')
      expect((await lab.do('get a')).status).not.toBe('ok')
      expect(lab.run.health.observed).toMatchObject({ state: 'degraded', why: expect.stringContaining('no client') })
      await must(lab, 'get a as=c1 timeout=20s')
      expect(lab.run.health.observed).toMatchObject({ state: 'degraded', why: expect.not.stringContaining('no client') })
    }),
  )

  test('does not hold on the silence from before a repair', { tags: 'deep' }, ({ expect }) =>
    withLab('raft', {}, async (lab) => {
      await must(lab, 'hold all | all', 'expect unhealthy within 10s', 'release')
      expect(await lab.do('expect unhealthy within 1ms')).toMatchObject({ status: 'fail', code: 'expected' })
    }),
  )

  test('sees writes fail under a fault that the lab cannot judge, until one succeeds', { tags: 'deep' }, ({ expect }) =>
    withLab('raft', {}, async (lab) => {
      await must(lab, 'link clients | all delay=1400ms', 'expect healthy within 10s')
      expect((await lab.do('put a 1 timeout=2500ms')).status).toBe('unknown')
      await must(lab, 'expect degraded', 'put a 2 timeout=30s', 'expect healthy within 10s')
    }),
  )

  test('ignores operations that fail by their own logic', { tags: 'deep' }, ({ expect }) =>
    withLab('raft', {}, async (lab) => {
      await must(lab, 'link clients | all delay=1400ms')
      for (const line of ['put a 1 via=leader timeout=2500ms', 'put a 2 timeout=900ms', 'put a 3 timeout=900ms', 'put a 4 timeout=900ms'])
        expect((await lab.do(line)).status).not.toBe('ok')
      await must(lab, 'expect healthy within 10s')
      expect(await lab.do('cas a 7 8 timeout=30s')).toMatchObject({ status: 'fail', code: 'conflict' })
      await must(lab, 'expect healthy within 10s')
    }),
  )
})
