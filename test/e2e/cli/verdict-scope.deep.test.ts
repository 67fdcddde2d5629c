/** Tests through `splitbrain run` and `splitbrain sim` that what no check has judged does not pass, or is at least named. */

import { spawnSync } from 'node:child_process'
import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { expect, test } from 'vitest'
import { freshFolder } from '../../lab/real-lab.ts'

const BIN = fileURLToPath(new URL('../../../bin/splitbrain.js', import.meta.url))

/** A store on one server. It refuses every read of a key that begins with `refused`. */
function store(definition: string, refused = 'hidden'): string {
  return `import { applyOp, protocol } from 'splitbrain/protocol'
const p = protocol()
const server = p.role({ disk: { values: {} } }, {
  request(me, op) {
    if (op.f === 'ping') me.ok(op, 'pong')
    else if (op.f === 'get' && op.key.startsWith('${refused}')) me.fail(op, 'refused')
    else me.reply(op, applyOp(me.disk.values, op))
  },
})
export default p.define({ roles: { n1: server }, probe: false, ${definition} })
`
}

function splitbrain(protocol: string, args: readonly string[], commands: readonly string[] = []): { status: number | null; text: string } {
  const cwd = freshFolder()
  writeFileSync(join(cwd, 'store.ts'), protocol)
  writeFileSync(
    join(cwd, 'lab.md'),
    ['---', 'mode: ./store.ts', '---', '# Scope', '```lab', ...commands.map((line) => `> ${line}`), '```', ''].join('\n'),
  )
  const { status, stdout, stderr } = spawnSync(process.execPath, [BIN, ...args], { cwd, encoding: 'utf8', timeout: 170_000 })
  return { status, text: stdout + stderr }
}

const runLab = (protocol: string, ...commands: string[]) => splitbrain(protocol, ['run', 'lab.md'], commands)
const KEYS = "operations: ['get', 'put']"

test('a lab is undecided if no read is answered, or the last read of one key', () => {
  expect(runLab(store(KEYS), 'put hidden 1 timeout=20s')).toMatchObject({
    status: 4,
    text: expect.stringContaining('no read was answered'),
  })
  expect(runLab(store(KEYS), 'put hidden 1 timeout=20s', 'put shown 1')).toMatchObject({
    status: 4,
    text: expect.stringContaining('hidden'),
  })
}, 180_000)

test('a lab names the operations that no check covers, and judges a rule about its clients', () => {
  const always = "always: { seen: () => true, 'of clients': (world) => world.all(client).length >= 0 }"
  const client = "const client = p.role({}, { request: (me, op) => me.ok(op, 'pong') })\nexport default"
  const protocol = store(`client, operations: ['ping'], ${always}`).replace('export default', client)
  const { status, text } = runLab(protocol, 'ping timeout=20s')
  expect(text).toContain('not checked: 1 operation (ping): the protocol defines no check')
  expect(text).not.toContain('of clients')
  expect(text).toContain('invariants: valid')
  expect(status).toBe(0)
}, 180_000)

test('a guarantee about the history is undecided until an operation is acknowledged', () => {
  const safety = "({ history }) => history.every(({ result }) => (result ?? 'pong') === 'pong')"
  const protocol = store(`operations: ['ping'], guarantees: { pongs: { help: 'every ping gets a pong', safety: ${safety} } }`)
  const unanswered = runLab(protocol, 'kill all', 'ping timeout=100ms\nunknown timeout')
  expect(unanswered).toMatchObject({ status: 4, text: expect.stringContaining('no operation was acknowledged') })
  expect(runLab(protocol, 'wait 10ms')).toMatchObject({ status: 4, text: expect.stringContaining('[nothing-judged]') })
  expect(runLab(protocol, 'ping timeout=20s').status).toBe(0)
}, 180_000)

test("a protocol's guarantee replaces a check of services that has its name", () => {
  const protocol = store(`${KEYS}, guarantees: { 'at-least-once': { help: 'never holds', safety: () => false } }`)
  expect(runLab(protocol, 'put a 1 timeout=20s', 'expect at-least-once')).toMatchObject({
    status: 1,
    text: expect.stringContaining('never holds'),
  })
  expect(splitbrain(protocol, ['sim', '--mode', './store.ts', '--seeds', '1..3']).status).toBe(1)
  // The built-in check would be unknown here, since nothing was pushed.
  const holding = protocol.replace('() => false', '() => true')
  expect(runLab(holding, 'put a 1 timeout=20s', 'expect at-least-once', 'check at-least-once').status).toBe(0)
}, 180_000)

test('sim is undecided about a store that answers no read', () => {
  const sim = (refused: string) =>
    splitbrain(store(`${KEYS}, recovers: false`, refused), ['sim', '--mode', './store.ts', '--seeds', '1..40'])
  expect(sim('hidden')).toMatchObject({ status: 0 })
  expect(sim('')).toMatchObject({ status: 4, text: expect.stringMatching(/[1-9]\d* thin/) })
}, 180_000)
