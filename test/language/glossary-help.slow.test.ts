/** Tests that `help` explains every glossary term in every mode, and that each term points to an existing lesson. */

import { existsSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { checkers } from '../../src/checkers/registry.ts'
import { COURSE_TERMS, findCourseTerm } from '../../src/course/glossary/course-terms.ts'
import { learnAbout } from '../../src/course/lessons/learn-command.ts'
import { hasCommand } from '../../src/language/commands/command-table.ts'
import { helpFor } from '../../src/language/help-text.ts'
import { parseLine } from '../../src/language/parser/command-parser.ts'
import { findScreenTerms } from '../../src/language/screen-glossary.ts'
import { modes as registry } from '../../src/modes/core-modes.ts'
import { loadMode } from '../../src/modes/load-mode.ts'
import type { Mode, NodeView } from '../../src/protocol/mode.ts'
import { labsFolder } from '../../src/runner/bundled-labs.ts'
import { raft } from './mode-syntax-fixtures.ts'

const modes = [...registry.values()]
const dynamo = registry.get('dynamo') as Mode

/** Returns the help lines for `topic`. Throws if the topic is rejected. */
function lines(topic: string, mode = raft): readonly string[] {
  const context = { mode, modes, courseTerms: COURSE_TERMS, checkers: [...checkers.values()] }
  expect(parseLine(`help ${topic}`, context).ok, topic).toBe(true)
  const help = helpFor(topic, context)
  if (!help.ok) throw new Error(`${mode.name}: ${help.message}`)
  return help.lines
}

test.each(COURSE_TERMS)('$word', (course) => {
  const { word, also = [], inMode = {} } = course
  for (const { lesson } of [course, ...Object.values(inMode)])
    if (lesson !== null) expect(existsSync(join(labsFolder(), `${lesson}.md`)), lesson).toBe(true)
  for (const name of [word, ...also]) {
    expect(findCourseTerm(name)).toBe(course)
    for (const mode of modes) {
      const help = lines(name, mode)
      const { example, lesson } = inMode[mode.name] ?? course
      expect(help).toContain(
        lesson === null
          ? '  no lesson covers this topic, and Splitbrain does not implement it'
          : `  a lesson that shows it: play ${lesson}`,
      )
      // If the term is also a command, its help lists the example without the "for example:" prefix.
      expect(help.filter((line) => line === `  ${example}` || line === `  for example: ${example}`)).toHaveLength(1)
    }
  }
  expect(lines('words').some((line) => line.includes(word))).toBe(true)
})

test.each(['probe', 'can lose', 'verdict', 'final reads'])('has help on "%s", which the lab itself uses', (word) => {
  expect(lines(word)[0]).toMatch(new RegExp(`^${word}: `))
})

test('"help health" has three rules in every mode', () => {
  for (const mode of modes) expect(lines('health', mode).filter((line) => /^ +\d\. /.test(line))).toHaveLength(3)
})

test('a check that shares its name with a setting shows the setting too, in any mode', () => {
  for (const mode of modes) expect(lines('tables', mode)).toContainEqual(expect.stringMatching(/^ +tables=none /))
})

test('lookup accepts spaces, plurals, capitals and synonyms', () => {
  expect(lines('Stale reads')).toEqual(lines('stale-read'))
  expect(lines('leader election', dynamo)).toEqual(lines('election', dynamo))
  expect(lines('network partition', dynamo)[0]).toMatch(/^partition: in a network partition/)
  expect(lines('FLP', dynamo)[0]).toMatch(/^flp: if delays have no limit/)
})

test('a glossary entry comes after the command and before the checker of the same name', () => {
  expect(lines('linearizable').at(-1)).toBe(`check linearizable looks for this: ${checkers.get('linearizable')?.help}`)
  expect(lines('availability')[0]).toMatch(/^availability: every request/)
  expect(lines('availability').at(-1)).toMatch(/^availability: reports/)
  expect(lines('log')[0]).toMatch(/^log S/)
  expect(lines('log').at(-3)).toMatch(/^meaning of log: the list of all writes/)
  expect(lines('ring')[0]).toMatch(/^"ring" needs another mode \(dynamo/)
})

test('a term of another mode is explained in every mode, labelled with its mode', () => {
  for (const { word } of modes.flatMap(({ display: { glossary = [] } = {} }) => glossary)) for (const mode of modes) lines(word, mode)
  expect(lines('lag', dynamo)).toEqual([
    'lag in raft mode: how many entries a server is behind the leader',
    'lag in primary mode: how many entries of the primary a server does not have yet',
  ])
})

test("a real server's own column is explained before the terms of other modes", async () => {
  expect(lines('lag', await loadMode('postgres'))[0]).toMatch(/^lag in postgres mode: how many bytes/)
})

const STATES = ['starting', 'live', 'asleep', 'dead', 'restarting', 'healthy', 'degraded', 'unhealthy']
const RAFT_ROLES = ['leader', 'follower', 'candidate', 'pre-candidate', 'learner', 'outsider']
const ROLES: Readonly<Record<string, readonly string[]>> = {
  raft: RAFT_ROLES,
  dynamo: ['member', 'joining', 'fetching', 'leaving', 'left', 'outside', 'balancer'],
  primary: ['primary', 'backup', 'joining', 'replica', 'waiting', 'monitor', 'standby'],
  sharded: [...RAFT_ROLES, 'controller', 'standby'],
  jobs: ['server', 'standby'],
}

test.each(modes)("the node table's headers and states in $name mode are explained for that mode", (mode) => {
  const settings = Object.fromEntries(mode.settings.map(({ name, defaultValue: fallback }) => [name, fallback]))
  const heads = ['n1', 'b0', 'v0', 'q0'].flatMap((id) => {
    const node = { id, state: 'dead', status: null, lastStatus: null, statusAgeMs: 0 } as NodeView
    return mode.display?.statusRow?.(node, [node], settings).facts.map(({ name }) => name) ?? []
  })
  expect(heads.length).toBeGreaterThan(2)
  const common = ['node', 'state', 'role', 'memory', 'disk', 'clock', 'f', 'p50', 'p99']
  for (const word of [...common, ...STATES, ...heads, ...(ROLES[mode.name] ?? [])]) {
    const help = lines(word, mode)
    if (hasCommand(mode, word)) continue
    const [term] = findScreenTerms(mode, word)
    expect(help, word).toContain(`${term?.word}: ${term?.means}`)
  }
})

test('learn accepts glossary terms too', () => {
  const learnt = (theme: string): string => JSON.stringify(learnAbout({ XDG_STATE_HOME: '/no/such/folder' }, theme))
  expect(learnt('elections')).toContain('election/first-leader')
  expect(learnt('siblings')).toContain('play dynamo/siblings')
  expect(JSON.stringify(learnAbout({}, 'split brain', 'shell'))).toMatch(/splitbrain\S* play primary\/two-primaries/)
  expect(learnt('hinted handoff')).toContain('play dynamo/sloppy-and-hints')
  expect(learnt('Paxos')).toContain('no lesson covers this topic')
  expect(learnt('p99')).toContain('p99: the 99th percentile')
  expect(learnt('cooking')).toContain('there is no week or theme cooking')
})

test.each(['latency', 'failed-ops', 'acked', 'uncommitted'])('has help on %s, which is a subject of expect', (word) => {
  expect(helpFor(word, { mode: raft })).toMatchObject({ ok: true, lines: expect.arrayContaining([expect.stringMatching(`^${word}`)]) })
})

test.each([
  ['Version Vectors', 'vector-clock'],
  ['virtual_nodes', 'virtual-node'],
  ['master/slave', 'primary'],
  ['hotspots', 'hot-key'],
  ['datacenter', 'data-center'],
  ['tail latencies', 'tail-latency'],
  ['single points of failure', 'single-point-of-failure'],
  ['No-SQL', 'nosql'],
  ['HDFS', 'gfs'],
])('help %s explains %s', (query, word) => {
  expect(lines(query)).toEqual(lines(word))
})

test("a course term does not hide a setting of a user's protocol", () => {
  const settings = raft.settings.slice(0, 1).map((setting) => ({ ...setting, name: 'fanout' }))
  expect(lines('fanout', { ...raft, source: { path: '/gossip.ts', compiled: '' }, settings })[0]).toContain('fanout=')
})
