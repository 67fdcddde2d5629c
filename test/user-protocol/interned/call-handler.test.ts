/** Property tests of interned values against plain data, and of `callHandler` against `handle`. */
import { protocol } from 'splitbrain/protocol'
import { expect, test } from 'vitest'
import { type Random, seededRandom } from '../../../src/protocol/random.ts'
import { stringifyData } from '../../../src/user-protocol/data-text.ts'
import { callHandler } from '../../../src/user-protocol/interned/call-handler.ts'
import { internState, patched } from '../../../src/user-protocol/interned/state.ts'
import { ValueTable } from '../../../src/user-protocol/interned/value-table.ts'
import { type Composite, copyOf } from '../../../src/user-protocol/interned/values.ts'
import { copyPlain, setOwn } from '../../../src/user-protocol/plain-data.ts'
import { ProtocolMistake } from '../../../src/user-protocol/protocol-errors.ts'
import { toProgram } from '../../../src/user-protocol/resolved-definition.ts'
import { handle, type ProcessState } from '../../../src/user-protocol/run-handler.ts'
import { repetitions } from '../../depth.ts'
import { quickOr } from '../../quick-tier.ts'

const SEEDS = Array.from({ length: repetitions(quickOr(10, 40), 500) }, (_, seed) => seed)
const KEYS = ['b', 'a', '', '2', '10', '__proto__', 'constructor', 'length']
const SCALARS = [0, -0, 1, -1, 0.5, 2 ** 32, '', '1', 'AQ==', '\ud800', true, false, null]

function drawObject(random: Random, depth: number): object {
  const keys = random.shuffle(KEYS).slice(0, random.between(0, 4))
  return Object.fromEntries(keys.map((key) => [key, drawData(random, depth - 1)]))
}

function drawData(random: Random, depth: number): unknown {
  if (random.chance(0.1)) return random.pick([Buffer.of(1), Uint8Array.of(1), Uint8Array.of(2, 3)])
  if (depth <= 0 || random.chance(0.2)) return random.pick(SCALARS)
  if (random.chance(0.5)) return drawObject(random, depth)
  // The draft of a large tree is a proxy, and that of a small one a copy.
  if (random.chance(0.3)) return Array.from({ length: 26 }, (_, at) => ({ a: at % 3 }))
  return Array.from({ length: random.between(0, 3) }, () => drawData(random, depth - 1))
}

/** Returns the objects on a random way down from the root. */
function descend(root: object, random: Random): object[] {
  const keys = Object.keys(root)
  const child = keys.length > 0 && random.chance(0.7) ? root[random.pick(keys)] : null
  return typeof child === 'object' && child !== null ? [root, ...descend(child, random)] : [root]
}

function edit(target: object, value: unknown, random: Random): void {
  if (target instanceof Uint8Array) target[0]++
  else if (Array.isArray(target)) {
    const method = random.pick(['push', 'unshift', 'pop', 'shift', 'reverse', 'splice'])
    if (method === 'splice') target.splice(1, 2, value)
    else target[method](value)
  } else if (random.chance(0.3)) delete target[random.pick(KEYS)]
  else setOwn(target, random.pick(KEYS), random.chance(0.1) ? undefined : value)
}

/** Edits both trees, then stores a part of the first in the second, and changes that part through its old reference. */
function editTrees(first: object, second: object, random: Random): void {
  const partOf = (root: object): object => descend(root, random).at(-1) as object
  for (let edits = random.between(0, 4); edits > 0; edits--) edit(partOf(random.pick([first, second])), drawData(random, 2), random)
  if (random.chance(0.5)) return
  const shared = partOf(first)
  edit(partOf(second), shared, random)
  edit(shared, 'changed after the assignment', random)
}

test('two values are the same object exactly if their texts are equal', () => {
  const table = new ValueTable()
  const byText = new Map<string, Composite>()
  let previous: Composite | undefined
  for (const seed of SEEDS) {
    const data = drawObject(seededRandom(seed), 1 + (seed % 3))
    for (const variant of [data, Object.fromEntries(Object.entries(data).reverse()), copyPlain(data, 'data')]) {
      const text = stringifyData(variant)
      previous = table.intern(variant, previous)
      expect(stringifyData(previous.plain)).toBe(text)
      expect(previous.id).toBe((byText.get(text) ?? previous).id)
      byText.set(text, previous)
    }
  }
})

test('-0 becomes 0, as on a disk', () => {
  expect(new ValueTable().intern([-0]).plain).toEqual([0])
})

test.each([Number.NaN, undefined, new Map(), new Date(0), () => 1])('%s is refused', (value) => {
  expect(() => new ValueTable().intern([value])).toThrow(ProtocolMistake)
})

test('a draft behaves as a copy, and leaves its value unchanged', () => {
  const table = new ValueTable()
  for (const seed of SEEDS) {
    const random = seededRandom(seed)
    const data = [drawObject(random, 4), drawObject(random, 4)]
    const before = stringifyData(data)
    const value = table.intern(data)
    const draft = table.draft(value) as object[]
    for (const [first, second] of [data, draft]) editTrees(first, second, seededRandom(`${seed}/edits`))
    expect(stringifyData(table.intern(draft, value).plain), `seed ${seed}`).toBe(stringifyData(data))
    table.closeDrafts()
    expect(stringifyData(copyOf(value) as object)).toBe(before)
  }
})

const editor = protocol<{ type: 'part'; part: never }>().role(
  {},
  {
    start(me) {
      const [first, second] = me.random.shuffle<object>([me.disk, me.memory])
      editTrees(first, second, me.random)
      me.send('n1', { type: 'part', part: descend(first, me.random).at(-1) as never })
    },
    part() {},
  },
)
const program = toProgram({ operations: [], roles: { n1: editor } }, 'editor')
const ENVIRONMENT = { id: 'n1', nodes: ['n1'], incarnation: 1, lostDisk: false, nowMs: 0, wallMs: 0, settings: {}, bug: 'none' }

test.each([true, false])('callHandler gives the state and effects of handle (isTracked: %s)', (isTracked) => {
  const table = new ValueTable()
  const event = { kind: 'start' } as const
  for (const seed of SEEDS) {
    const random = seededRandom(seed)
    let plain: ProcessState = {
      durable: { disk: drawObject(random, 3), sessions: {} },
      memory: drawObject(random, 3),
      timers: {},
      op: null,
    }
    let state = internState(table, plain)
    for (const call of [1, 2, 3]) {
      const where = `seed ${seed}, call ${call}`
      const environment = () => ({ ...ENVIRONMENT, random: seededRandom(where) })
      const expected = handle(program, plain, event, environment())
      // Between two handlers, no parts of a state are the same object.
      plain = copyPlain(plain, 'the state')
      const { effects, patches } = callHandler(table, { program, state, event, environment: environment(), isTracked })
      state = patched(table, state, patches)
      expect(stringifyData([state.plain, effects]), where).toBe(
        stringifyData([[plain.durable.disk, plain.memory, {}, { op: null }], expected]),
      )
      expect(state.id, where).toBe(internState(table, plain).id)
    }
  }
})

test.each([
  { isTracked: true, length: 30 },
  { isTracked: false, length: 2 },
])('property descriptors hold plain data (%o)', ({ isTracked, length }) => {
  const describe = (object: object, key: string) => Object.getOwnPropertyDescriptor(object, key)?.value
  const n1 = protocol().role({}, { start: (me) => me.emit('read', describe(describe(me.memory, 'log'), '1')) })
  const table = new ValueTable()
  const memory = { log: Array.from({ length }, (_, at) => ({ at })) }
  const { effects } = callHandler(table, {
    program: toProgram({ operations: [], roles: { n1 } }, 'reader'),
    state: internState(table, { durable: { disk: {}, sessions: {} }, memory, op: null }),
    event: { kind: 'start' },
    environment: { ...ENVIRONMENT, random: seededRandom(1) },
    isTracked,
  })
  expect(effects.events).toEqual([{ type: 'read', from: 'n1', at: 1 }])
})
