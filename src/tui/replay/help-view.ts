/** The replay's help view: key bindings, timeline glyphs and the list of views. */
import type { Scene } from '../../events/scene/scene.ts'
import { definitionRows } from '../draw/cell-rows.ts'
import type { BodyView } from '../screen/types.ts'
import { glyphFor } from '../style/glyphs.ts'
import type { Style } from '../style/styled-text.ts'
import { sheetTitle, sheetView } from '../views/scrollable-view-layout.ts'
import { viewHelpEntry } from '../views/view-labels.ts'
import { HELP_VIEW } from './playback-state.ts'

const KEY_CELLS = 17

export function replayHelpView(views: readonly BodyView[]): BodyView {
  return sheetView({
    digit: HELP_VIEW,
    name: 'help',
    help: '',
    begins: 'top',
    sheet: ({ scene, area, style }) => ({
      head: [sheetTitle('help', ['a recorded run; you cannot inject faults here'], style), []],
      body: helpEntries(views, scene, style).flatMap(([keys, description]) => definitionRows(keys, description, KEY_CELLS, area.columns)),
      foot: [],
    }),
  })
}

function helpEntries(views: readonly BodyView[], { banner, leaderLabels }: Scene, style: Style): readonly (readonly [string, string])[] {
  const glyphs = (['fault', 'undone', 'lead', 'unhealthy'] as const).map((name) => glyphFor(name, style)).join(' ')
  const [horizontal, vertical] = style.ascii ? ['left, right', 'up, down'] : ['← →', '↑ ↓']
  return [
    ['Space', 'plays or pauses; restarts if at the end'],
    [horizontal, `to the previous or next event: a fault, a change of health, a new ${leaderLabels.lead}, a failure`],
    ['n p', 'to the next or previous fault or failure'],
    ['b', 'to just before the failure: a failed expectation, a broken rule, an invalid check'],
    [', .', 'back or forward by 100 ms; also ctrl or alt with an arrow'],
    [vertical, 'changes the playback speed, from 0.25x to 16x'],
    ['Home End', 'to the start or the end'],
    [glyphs, `below the timeline: a fault, undone, a new ${leaderLabels.lead}, a failure`],
    ['/', 'filters rows by these words; !word excludes a word'],
    ['PgUp PgDn', 'scroll'],
    ['q Esc ctrl-c', 'quit; Esc in a view goes back to the lab'],
    ['1 lab', 'nodes, transcript and charts at that time'],
    ...views.map((view) => viewHelpEntry(view, banner)),
  ]
}
