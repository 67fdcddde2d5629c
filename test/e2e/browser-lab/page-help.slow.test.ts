/** Compares what help and completion offer in the page with what the page's rules accept. */
import { expect, it } from 'vitest'
import { pageOffers, whyNotCommand, whyNotMode } from '../../../src/browser-lab/run/page-rules.ts'
import { COURSE_TERMS } from '../../../src/course/glossary/course-terms.ts'
import { commandsOf } from '../../../src/language/commands/command-table.ts'
import { helpFor, helpTopics, offeredCommandsOf } from '../../../src/language/help-text.ts'
import { type Offers, offersAll } from '../../../src/language/offers.ts'
import { parseLine } from '../../../src/language/parser/command-parser.ts'
import { complete } from '../../../src/language/tab-completion.ts'
import { loadMode } from '../../../src/modes/load-mode.ts'
import { MODE_NAMES } from '../../../src/modes/mode-table.ts'
import { give, withRun } from './node-runs.ts'

const MODES = MODE_NAMES.filter((name) => whyNotMode(name) === null)
const REFUSED = /\b(?:save FILE|run FILE|exec |quit|splitbrain [a-z]|files?=|out=[A-Z]|mode=(?:etcd|redis|postgres|maelstrom))/

it.each(MODES)('offers exactly what the page runs in %s mode', async (name) => {
  const context = { mode: await loadMode(name), offers: pageOffers }
  const offered = offeredCommandsOf(context).flatMap(({ examples }) => examples)
  for (const line of commandsOf(context.mode).flatMap(({ examples }) => examples)) {
    const parsed = parseLine(line, context)
    // The screen runs `play` itself.
    if (parsed.ok) expect(offered.includes(line), line).toBe(parsed.command.name === 'play' || whyNotCommand(parsed.command) === null)
  }
  for (const topic of [null, ...helpTopics(context)]) expect(JSON.stringify(helpFor(topic, context))).not.toMatch(REFUSED)
  const candidates = (line: string) => complete(line, line.length, context, { nodes: [], keys: [], clients: [] }).candidates
  expect([...candidates('reset mode=')].sort()).toEqual([...MODES].sort())
  expect(['sav', 'at 1s repor', 'help qui', 'job words fil', 'job words ou'].flatMap(candidates)).toEqual([])
  expect(candidates('disk n1 flip fi')).not.toContain('file=')
})

it('names no lesson that the page lacks', async () => {
  const mode = await loadMode('raft')
  const help = (offers: Offers): string => JSON.stringify(helpFor('split brain', { mode, courseTerms: COURSE_TERMS, offers }))
  expect(help(pageOffers)).toContain('primary/two-primaries')
  expect(help((input) => !input.startsWith('play '))).not.toContain('primary/two-primaries')
  expect(pageOffers('play no/such-lesson')).toBe(false)
})

it('changes no datagram and no time', async () => {
  const runWith = (offers: Offers) =>
    withRun({ mode: 'raft' }, async (run) => {
      run.lab.offers = offers
      for (const line of ['help', 'help save', 'help exec', 'help faults', 'help quorum', 'put a 1', 'kill leader', 'get a'])
        await give(run, line)
      return [run.hash, run.labNs]
    })
  expect(await runWith(pageOffers)).toEqual(await runWith(offersAll))
})
