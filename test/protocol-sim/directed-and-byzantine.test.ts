import { createHash, createPrivateKey, createPublicKey, verify } from 'node:crypto'
import { type Definition, protocol, type Script } from 'splitbrain/protocol'
import { describe, expect, it } from 'vitest'
import { withSimulation } from '../../src/modes/load-simulation.ts'
import { seededRandom } from '../../src/protocol/random.ts'
import { shrinkSeedToSchedule } from '../../src/sim/shrinking/schedule-shrinker.ts'
import { type SimResult, simulate } from '../../src/sim/simulate.ts'
import type { SimOverrides } from '../../src/sim/simulation.ts'
import { lieSetting } from '../../src/user-protocol/lies.ts'
import { toMode } from '../../src/user-protocol/mode.ts'
import { toProgram } from '../../src/user-protocol/resolved-definition.ts'
import { Ed25519Signatures } from '../../src/util/io/ed25519-signatures.ts'

const p = protocol<{ type: 'ping' }>()
const node = p.role(
  { memory: { pings: 0 } },
  {
    start: (me) => me.emit('started', { lie: me.lie, argument: me.lieArgument, signature: me.sign('hello') }),
    request: (me, op) => me.ok(op, me.lie),
    ping: (me) => void me.memory.pings++,
  },
)
const ping = (me: { send(to: string, message: object): void }): string => {
  me.send('n2', { type: 'ping' })
  return 'sent'
}
const base: Definition = {
  roles: { n: node },
  operations: { ask: {} },
  lies: { censor: 'ignores a client' },
  bugs: ['idle'],
  settings: { size: 1 },
  actions: { poke: { run: ping } },
}
const modeOf = (changes: Partial<Definition>) => toMode(toProgram(p.define({ ...base, ...changes }), 'mine'))
const run = async (changes: Partial<Definition>, seed: number, user: SimOverrides = {}, bug = 'none'): Promise<SimResult> =>
  simulate({ mode: await withSimulation(modeOf(changes), user), seed, bug })
const play = (steps: (script: Script) => void, changes: Partial<Definition> = {}, bug = 'none'): Promise<SimResult> =>
  run({ scenarios: { only: { run: steps } }, ...changes }, 5, {}, bug)

describe('signatures and lies in a live process', () => {
  it('signs with Ed25519, and lies from the first handler on', () => {
    const signatures = new Ed25519Signatures(7)
    const settings = { [lieSetting('n1')]: 'censor=c1' }
    const machine = modeOf({}).createNode({ id: 'n1', members: ['n1'], settings, bug: 'none', random: seededRandom(1), signatures })
    const start = { kind: 'start', log: [], bulk: [], lostDisk: false, incarnation: 2 } as const
    const [event] = machine.step({ nowUs: 0, wallMs: 0, inputs: [start] }).events
    expect(event).toMatchObject({ lie: 'censor', argument: 'c1' })
    const signature = String(event?.signature)
    const der = Buffer.from(`302e020100300506032b657004220420${createHash('sha256').update('7/key/n1').digest('hex')}`, 'hex')
    const key = createPublicKey(createPrivateKey({ key: der, format: 'der', type: 'pkcs8' }))
    expect(['hello', 'hellp'].map((text) => verify(null, Buffer.from(text), key, Buffer.from(signature, 'hex')))).toEqual([true, false])
    const other = new Ed25519Signatures(7)
    expect(other.verify('n1', 'hello', signature)).toBe(true)
    expect([
      other.verify('n1', 'hellp', signature),
      other.verify('n2', 'hello', signature),
      other.verify('n1', 'hello', 'x'),
      new Ed25519Signatures(8).verify('n1', 'hello', signature),
    ]).not.toContain(true)
  })

  it('refuses a node that signs as another', async () => {
    const forger = p.role({}, { start: (me) => void me.sign('x', 'n9'), request: (me, op) => me.ok(op) })
    expect((await run({ roles: { n: forger } }, 1)).violation?.why).toMatch(/can sign only as itself/)
  })
})

describe('directed scenarios', () => {
  it('holds, drops, lies and restarts as the script says', async () => {
    const seen: unknown[] = []
    const result = await play((script) => {
      const poke = (): void => {
        script.act('n1', 'poke')
        script.wait(10)
      }
      const pings = (): number => seen.push(script.world.all(node)[1]?.memory.pings)
      const release = script.hold(({ type }) => type === 'ping')
      poke()
      pings()
      release()
      script.wait(1)
      pings()
      script.drop((_, from) => from === 'n1')
      poke()
      script.heal()
      script.wait(10)
      pings()
      script.lie('n1', 'censor=c1')
      script.restart('n1')
      seen.push(script.world.events('started').at(-1)?.argument, script.request('c1', { f: 'ask', via: 'n1' }).result)
      script.lie('n1', null)
      seen.push(
        script.request('c1', { f: 'ask', via: 'n1' }).result,
        script.world.all().map(({ hasLied }) => hasLied),
      )
      const end = script.begin('c2', { f: 'ask' })
      script.kill('c2')
      seen.push(end().outcome)
    })
    expect(result.violation).toBeUndefined()
    expect(seen).toEqual([0, 1, 1, 'c1', 'censor', null, [true, false, false], 'unknown'])
  })

  it('fails when a wait times out, and is undecided under a bug', async () => {
    const steps = (script: Script): void => script.until('never', () => false, 10)
    expect((await play(steps)).violation?.invariant).toBe('scenario')
    expect((await play(steps, {}, 'idle')).verdict).toBe('unknown')
  })

  it('fails when the script throws, also under a bug', async () => {
    const steps = (): void => {
      throw new Error('never answered')
    }
    expect((await play(steps, {}, 'idle')).violation?.why).toContain('never answered')
  })

  it('judges both parts of a guarantee, with crashes in the trace', async () => {
    const steps = (script: Script): void => script.restart('n2')
    const safe = await play(steps, {
      guarantees: {
        calm: {
          help: 'h',
          safety: ({ trace }) =>
            trace('crashed', 'started')
              .slice(3)
              .map((e) => `${e.type} ${e.incarnation}`)
              .join(),
        },
      },
    })
    expect(safe.violation).toMatchObject({ invariant: 'calm', why: 'crashed 1,started 2' })
    expect((await play(steps, { guarantees: { late: { help: 'h', liveness: () => 'not yet' } } })).violation?.invariant).toBe('late')
  })
})

describe('random seeds', () => {
  it("lets the user's flags override configure, and reports a wrong configuration", async () => {
    const configure = () => ({ nodes: 2, settings: { size: 5 } })
    expect((await run({ configure }, 1)).scenario).toMatch(/^2 nodes.*size=5$/)
    expect((await run({ configure }, 1, { nodes: 4, settings: { size: '6' } })).scenario).toMatch(/^4 nodes.*size=6$/)
    expect((await run({ configure: () => ({ settings: { sise: 5 } }) }, 1)).violation?.why).toMatch(/no setting "sise"/)
  })

  it('makes at most the allowed number of nodes lie, and keeps the lie when it shrinks the run', async () => {
    const atMost = (max: number): Partial<Definition> => ({
      faults: { liars: () => 1 },
      always: { liars: (world) => world.all().filter(({ hasLied }) => hasLied).length <= max },
    })
    for (const seed of [1, 2, 3]) expect((await run(atMost(1), seed)).verdict).toBe('valid')
    const shrunk = await shrinkSeedToSchedule({ mode: await withSimulation(modeOf(atMost(0))), seed: 1, limitMs: Number.POSITIVE_INFINITY })
    expect(shrunk?.schedule.choices.map(({ does }) => does)).toEqual(['lie', expect.stringMatching(/^(invoke|deliver|timer)$/)])
  })
})

describe('coverage', () => {
  it('includes a valid verdict of each guarantee, which one that is always unknown never reaches', async () => {
    const guarantees = { judged: { help: 'x', safety: () => true }, idle: { help: 'x', liveness: () => ({ unknown: 'nothing' }) } }
    const mode = await withSimulation(modeOf({ guarantees }))
    expect(mode.situations?.map(({ name }) => name)).toEqual(['judged: safety is valid', 'idle: liveness is valid'])
    expect(simulate({ mode, seed: 1 }).stats.situations.filter((name) => name.includes('valid'))).toEqual(['judged: safety is valid'])
  })
})
