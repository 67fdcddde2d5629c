/** Draws the table of the user's latest statement: the rows of each server, and arrows to the servers that the statement asks. */

import { reconstructRows } from '../../../../models/tables/statements.ts'
import { type FragmentedTable, isHashed, isTableOperation, type TableFragment } from '../../../../models/tables/table-schema.ts'
import { isClient } from '../../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../../protocol/machine.ts'
import type { PictureSource } from '../../../../protocol/mode-picture.ts'
import type { Picture, PictureArrow, PictureNode, PicturePanel } from '../../../../protocol/public/picture-types.ts'
import { plural } from '../../../../util/plural.ts'
import { parseShardOptions } from '../../settings.ts'
import { keyPosition } from '../../shard-map/placement.ts'
import { type ShardMap, shardAt } from '../../shard-map/shard-map.ts'
import { fragmentScanKey } from '../rows/row-keys.ts'
import { findTable, firstTableName } from '../schema/catalog.ts'
import { NO_STATEMENT, type PicturedStatement, picturedStatement } from './pictured-statement.ts'
import { type Cell, type Grid, gridOf } from './share-grid.ts'
import { shareOf, type TableShare } from './table-shares.ts'

/** More servers leave no room for rows below them, so the rows go into panels. */
const MAX_SERVERS_WITH_ROWS = 3
const MAX_PANEL_ROWS = 6
const MAX_PANEL_COLUMNS = 4
const MAX_PANELS = 6

interface DrawnShare extends TableShare {
  readonly grid: Grid
  readonly isAsked: boolean
  /** What the rows alone do not tell. */
  readonly note: Cell | null
}

/**
 * Returns the parts that replace those of the usual picture, or null if no table is to be drawn. `servers` has the server that speaks for
 * each group. With `panel=tables`, a table is also drawn before the first statement, and after other requests.
 */
export function tablePicture(source: PictureSource, map: ShardMap, servers: ReadonlyMap<string, EndpointId>): Picture | null {
  const { request, settings, processes } = source
  const { placement, replicas } = parseShardOptions(settings)
  const named = request !== undefined && isTableOperation(request.f) ? findTable(request.key, settings, placement) : null
  const table = named ?? (settings.panel === 'tables' ? findTable(firstTableName(settings), settings, placement) : null)
  if (table === null) return null
  const statement = named === null || request === undefined ? null : picturedStatement(table, request, settings.bug)

  const ownerOf = (fragment: TableFragment): string | undefined =>
    shardAt(map, keyPosition(fragmentScanKey(table, fragment), placement))?.group
  const shares = [...servers].flatMap(([group, id]) => {
    const server = processes.find((process) => process.id === id)
    return server === undefined ? [] : shareOf(table, server, map.version === 0 ? undefined : (fragment) => ownerOf(fragment) === group)
  })
  const drawn = drawnShares(table, shares, statement ?? NO_STATEMENT)
  const arrows = drawn
    .filter(({ isAsked }) => isAsked)
    .map(({ server, isUp }): PictureArrow => ({ from: request?.client ?? '', to: server, style: isUp ? 'strong' : 'bad' }))
  const holders = drawn.filter(({ fragments }) => fragments.length > 0)
  const count = `${arrows.length} of ${plural(holders.length, replicas === 1 ? 'server' : 'group')}`
  const caption = statement === null || map.version === 0 ? splitOf(table) : `${statement.name} asks ${count}.`
  const liesOnServers = replicas === 1 && drawn.length <= MAX_SERVERS_WITH_ROWS
  return {
    // The usual caption and arrows describe a commit.
    ...(request?.f !== 'commit' && { caption, arrows }),
    ...(liesOnServers ? onServers(drawn, source) : { panels: panelsOf(holders), focus: 'panels' }),
  }
}

/** A row is marked if the statement is about it, as far as the servers that it reaches can tell. */
function drawnShares(table: FragmentedTable, shares: readonly TableShare[], statement: PicturedStatement): readonly DrawnShare[] {
  const asked = shares.filter(({ fragments }) => fragments.some((fragment) => statement.asked.includes(fragment)))
  const markedAmong = (some: readonly TableShare[]): ReadonlySet<string> => {
    const rows = reconstructRows(
      table,
      some.flatMap(({ isUp, rows }) => (isUp ? [new Map(rows)] : [])),
    )
    return new Set(rows.flatMap(([key, row]) => (statement.isAbout(key, row) ? [key] : [])))
  }
  return shares.map((share) => {
    const isAsked = asked.includes(share)
    const marked = markedAmong(!isAsked ? [] : table.rangeColumn === null ? asked : [share])
    return { ...share, isAsked, note: noteOf(table, share, shares), grid: gridOf(table, share, statement, (key) => marked.has(key)) }
  })
}

function splitOf(table: FragmentedTable): string {
  return `The table ${table.name} is split by ${isHashed(table) ? 'the hash of ' : ''}${table.rangeColumn ?? 'columns'}.`
}

/** The helpers sit beside the clients, which leaves more height for the rows. */
function onServers(shares: readonly DrawnShare[], { processes }: PictureSource): Picture {
  const servers = shares.map(({ server }) => server)
  const others = processes.map(({ id }) => id).filter((id) => !servers.includes(id) && !isClient(id))
  return {
    tiers: [
      { name: '', members: ['c0', ...others] },
      { name: '', members: servers },
    ],
    nodes: Object.fromEntries(shares.map((share) => [share.server, serverNode(share)])),
  }
}

function serverNode({ grid: { title, columns, rows }, note }: DrawnShare): PictureNode {
  const headings = columns.map((text): Cell => ({ text, style: 'strong' }))
  const lines = [headings, ...rows, ...(note === null ? [] : [[note]])]
  return { label: title, holds: lines.flatMap((cells) => cells.map((cell) => ({ ...cell, size: 1 / cells.length }))) }
}

function panelsOf(shares: readonly DrawnShare[]): readonly PicturePanel[] {
  const rest = shares.slice(MAX_PANELS).map(({ server }) => server)
  return [...shares.slice(0, MAX_PANELS).map(panelOf), ...(rest.length === 0 ? [] : [{ title: `Rows at ${rest.join(' ')} are not drawn` }])]
}

function panelOf({ server, isUp, isAsked, grid, note }: DrawnShare): PicturePanel {
  const facts = [
    `Rows at ${server}${isUp ? '' : ' (down)'}`,
    grid.title,
    isAsked && 'asked',
    note?.text,
    grid.rows.length > MAX_PANEL_ROWS && `${MAX_PANEL_ROWS} of ${grid.rows.length} rows`,
  ]
  const hidden = grid.columns.length - MAX_PANEL_COLUMNS
  return {
    title: facts.filter(Boolean).join(', '),
    columns: grid.columns.slice(0, MAX_PANEL_COLUMNS),
    rows: grid.rows
      .slice(0, MAX_PANEL_ROWS)
      .map((cells) => ({ label: '', items: cells.slice(0, MAX_PANEL_COLUMNS), note: hidden > 0 ? `+${hidden}` : undefined })),
  }
}

function noteOf(table: FragmentedTable, share: TableShare, all: readonly TableShare[]): Cell | null {
  const { fragments, rows, isUp, isRecovering } = share
  if (fragments.length === 0) return null
  if (isRecovering) return { text: 'reads its log', style: 'dim' }
  if (rows === null) return { text: isUp ? 'too many rows to draw' : 'out of reach', style: 'dim' }
  const [first, ...more] = table.rangeColumn === null && isUp ? keysMissingFrom(share, all) : []
  if (first !== undefined) return { text: more.length === 0 ? `lacks row ${first}` : `lacks ${more.length + 1} rows`, style: 'bad' }
  return rows.length === 0 ? { text: 'no rows', style: 'dim' } : null
}

function keysMissingFrom(share: TableShare, all: readonly TableShare[]): readonly string[] {
  const keysOf = ({ rows }: TableShare): readonly string[] => rows?.map(([key]) => key) ?? []
  const own = new Set(keysOf(share))
  return [...new Set(all.flatMap(keysOf))].filter((key) => !own.has(key))
}
