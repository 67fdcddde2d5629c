/** The help pane, which replaces the screen's body and shows one topic at a time. */

import type { Scene } from '../../events/scene/scene.ts'
import { type Offers, offersAll } from '../../language/offers.ts'
import type { DisplayLabels } from '../../protocol/leader-labels.ts'
import type { ModeBanner } from '../../protocol/mode.ts'
import { plural } from '../../util/plural.ts'
import { textWidth } from '../../util/text-width.ts'
import { definitionRows } from '../draw/cell-rows.ts'
import type { BodyView } from '../screen/types.ts'
import { glyphFor } from '../style/glyphs.ts'
import { type Style, type StyledRow, span } from '../style/styled-text.ts'
import { labelCommand, wrapToRows } from '../transcript/command-result-rows.ts'
import type { Sheet, SheetRequest } from '../views/scrollable-view-layout.ts'
import { viewHelpEntry } from '../views/view-labels.ts'

interface HelpTopic {
  readonly name: string
  readonly lines: readonly (readonly [term: string, description: string])[]
}

export interface HelpInput {
  readonly topic: number
  readonly views: readonly BodyView[]
  /** The command that opens this lab's dashboard in another terminal, or null. */
  readonly dashboard: string | null
  readonly offers?: Offers | undefined
}

function startTopic(banner: ModeBanner | null, offers: Offers): HelpTopic {
  const [first, last] = banner?.triesHelp ?? ['writes a key', 'reads the key: is it still there?']
  const descriptions = [first, 'injects a fault; "help sets" shows how to name nodes', last]
  return {
    name: 'start',
    lines: [
      ...descriptions.flatMap((description, at) => (banner?.tries[at] === undefined ? [] : [[banner.tries[at], description] as const])),
      ['undo', 'undoes the last fault'],
      ['recover', 'undoes all faults, waits for a healthy cluster'],
      ['check', 'checks the store for violated guarantees'],
      ['load start', 'starts constant reads and writes, until "load stop"'],
      ['help TOPIC', 'explains a command, setting or fact'],
      ...(offers('save') ? [['save FILE', 'saves your commands as a lab file'] as const] : []),
    ],
  }
}

function keysTopic(offers: Offers): HelpTopic {
  return {
    name: 'keys',
    lines: [
      ['Tab', 'completes a word; repeat for more'],
      ['right arrow', 'accepts the grey suggestion after the cursor'],
      offers('ctrl-r') ? ['up, down, ctrl-r', 'command history; ctrl-r searches it'] : ['up, down', 'command history'],
      ['PgUp, PgDn, wheel', 'scroll; End (empty prompt): newest output'],
      ['1 to 6', 'switch views if the prompt is empty'],
      ['Space', 'freezes or resumes the screen; the nodes keep running'],
      ['- + 0 .', '- slow motion, + faster, 0 stops time, . steps to the next event'],
      ['/', 'filters rows by these words; !word excludes a word'],
      ['Esc', 'node list: arrows, j, k select; x kills, r restarts, s, p, h; i returns'],
      ['Esc, Enter', "shows a node's state, data, faults and last events"],
      ['ctrl-c', `stops the newest command, or the step of a lesson${offers('quit') ? '; twice quits' : ''}`],
      ...(offers('ctrl-d') && offers('ctrl-l') ? [['ctrl-d, ctrl-l', 'quits; redraws'] as const] : []),
    ],
  }
}

function faultsTopic(refused: readonly string[]): HelpTopic {
  const offer = <T>(fault: string, entry: T): T[] => (refused.includes(fault) ? [] : [entry])
  const impairments = [...offer('delay', 'slow'), ...offer('loss', 'lossy'), ...offer('dup', 'twice'), ...offer('reorder', 'out of order')]
  const disk = refused.includes('disk slow')
    ? (['disk n2 flip', "damages a stopped server's files; also truncate, snapshot, restore"] as const)
    : (['disk n2 slow=200ms', 'also full, fail, flip'] as const)
  const clock = ['clock n2 +60s', refused.includes('disk') ? 'moves a clock' : 'and disk n2 slow=200ms, full, fail, flip'] as const
  return {
    name: 'faults',
    lines: [
      ['kill, restart', ['the process', ...offer('powercut', 'powercut also loses unsynced writes')].join('; ')],
      ['sleep, wake', 'freezes a server, like a long garbage collection, and resumes it'],
      ['partition, isolate', 'a network partition; cut A -> B one way; heal reconnects'],
      ...offer('link', ['link A | B delay=50ms', `${impairments.join(', ')}; link clear`] as const),
      ...(refused.includes('clock') ? offer('disk', disk) : [clock]),
      ['chaos start faults=auto', 'random faults that the store should survive'],
    ],
  }
}

function glyphsTopic(leaderLabels: DisplayLabels | null, tolerates: number | null, style: Style): HelpTopic {
  const glyphs = (...names: readonly Parameters<typeof glyphFor>[0][]): string => names.map((name) => glyphFor(name, style)).join(' ')
  const roles = [glyphs('lead', 'seek', 'plain'), 'leader, candidate, follower'] as const
  const entries = (term: string) =>
    [glyphs('solid', 'hollow', 'lost'), `a log entry: committed, uncommitted, overwritten; coloured by ${term}`] as const
  const numbered = (term: string) =>
    [
      `3${glyphFor('solid', style).repeat(2)}7${glyphFor('solid', style)}`,
      `three entries: two of ${term} 3, then one of ${term} 7`,
    ] as const
  return {
    name: 'signs',
    lines: [
      ...(leaderLabels === null ? [] : [roles]),
      [glyphs('starting', 'asleep', 'dead'), 'starting, asleep, dead'],
      ...(leaderLabels === null ? [] : [entries(leaderLabels.term), numbered(leaderLabels.term)]),
      [glyphs('healthy', 'degraded', 'unhealthy'), 'healthy; degraded (some nodes or links are down); unhealthy'],
      [glyphs('fault', 'undone'), 'a fault was injected, or undone'],
      [style.ascii ? '+--+' : '╭──╮', 'a box around nodes that can communicate; red: clients get no answer there'],
      ...(tolerates === null ? [] : [[`f=${tolerates}`, `this cluster tolerates ${plural(tolerates, 'node failure')}`] as const]),
      ['20 ops/s', 'operations that end in a second, even by failure or timeout'],
      ['25 % succeed', 'the share of them that succeed; shown if many do not'],
      ['p50 3  p99 9 ms', 'half of the answers came within 3 ms, and 99 of 100 within 9 ms'],
      ['813 ms since due', 'p99, counted from when a load should have sent each request'],
    ],
  }
}

function topicsOf(
  { views, offers = offersAll }: HelpInput,
  { banner, refusedFaults, facts, leaderLabels, tolerates }: Scene,
  style: Style,
): readonly HelpTopic[] {
  const viewsTopic: HelpTopic = { name: 'views', lines: views.map((view) => viewHelpEntry(view, banner)) }
  return [
    startTopic(banner, offers),
    keysTopic(offers),
    faultsTopic(refusedFaults ?? []),
    // A mode with facts of its own has no single leader and log.
    glyphsTopic(facts === null ? leaderLabels : null, tolerates, style),
    ...(views.length === 0 ? [] : [viewsTopic]),
  ]
}

export function helpSheet(input: HelpInput, { scene, area, style }: SheetRequest): Sheet {
  const topics = topicsOf(input, scene, style)
  const at = ((input.topic % topics.length) + topics.length) % topics.length
  const lines = topics[at]?.lines ?? []
  const width = Math.max(...lines.map(([term]) => textWidth(term))) + 4
  const tabs = topics.flatMap(({ name }, index) => [span(` ${name} `, index === at ? 'reverse' : 'dim'), span(' ')])
  const entryRows = lines.flatMap(([term, description]) => definitionRows(` ${term}`, description, width, area.columns))
  const dashboardHelp = at === 0 && input.dashboard !== null ? dashboardRows(input.dashboard, width, area.columns) : []
  return { head: [tabs, []], body: [...entryRows, ...dashboardHelp], foot: [] }
}

function dashboardRows(command: string, wordCells: number, columns: number): readonly StyledRow[] {
  const [label = '', ...commandLines] = labelCommand('in another terminal:', command, columns - wordCells)
  const below = wrapToRows(commandLines, columns - 1).map((row): StyledRow => [span(' '), ...row])
  return [...definitionRows(' dashboard', label, wordCells, columns), ...below]
}
