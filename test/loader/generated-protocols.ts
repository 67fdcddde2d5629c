/**
 * Generates small protocols whose answer no fault or schedule can change. A token goes twice around three nodes. At each hop a node runs
 * random statements on its disk, once, and adds what they saw to the token. The same statements on plain objects give the expected answer.
 */
import { type Random, seededRandom } from '../../src/protocol/random.ts'

const NODES = 3
const HOPS = 2 * NODES
const STATEMENTS_PER_HOP = 8
const KEYS = ['a', '7', 'constructor', '__proto__', 'toString', 'hasOwnProperty']
const INITIAL = { table: {}, list: [3, 1], vote: { term: 1 }, extra: {} }

/** Compares as libraries do: by constructor, and then by own keys. */
const EQUAL = `function equal(a, b) {
  if (typeof a !== 'object' || a === null || typeof b !== 'object' || b === null) return a === b
  const keys = Object.keys(a)
  return a.constructor === b.constructor && keys.length === Object.keys(b).length && keys.every((key) => equal(a[key], b[key]))
}`
const CLASS = 'class Sum { #total = 0; add(n) { this.#total += n; return this.#total } }'

function statement(random: Random, usesEqual: boolean): string {
  const [key, n] = [JSON.stringify(random.pick(KEYS)), random.between(1, 9)]
  return random.pick([
    `d.table[${key}] = ${n}`,
    `d.table[${key}] = (d.table[${key}] ?? 0) + 1`,
    `delete d.table[${key}]`,
    `see(d.table[${key}] ?? 'none', ${key} in d.table)`,
    `{ const { [${key}]: found = 'none' } = d.table; see(found) }`,
    'see(Object.entries(d.table))',
    `d.list.push(${n})`,
    `see(d.list.shift() ?? null, d.list.unshift(${n}))`,
    `see(d.list.splice(1, 1, ${n}, 0))`,
    'see(d.list.sort().join())',
    `d.extra = { list: d.list.filter((item) => item > ${n}), gone: undefined }`,
    `d.vote.term = ${(n % 2) + 1}`,
    'see(d.vote.constructor === Object, d.list.constructor === Array, d.list instanceof Array, d.vote.toString())',
    'see(structuredClone(d.vote), { ...d.extra })',
    usesEqual ? 'see(equal(d.vote, { term: 1 }), new Sum().add(d.vote.term))' : 'see(d.list.length)',
  ])
}

const hopBody = (statements: readonly string[]): string =>
  `const seen = []; const see = (...values) => seen.push(JSON.stringify(values)); ${statements.join('; ')}; return seen.join('')`

function expectedAnswer(hops: readonly string[]): string {
  const disks = Array.from({ length: NODES }, () => JSON.stringify(INITIAL))
  const texts = hops.map((body, hop) => {
    const disk = JSON.parse(disks[hop % NODES] ?? '')
    // In a table any text is an ordinary key.
    Object.setPrototypeOf(disk.table, null)
    const text = new Function('d', `${EQUAL}; ${CLASS}; ${body}`)(disk)
    disks[hop % NODES] = JSON.stringify(disk)
    return text
  })
  return texts.join('|')
}

/** Returns the files, whose rule `answer` expects the right answer unless `claimed` is given. Even seeds use a package and a class. */
export function generateProtocol(seed: number, claimed?: string): Record<string, string> {
  const random = seededRandom(`generated/${seed}`)
  const usesEqual = seed % 2 === 0
  const hops = Array.from({ length: HOPS }, () => hopBody(Array.from({ length: STATEMENTS_PER_HOP }, () => statement(random, usesEqual))))
  const source = `import { protocol } from 'splitbrain/protocol'
${usesEqual ? `import { equal } from 'equal'; ${CLASS}` : ''}
const HOPS = [${hops.map((body) => `(d) => { ${body} }`).join(',\n')}]
const EXPECTED = ${JSON.stringify(claimed ?? expectedAnswer(hops))}
function token(me, { id, texts }) {
  const hop = texts.length
  me.disk.done[hop] ??= HOPS[hop](me.disk.data)
  const next = [...texts, me.disk.done[hop]]
  if (next.length === HOPS.length) me.ok(id, next.join('|'))
  else me.send(me.nodes[next.length % ${NODES}], { type: 'token', id, texts: next })
}
const p = protocol()
const node = p.role({ disk: { done: {}, data: ${JSON.stringify(INITIAL)} } }, { token, request: (me, { id }) => token(me, { id, texts: [] }) })
export default p.define({
  roles: { n: node },
  nodes: ${NODES},
  client: { route: () => 'n1' },
  operations: { circle: { readOnly: true } },
  history: {
    answer(ops) {
      const wrong = ops.find(({ outcome, result }) => outcome === 'ok' && result !== EXPECTED)
      return wrong === undefined || 'wrong answer ' + wrong.result
    },
  },
  sometimes: { 'the last hop ran': (world) => world.all().some(({ disk }) => disk.done[${HOPS - 1}] !== undefined) },
  explore: { clients: 1, operations: 1, crashes: 0, timers: 0 },
})
`
  return { 'a.ts': source, 'node_modules/equal/index.js': `exports.equal = ${EQUAL}` }
}
