/** Asks `why` after each kind of fault. Its answer must name that fault, within a terminal of 80 columns. */

import { writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { describe, expect, it } from 'vitest'
import { sampled } from '../../../depth.ts'
import { give, withRun } from '../../browser-lab/node-runs.ts'
import { freshFolder, ROOT, runBuilt } from '../../built-cli-runner.ts'
import { withChallenge } from '../../course/challenge-student.ts'
import { simulatedTable } from '../../simulated-table.ts'

const CHAIN = join(ROOT, 'examples/chain.ts')

/** Returns the answer to the last line. */
function answerAfter(mode: string, lines: string) {
  return withRun({ mode, settings: { nodes: mode === 'pbft' ? '4' : '3' } }, async (run) => {
    const answers = []
    for (const line of lines.split('; ')) answers.push(await give(run, line))
    return answers.at(-1)
  })
}

describe('a request', () => {
  it.each(
    sampled(4, [
      ['raft', 'put a 2', 'answered', 'arrived', 'faults   none'],
      ['raft', 'kill followers; put a 2', 'refused', 'arrived down', 'down (kill)'],
      ['raft', 'sleep all; put a 2; wake all', 'unanswered', 'asleep', 'n1 n2 n3 asleep'],
      ['raft', 'link all | all delay=40ms; put a 2', 'answered', 'arrived delayed', 'delay=40ms'],
      ['raft', 'disk followers slow=90ms; put a 2', 'answered', 'arrived', '(disk slow 90 ms)'],
      ['raft', 'wipe n2 n3; restart n2 n3; wait 4s; get a', 'refused', 'arrived', 'n2 n3 lost disk (wipe)'],
      ['raft', 'wipe follower; recover; wait 5s; get a', 'answered', 'arrived', 'faults   none'],
      ['dynamo', 'cut rest -> n1; put a 2 via=n1; heal', 'answered', 'arrived lost', 'lost: cut n2 n3 -> n1'],
      ['dynamo', 'partition n1 | rest; put a 2 via=n1', 'answered', 'arrived lost', 'lost: partition n1 | n2 n3'],
      ['dynamo', 'link n1 | rest loss=100%; put a 2 via=n1', 'answered', 'arrived lost', 'loss=100%'],
      ['dynamo', 'cut n1 -> clients; put a 2 via=n1', 'answer-missed', 'arrived lost', 'lost: cut n1 -> c0'],
      ['dynamo', 'kill n2 n3; wait 3s; get a via=n1', 'answered', 'arrived', 'n2 n3 down (kill)'],
      ['dynamo', 'link n1 -> n2 n3 corrupt=100%; put a 2 via=n1', 'answered', 'arrived', 'damaged message'],
      ['dynamo', 'disk n3 slow=200ms; put a 2 w=3 via=n1', 'answered', 'arrived', ' n3 -> n1: replicated'],
      ['dynamo', 'hold c0 -> all; put a 2', 'not-delivered', 'held', 'hold c0 -> '],
      ['dynamo', 'hold n1 -> rest; put a 2 via=n1', 'answered', 'arrived held', 'hold n1 -> n2 n3'],
      ['pbft', 'isolate n1; put a 2 via=n1 timeout=100ms', 'not-sent', '', 'none to n1'],
      ['dynamo', 'isolate n1; put a 2 via=n1', 'not-delivered', 'lost', 'lost: isolate n1'],
      ['dynamo', 'disk n2 n3 full; put a 2 via=n1', 'answered', expect.stringContaining('arrived'), 'n2 n3 disk full'],
      ['dynamo', 'kill n3; wait 10s; restart n3; wait 10s; put a 2 via=n1', 'answered', 'arrived', 'faults   none'],
    ]),
  )('in %s mode after "%s"', async (mode, lines, reason, fates, fault) => {
    const { status, facts, value } = await answerAfter(mode, `put a 1; ${lines}; why`)
    expect({ status, facts }).toEqual({ status: 'ok', facts: { reason, fates, gaps: '' } })
    expect(value).toContain(fault)
    // With the reasons that it quotes, the answer still fits a terminal of 24 rows.
    expect(value.split('\n').length).toBeLessThanOrEqual(15)
    expect(value.split('\n').filter((line) => line.length > 76)).toEqual([])
  })

  it('says that a delayed message is not recorded yet', async () => {
    const { facts } = await answerAfter('dynamo', 'put a 1; link c0 -> all delay=5s; put a 2; why')
    expect(facts).toEqual({ reason: 'unrecorded', fates: '', gaps: 'in-flight' })
  })

  it.each(['why', 'why failed', 'why slowest'])('"%s" explains nothing before the first request', async (line) => {
    const { status, facts } = await answerAfter('dynamo', line)
    expect([status, facts]).toEqual(['ok', undefined])
  })

  it('from before the load is not its slowest', async () => {
    expect((await answerAfter('raft', 'put a 1; load start rate=20/s; wait 1s; why slowest')).value).toMatch(/ by l\d /)
  })

  it('of the load is found as the slowest or the latest failed one', async () => {
    const slowest = await answerAfter('raft', 'put a 1; load start rate=50/s; wait 500ms; kill leader; wait 3s; why slowest')
    expect(slowest.facts).toMatchObject({ reason: 'answered', gaps: '' })
    expect(slowest.value).toMatch(/ by l\d+ .*down \(kill\)/s)
    const failed = await answerAfter('raft', 'put a 1; load start timeout=300ms; kill all; wait 1s; why failed')
    expect(failed.facts).toEqual({ reason: 'not-delivered', fates: 'down', gaps: '' })
  })

  it('keeps its fault when its messages have been discarded', { tags: 'deep', timeout: 120_000 }, async () => {
    const lines = 'put a 1; sleep all for=1s; put a 2; load start rate=2000/s clients=10; wait 12s; why'
    const { facts, value } = await answerAfter('dynamo', lines)
    expect(facts).toEqual({ reason: 'unrecorded', fates: '', gaps: 'discarded' })
    expect(value).toContain('asleep')
  })
})

it('is offered and runs as lab-why in a mode that has its own why', () =>
  withRun({ mode: 'borg' }, async (run) => {
    await give(run, run.lab.language.mode.commands.find(({ name }) => name === 'submit').examples[0])
    expect(run.lab.scene.requests.at(-1).whyCommand).toBe('lab-why')
    expect((await give(run, 'lab-why')).facts).toMatchObject({ reason: 'answered' })
  }))

describe('an election', () => {
  it.each([
    ['kill leader; wait 3s', 'won', 'down (kill)'],
    ['kill followers; wait 3s', 'no-majority', 'down (kill)'],
    ['disk all slow=1s; kill leader; wait 6s', 'no-majority', 'disk slow 1000 ms'],
    ['link all | all delay=700ms; kill leader; wait 6s', 'no-majority', 'delay=700ms'],
  ])('after "%s"', async (lines, reason, fault) => {
    const { facts, value } = await answerAfter('raft', `put a 1; ${lines}; why election`)
    expect(facts.reason).toEqual(reason)
    expect(value).toContain(fault)
  })

  it('in sharded mode is that of the group without a leader', () =>
    withRun({ mode: 'sharded' }, async (run) => {
      for (const line of ['put a 1', 'kill n1 n2', 'restart n4 n5 n6', 'wait 3s']) await give(run, line)
      const { facts, value } = await give(run, 'why election')
      expect([facts.reason, value]).toEqual(['no-majority', expect.stringContaining('n3 in g1')])
    }))

  it('is refused in a mode without one', async () => {
    expect(await answerAfter('dynamo', 'why election')).toMatchObject({ status: 'refused' })
  })
})

describe("a lab file with a user's protocol", () => {
  const lab = simulatedTable()
  const text = (why: string) =>
    `---\nmode: ${CHAIN}\nnodes: 3\nseed: 1\n---\n\`\`\`lab\n> load start rate=50/s\n> wait 1s\n> put a 1\n${why}> kill n3\n> wait 4s\n${why}> recover\n> load stop\n\`\`\`\n`
  const [plain, asked] = [lab(text('')), lab(text('> why\n> why failed\n> why slowest\n'))]

  it('has the same hash with and without why', { tags: 'deep' }, async () => {
    const [a, b] = [await plain(), await asked()]
    expect(a.simulated.hash).toMatch(/^[0-9a-f]{16}$/)
    expect(b.simulated.hash).toBe(a.simulated.hash)
  })
})

it("explains a request to a user's protocol on real processes, in a pipe", { tags: 'deep' }, async () => {
  const { out } = await runBuilt(['--mode', CHAIN, '--nodes', '3'], 'put a 1\nkill n3\nput a 2\nrestart n3\nwhy\n', freshFolder())
  expect(out).toMatch(/n1 -> n2: update.*\n(?:.*\n)*.*n2 -> n3: update.* n3 was down/)
})

it('says that it has no messages of a real server', async () => {
  const { out } = await runBuilt(['--mode', join(ROOT, 'examples/service/service.yaml')], 'put a 1\nwhy\n', freshFolder())
  expect(out).toMatch(/^record .*\n(?:.*\n)*reason /m)
  expect(out).not.toContain('c0 ->')
})

it('is no move in a challenge, and changes no event of it', async () => {
  const moves = ['put x 1', 'kill n1', 'put x 2']
  const file = join(freshFolder(), 'level.md')
  const rules = ['goal: none', 'best: 1', ...moves.map((move) => `move: ${move}`)].join('\n')
  const blocks = [`challenge\n${rules}`, 'todo attack', 'check attack\n> expect faults > 9']
  writeFileSync(file, `---\nmode: dynamo\nseed: 3\n---\n${blocks.map((block) => `\`\`\`lab ${block}\n\`\`\`\n`).join('')}`)
  const traceAfter = (...lines: string[]) => withChallenge(file, ({ type, trace }) => type(...lines).then(trace))
  expect(await traceAfter(moves[0], 'why', ...moves.slice(1))).toEqual(await traceAfter(...moves))
})
