/** Tests the parser of service files, and how a file is loaded as a mode. */

import { mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import * as fc from 'fast-check'
import { afterAll, describe, expect, it } from 'vitest'
import { stringify } from 'yaml'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { parseServiceFile, SERVICE_KEYS } from '../../../src/modes/service/service-file-parser.ts'
import { assignRoles } from '../../../src/modes/service/service-spec.ts'
import { nodeIds } from '../../../src/protocol/endpoint-ids.ts'
import type { NodeView } from '../../../src/protocol/mode.ts'
import { handleOf } from '../../../src/protocol/mode-handle.ts'
import { newService } from '../../../src/scaffolding/new-service.ts'
import { fillPlaceholders } from '../../../src/util/placeholders.ts'
import { YamlFileError } from '../../../src/util/yaml-reader.ts'
import { quickOr } from '../../quick-tier.ts'

const MINIMAL = 'ports: { client: 7001, peer: 7002 }\nstart: [server, "{real}:{port.client}"]\n'
const NATS = readFileSync('examples/nats/nats.yaml', 'utf8')
const ROLES = readFileSync('test/fixtures/service-with-roles.yaml', 'utf8')
const parse = (text: string) => parseServiceFile(text, { defaultName: 'mine', reservedNames: ['raft'] })
const folder = mkdtempSync(join(tmpdir(), 'service-file-'))
afterAll(() => rmSync(folder, { recursive: true }))

/** Returns `line: message` for a file with a mistake, or null for a valid one. */
function mistakeIn(text: string): string | null {
  try {
    parse(text)
    return null
  } catch (error) {
    if (!(error instanceof YamlFileError)) throw error
    return `${error.line}: ${error.message}`
  }
}

describe('the parser of service files', () => {
  it('needs only ports and start', () => {
    expect(parse(MINIMAL)).toMatchObject({ name: 'mine', nodes: 3, client: null, operations: [], ready: { kind: 'tcp', port: 'client' } })
  })

  it('keeps arguments as they are written', () => {
    expect(parse(`${MINIMAL}init: [a, 007, no, 1.10, null, ""]`).init).toEqual(['a', '007', 'no', '1.10', 'null', ''])
  })

  it('chooses the operations that the first check needs', () => {
    expect(parse(`${MINIMAL}client: [c]\ncheck: set`).operations).toEqual(['get', 'append'])
  })

  it('reads a file with Windows line ends the same way', () => {
    expect(parse(NATS.replaceAll('\n', '\r\n'))).toEqual(parse(NATS))
  })

  it.each([
    ['clinet: [c]', /^3: unknown key clinet\. Did you mean client\?/],
    ['ready: { tcp: client, witin: 2s }', /^3: unknown key witin in ready\. Did you mean within\?/],
    ['init:\n  - a\n  - "{port.per}"', /^5: unknown placeholder \{port\.per\} in init.*Did you mean \{port\.peer\}\?/],
    ['files:\n  a.conf: |\n    one\n    bind {rael}', /^6: unknown placeholder \{rael\}/],
    ['init: [a, {dir}]', /^3: .*Put the text in quotes: "\{dir\}"/],
    ['init: [a, "{peers}"]', /^3: \{peers\} cannot be used in init: the file has no key peers/],
    ['peers: "{real}"', /^3: .*connect to each other directly/],
    ['client: [c, "{real}"]', /^3: .*a client belongs to no node/],
    ['nodes: three', /^3: nodes takes a whole number from 1 to 9, not three/],
    ['nodes:', /^3: nodes takes a whole number/],
    ['env:\n\tA: b', /^4: .*tab/],
    ['init: tool --dir "{dir}"', /^3: init runs without a shell.*\[tool, --dir, /],
    ['init: [./tool --force]', /^3: init runs without a shell.*\[\.\/tool, --force\]/],
    ['init: [“tool”]', /^3: .*typographic quotes/],
    ['ready: { http: "http://{front}:{port.peer}/" }', /^3: ready\.http takes a URL on the real address/],
    ['ready: { tcp: client, run: [a] }', /^3: ready takes one probe/],
    ['ready: { tcp: client, within: 20 }', /^3: ready\.within takes a duration with its unit/],
    ['health: { tcp: pear }', /^3: .*Did you mean peer\?/],
    ['survives: [powercuts]', /^3: .*Did you mean powercut\?/],
    ['chaos: { lenght: 5s }', /^3: .*Did you mean length\?/],
    ['chaos: { rate: 4/s }', /^3: chaos\.rate takes/],
    ['chaos: { length: 1h }', /^3: chaos\.length takes/],
    ['failover-time: 60', /^3: .*failover-time/],
    ['recovery-time: soon', /^3: .*recovery-time/],
    ['failover-time: 1h', /^3: .*failover-time/],
    ['chaos: { faults: [] }', /^3: chaos\.faults/],
    ['chaos: { damaged-files: ../a }', /^3: chaos\.damaged-files takes/],
    ['check: sets', /^3: .*Did you mean set\?/],
    ['operations: [put]', /^3: operations must include get/],
    ['files: { ../a: b }', /^3: .*inside the data folder/],
    ['name: raft', /^3: raft is the name of a built-in mode/],
    ['start: [other]', /^3: start is already set on line 2/],
    ['env: &a { A: b }\nfiles: *a', /^4: .*alias/],
    ['leader: { tcp: client, send-hex: 0g }', /^3: leader\.send-hex takes bytes of two hexadecimal digits each.*not "0g"/],
    ['leader: { tcp: client, send-hex: 1 23 }', /^3: .*not "1"/],
    ['leader: { tcp: client, send: a, send-hex: 00 }', /^3: a probe takes the key "send" or the key "send-hex", not both/],
    [String.raw`leader: { tcp: client, send: 'PING\r\n' }`, /^3: .*For a line break, use double quotes/],
    ['leader: { run: [a], send: b }', /^3: leader\.send works only with tcp, not with run/],
    ['leaders: 3', /^3: .*Add the key "leader"/],
    ['leader: { tcp: client }\nleaders: many', /^4: leaders takes any, or a whole number/],
    ['leader: { tcp: client }\nleaders: 2\nfinal-reads: leader', /^5: .*several leaders/],
    ['peers: { separator: " " }', /^3: peers takes one text/],
    ['peers: {front}', /^3: .*Put the text in quotes/],
    ['setup: { run: [a], within: 1h }', /^3: setup\.within takes a duration/],
    ['init: [a, "{addresses}"]', /^3: .*works only in the client command/],
    ['init: [a, "{setting.w}"]', /^3: unknown placeholder \{setting\.w\}/],
    ['settings: { seed: [1] }', /^3: the lab has its own setting or flag seed/],
    ['settings: { w: ["a; b"] }', /^3: a; b cannot be a value of w/],
    ['client-role: a', /^3: .*defines no roles/],
    ['roles: { aa: { nodes: 1 }, bb: { nodes: 1 } }', /^3: the key "client-role" is missing/],
    ['roles: { all: { nodes: 1 } }', /^3: all already has a meaning in commands/],
    ['roles: { n1: { nodes: 1 } }', /^3: n1 cannot be the name of a role/],
    ['nodes: 3\nroles: { aa: { nodes: 1 } }', /^3: .*Move the key "nodes"/],
    ['roles: { aa: { start: [b] } }', /^2: start has no effect here/],
    ['roles: { aa: { after: bb }, bb: { nodes: 1 } }\nclient-role: aa', /^3: roles\.aa\.after can name only a role that is defined above/],
    ['roles: { aa: { nodes: 5 }, bb: { nodes: 5 } }\nclient-role: aa', /^3: the roles have 10 nodes/],
    ['roles: { aa: { init: [a, "{members.aa}"] } }', /^3: .*the role aa has no key members/],
    ['roles: { aa: { nodes: 1 }, bb: { ports: { client: 7009 } } }\nclient-role: [aa, bb]', /^4: .*need the same port/],
    ['---\nnodes: 3', /^3: a second YAML document/],
    [`init: ${'['.repeat(5_000)}`, /^3: this value is nested more than 16 levels deep/],
  ])('names the line and the remedy of mistake %#', (lines, expected) => {
    expect(mistakeIn(MINIMAL + lines)).toMatch(expected)
  })

  it.each([
    ['', /^1: a service file takes lines like/],
    ['start: [a]', /^1: ports is missing/],
    ['ports: { a: 7001 }', /^1: start is missing/],
    ['ports: { a: 80 }', /from 1024 to 65535/],
    ['ports: { a:7001 }', /needs a space after the colon/],
    ['ports:\n  a: 7001\n  b: 7001', /^3: a and b are both port 7001/],
  ])('refuses the file %j', (text, expected) => {
    expect(mistakeIn(text)).toMatch(expected)
  })

  it.each([
    ['NATS', NATS],
    ['roles', ROLES],
    [
      'chaos',
      `${MINIMAL}survives: [damage]\nfailover-time: 5s\nchaos: { faults: [kill], rate: max, clients: 2, keys: 9, length: 5s, damaged-files: a }\n`,
    ],
  ])('accepts a damaged file (%s) or names one of its lines, and never crashes', async (_name, sample) => {
    const piece = fc.constantFrom(...'[]{}:,-#"\'|>*&!?%\t\n '.split(''), '', '{x}', '\n---\n', ...SERVICE_KEYS)
    const edits = fc.array(fc.tuple(fc.nat(sample.length), fc.nat(20), piece), { minLength: 1, maxLength: 4 })
    const property = fc.property(edits, (changes) => {
      const text = changes.reduce((old, [at, removed, added]) => old.slice(0, at) + added + old.slice(at + removed), sample)
      const line = Number(/^(\d+): [^\n]+$/.exec(mistakeIn(text) ?? '1: valid')?.[1])
      expect(line).toBeGreaterThanOrEqual(1)
      expect(line).toBeLessThanOrEqual(text.split('\n').length)
    })
    await fc.assert(property, { numRuns: quickOr(10, 60) })
  })

  it('returns any arguments unchanged, in both styles of YAML', async () => {
    const argument = fc.string({ unit: 'grapheme' }).filter((text) => !/[{\0“”„‘’]/.test(text))
    const property = fc.property(fc.array(argument), fc.constantFrom('flow', 'block'), (args, collectionStyle) => {
      const start = ['server', ...args]
      expect(parse(stringify({ ports: { a: 7001 }, start }, { collectionStyle })).start).toEqual(start)
    })
    await fc.assert(property, { numRuns: quickOr(10, 50) })
  })

  it('returns any bytes of a probe, however the digits are grouped', async () => {
    const property = fc.property(fc.array(fc.uint8Array({ minLength: 1 }), { minLength: 1, maxLength: 5 }), (groups) => {
      const words = groups.map((group) => Buffer.from(group).toString('hex'))
      expect(parse(`${MINIMAL}leader: { tcp: client, send-hex: ${words.join(' ')} }`).leader).toMatchObject({
        send: { hex: words.join('') },
      })
    })
    await fc.assert(property, { numRuns: 20 })
  })

  it('gives each node exactly one role, in the order of the file', async () => {
    const property = fc.property(fc.array(fc.integer({ min: 1, max: 3 }), { minLength: 1, maxLength: 3 }), (counts) => {
      const roles = Object.fromEntries(counts.map((nodes, at) => [`role${at}`, { nodes }]))
      const spec = parse(MINIMAL + stringify({ roles, 'client-role': 'role0' }))
      const assigned = assignRoles(spec, nodeIds(spec.nodes))
      expect(assigned.map(({ ids }) => ids.length)).toEqual(counts)
      expect(assigned.flatMap(({ ids }) => ids)).toEqual(nodeIds(spec.nodes))
    })
    await fc.assert(property, { numRuns: 20 })
  })

  it('leaves braces alone that are not a placeholder', () => {
    const shellVariable = ['$', '{HOME}'].join('')
    expect(fillPlaceholders(`{a} {{a}} {"k":{a}} { a } ${shellVariable}`, () => '{b}')).toBe(`{b} {a} {"k":{b}} { a } ${shellVariable}`)
  })
})

describe('a service file as a mode', () => {
  const write = (name: string, text: string): string => {
    writeFileSync(join(folder, name), text)
    return join(folder, name)
  }

  it('is loaded again from its handle after the file is gone', async () => {
    const file = write('gone.yml', `${MINIMAL}nodes: 5`)
    const handle = handleOf(await loadMode(file))
    rmSync(file)
    expect(await loadMode(handle)).toMatchObject({ name: 'gone', driver: 'service', topology: { defaultNodeCount: 5 } })
  })

  it('loads a stored description that has no roles, leaders, separators or settings', async () => {
    const newer = ['leaders', 'separators', 'settings', 'setupWithinMs']
    const compiled = JSON.stringify(parse(NATS), (key, value) => (newer.includes(key) ? undefined : value))
    expect((await loadMode({ path: '/gone/nats.yaml', compiled })).topology).toMatchObject({ leaderLabels: { lead: 'leader' } })
  })

  it.each([
    [3, 'none'],
    [4, 'degraded'],
    [2, 'unclear'],
  ])('with leaders: 3 and %i nodes that lead has the concern %s', async (count, kind) => {
    const { health } = await loadMode('examples/redis-cluster/redis-cluster.yaml')
    const nodes = nodeIds(6).map(
      (id, at) => ({ id, state: 'live', statusAgeMs: 0, status: { role: '', isLeader: at < count } }) as NodeView,
    )
    expect(health?.summarize(nodes).concern.kind).toBe(kind)
  })

  it('reports a mistake with the file and line, and refuses a missing or oversized file', async () => {
    await expect(loadMode(write('bad.yaml', `${MINIMAL}node: 3`))).rejects.toThrow(/bad\.yaml:3: unknown key node\. Did you mean nodes\?/)
    await expect(loadMode(join(folder, 'none.yaml'))).rejects.toThrow(/there is no service file/)
    await expect(loadMode(write('big.yaml', MINIMAL.padEnd(65_537, '#')))).rejects.toThrow(/limit for a service file is 64 KiB/)
  })

  it('gives no verdict that its client cannot support', async () => {
    expect((await loadMode(write('bare.yaml', MINIMAL))).data?.whyUncheckable?.('linearizable')).toMatch(/has no client/)
    const nats = await loadMode('examples/nats/nats.yaml')
    expect(nats.data?.whyUncheckable?.('set')).toBeNull()
    expect(nats.data?.whyUncheckable?.('linearizable')).toMatch(/needs the client to return the new value/)
  })

  it('is not written by new --service if one of its three files exists', () => {
    const empty = mkdtempSync(join(folder, 'new-'))
    writeFileSync(join(empty, 'mine-client.mjs'), 'mine')
    expect(() => newService(join(empty, 'mine.yaml'))).toThrow(/mine-client\.mjs already exists/)
    expect(readdirSync(empty)).toEqual(['mine-client.mjs'])
  })
})
