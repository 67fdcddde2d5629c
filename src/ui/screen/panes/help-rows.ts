/** Help in place of the body: short, a topic at a time. */
import { textWidth } from '../../../lab/execute/text-width.ts'
import type { ShownWords } from '../../../modes/lead-words.ts'
import type { Banner } from '../../../modes/mode.ts'
import { aboutCommand, foldedText } from '../../answer-rows.ts'
import { fitRow, type Row, type Style, span } from '../../style.ts'
import { described } from '../draw/cells.ts'
import { sign } from '../signs.ts'
import type { Area, BodyView } from '../types.ts'
import { viewLine } from '../view-words.ts'

interface Topic {
  readonly name: string
  readonly lines: readonly (readonly [what: string, means: string])[]
}

export interface HelpInput {
  readonly topic: number
  readonly views: readonly BodyView[]
  /** Of the mode that runs, whose commands help offers. */
  readonly banner: Banner | null
  /** The mode has a leader and a log, and so their signs; null: it has not. */
  readonly led: ShownWords | null
  /** What to type in another terminal for the dashboard of this lab, if anything. */
  readonly dashboard: string | null
}

/** What each of the mode's three commands is. */
const TRIES = [
  'writes a key',
  'a fault: it names nodes, n3, or what they are; help sets has the words',
  'reads the key: is it still there?',
]

function startTopic(banner: Banner | null): Topic {
  return {
    name: 'start',
    lines: [
      ...TRIES.flatMap((means, at) => (banner?.tries[at] === undefined ? [] : [[banner.tries[at], means] as const])),
      ['recover', 'undoes every fault and waits until it is healthy'],
      ['check', 'was every promise of the store kept?'],
      ['load start', 'clients that write and read all the time; load stop'],
      ['help TOPIC', 'every command, setting and fact in words'],
      ['save FILE', 'what you typed, as a lab that others can run'],
    ],
  }
}

const STILL: readonly Topic[] = [
  {
    name: 'keys',
    lines: [
      ['Tab', 'completes; again for the next candidate'],
      ['right arrow', 'accepts the grey suggestion behind the cursor'],
      ['up, down, ctrl-r', 'what was typed before; search in it'],
      ['PgUp, PgDn', 'scroll; End on an empty line: back to now'],
      ['1 to 6', 'views, on an empty line; 1 is the lab'],
      ['Space', 'freezes the screen; the servers go on. Again: back to now'],
      ['/', 'shows only what has these words; !word only what has it not'],
      ['Esc', 'to the nodes: arrows choose, k kills, r restarts, s, p, h; i comes back'],
      ['ctrl-c', 'stops the newest command, or the step of a lesson; twice leaves'],
      ['ctrl-d, ctrl-l', 'leaves; repaints'],
    ],
  },
  {
    name: 'faults',
    lines: [
      ['kill, restart', 'the process; powercut also takes what was not synced'],
      ['sleep, wake', 'freezes a server, like a long garbage collection, and lets it go on'],
      ['partition, isolate', 'cut the network; cut A -> B one way; heal. A ring partition is something else: a part of the keys'],
      ['link A | B delay=50ms', 'slow, lossy, twice, out of order; link clear'],
      ['clock n2 +60s', 'and disk n2 slow=200ms, full, fail, flip'],
      ['chaos start', 'faults at random, as many as the store promises to survive'],
    ],
  },
]

/** `pictures`: what the signs on the screen mean, with the signs in force. */
function signsTopic(led: ShownWords | null, style: Style): Topic {
  const of = (...names: readonly Parameters<typeof sign>[0][]): string => names.map((name) => sign(name, style)).join(' ')
  const roles = [of('lead', 'seek', 'plain'), 'a node that leads, that wants to, that follows'] as const
  const entries = (term: string) =>
    [of('solid', 'hollow', 'lost'), `an entry of the log: committed, not yet, overwritten; coloured by ${term}`] as const
  const numbered = (term: string) =>
    [
      `3${sign('solid', style).repeat(2)}7`,
      `four entries: three of ${term} 3, one of ${term} 7. A number is the first entry of its ${term}`,
    ] as const
  return {
    name: 'signs',
    lines: [
      ...(led === null ? [] : [roles]),
      [of('starting', 'asleep', 'dead'), 'starting, asleep, dead'],
      ...(led === null ? [] : [entries(led.term), numbered(led.term)]),
      [of('healthy', 'degraded', 'unhealthy'), 'works; works, but servers or links are missing; does not work'],
      [of('fault', 'undone'), 'something was broken, or mended'],
      [style.ascii ? '+--+' : '╭──╮', 'a frame around servers that reach each other; red: clients get no answer there'],
      ['f=2', 'in the top row: the store is made to work while so many nodes are down'],
      ['p50 3  p99 9 ms', 'half of the answers came within 3 ms, and 99 of 100 within 9 ms'],
    ],
  }
}

function topicsOf(input: HelpInput, style: Style): readonly Topic[] {
  const { views, banner, led } = input
  const listed: Topic = { name: 'views', lines: views.map((view) => viewLine(view, banner)) }
  return [startTopic(banner), ...STILL, signsTopic(led, style), ...(views.length === 0 ? [] : [listed])]
}

export function helpRows(input: HelpInput, area: Area, style: Style): readonly Row[] {
  const topics = topicsOf(input, style)
  const at = ((input.topic % topics.length) + topics.length) % topics.length
  const lines = topics[at]?.lines ?? []
  const width = Math.max(...lines.map(([what]) => textWidth(what))) + 5
  const tabs = topics.flatMap(({ name }, index) => [span(' '), span(` ${name} `, index === at ? 'reverse' : 'dim')])
  const about = lines.flatMap(([what, means]) => described(`  ${what}`, means, width, area.columns))
  const watched = at === 0 && input.dashboard !== null ? dashboardRows(input.dashboard, width, area.columns) : []
  const rows: Row[] = [tabs, [], ...about, ...watched]
  return rows.slice(0, area.rows).map((row) => fitRow(row, area.columns))
}

function dashboardRows(command: string, wordCells: number, columns: number): readonly Row[] {
  const [words = '', ...own] = aboutCommand('in another terminal:', command, columns - wordCells)
  const below = foldedText(own, columns - 2).map((row): Row => [span('  '), ...row])
  return [...described('  dashboard', words, wordCells, columns), ...below]
}
