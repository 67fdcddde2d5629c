/** Shows which replica group owns each shard, which shards are migrating, the state of each group, and the transactions. */
import type { NodeScene } from '../../../events/scene/scene.ts'
import type { ShardLayout } from '../../../protocol/display-types.ts'
import { printable } from '../../../util/text-width.ts'
import { fitColumn, type ScreenCell } from '../../draw/cell-rows.ts'
import { bandRows } from '../../draw/segment-bar.ts'
import { horizontalBar } from '../../draw/sparkline.ts'
import { modeViewRows } from '../../panes/mode-view.ts'
import { glyphFor, hue } from '../../style/glyphs.ts'
import { type Style, type StyledRow, span } from '../../style/styled-text.ts'
import { type Sheet, type SheetRequest, sheetTitle } from '../scrollable-view-layout.ts'

const GROUP_CELLS = 6
const BAR_CELLS = 10
const SHARDS_CELLS = 7
const LEADER_CELLS = 8
const WRITES_CELLS = 9

export function shardsSheet({ scene, area, style }: SheetRequest, shards: ShardLayout): Sheet {
  const { groups, owners, moving } = shards
  const migrating = new Map(moving)
  const cells = owners.map((owner, shard): ScreenCell => {
    const to = migrating.get(shard)
    return to === undefined ? ownerCell(owner) : { sign: glyphFor('moving', style), tone: hue(to) }
  })
  const subtitle = [
    `${owners.length} in ${groups.length} groups`,
    ...(moving.length === 0 ? [] : [`${glyphFor('moving', style)} still to move: ${moving.length}`]),
  ]
  const heads = [
    fitColumn('group', GROUP_CELLS),
    fitColumn('share', BAR_CELLS),
    fitColumn('shards', SHARDS_CELLS, 'right'),
    `  ${fitColumn('leader', LEADER_CELLS)}`,
    fitColumn('entries', WRITES_CELLS, 'right'),
    '  servers',
  ]
  const transactions = modeViewRows(scene)
  return {
    head: [sheetTitle('shards', subtitle, style), ...bandRows(cells, area.columns, style), []],
    body: [
      [span(heads.join(''), 'dim')],
      ...groups.map((_, at) => groupRow(shards, at, scene.nodes, style)),
      ...(transactions.length === 0 ? [] : [[], ...transactions]),
    ],
    foot: [],
  }
}

/** Labels a shard with its replica group's number, because six colours cannot tell all groups apart. */
function ownerCell(owner: number): ScreenCell {
  return owner < 0 ? { sign: '*', tone: 'dim' } : { sign: (owner + 1).toString(36).at(-1) ?? '*', tone: hue(owner) }
}

function groupRow({ groups, owners }: ShardLayout, at: number, all: readonly NodeScene[], style: Style): StyledRow {
  const group = groups[at]
  const nodes = all.filter(({ id }) => group?.nodes.includes(id) === true)
  const count = owners.filter((owner) => owner === at).length
  const maxShards = Math.max(1, ...groups.map((_, i) => owners.filter((owner) => owner === i).length))
  const leader = nodes.find(({ state, weight }) => state === 'live' && weight === 'lead')
  const entries = Math.max(0, ...nodes.map(({ strip }) => strip?.commit ?? 0))
  return [
    span(fitColumn(printable(group?.name ?? ''), GROUP_CELLS), 'bold'),
    span(horizontalBar(count / maxShards, BAR_CELLS, style), hue(at)),
    span(fitColumn(String(count), SHARDS_CELLS, 'right')),
    span(`  ${fitColumn(leader?.id ?? 'none', LEADER_CELLS)}`, leader === undefined ? 'bad' : 'plain'),
    span(fitColumn(String(entries), WRITES_CELLS, 'right')),
    span('  '),
    ...nodes.map(({ id, state }) => span(`${id} `, state === 'live' ? 'plain' : state === 'dead' ? 'bad' : 'warn')),
  ]
}
