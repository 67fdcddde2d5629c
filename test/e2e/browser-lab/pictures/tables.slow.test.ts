/** The picture of a table: the rows on their servers, and arrows to the servers that a statement asks. */
import { expect, test } from 'vitest'
import type { Picture } from '../../../../src/protocol/public/types.ts'
import { give } from '../node-runs.ts'
import { type DrawnLab, textOf, withDrawnLab } from './drawn-lab.ts'

const CARS = 'cars: plate price=number, rows price: 0..49.99 | 50..'

function withTables(nodes: number, settings: Record<string, string>, use: (lab: DrawnLab) => Promise<void>): Promise<void> {
  return withDrawnLab({ mode: 'sharded', settings: { nodes: String(nodes), replicas: '1', ...settings } }, async (lab) => {
    await lab.ask('expect healthy within 20s')
    await use(lab)
  })
}

const arrowsOf = ({ arrows = [] }: Picture) => arrows.map(({ from, to, style }) => `${from} ${to} ${style}`)
const cellsOf = ({ nodes }: Picture, id: string, has = (_: object) => true) =>
  (nodes?.[id]?.holds ?? []).filter((item) => has(Object(item))).map(textOf)
const isMarked = (item: object) => 'colour' in item

test('each server has its rows, also when it is dead, and a statement points at those that it asks', () =>
  withTables(2, { tables: CARS, panel: 'tables' }, async ({ run, ask, picture }) => {
    expect((await picture()).tiers?.at(-1)?.members).toEqual(['n1', 'n2'])

    await ask('insert cars a 4', 'insert cars b 60', 'insert cars c null', 'select cars price<10')
    const cheap = await picture()
    expect(cellsOf(cheap, 'n1')).toEqual(['plate', 'price', 'a', '4'])
    expect(cellsOf(cheap, 'n2')).toEqual(['plate', 'price', 'b', '60', 'c', 'NULL'])
    expect(arrowsOf(cheap)).toEqual(['c0 n1 strong'])

    await ask('kill n2')
    await give(run, 'select cars timeout=1s')
    const partial = await picture()
    expect(arrowsOf(partial)).toEqual(['c0 n1 strong', 'c0 n2 bad'])
    expect([cellsOf(partial, 'n1', isMarked), cellsOf(partial, 'n2', isMarked)]).toEqual([['a', '4'], []])
    expect(cellsOf(partial, 'n2', (item) => 'tentative' in item)).toEqual(['b', '60', 'c', 'NULL'])

    await give(run, 'insert cars d -1')
    expect(arrowsOf(await picture())).toEqual([])
  }))

test('a row that is split by columns is marked on both servers, and a missing half is named', () =>
  withTables(2, { 'cut-artists': 'columns' }, async ({ run, ask, picture }) => {
    await ask('insert artists 1 Al Bo red', 'insert artists 2 Cy Do blue', 'select artists colour=red show=fname')
    const red = await picture()
    expect(cellsOf(red, 'n1', isMarked)).toEqual(['1', 'Al', 'Bo'])
    expect(cellsOf(red, 'n2', isMarked)).toEqual(['1', 'red'])

    await ask('cut c0 | n2')
    await give(run, 'insert artists 3 Ed Fo green timeout=1s')
    const torn = await picture()
    const faultsAt = (id: string) => cellsOf(torn, id, (item) => 'style' in item && item.style === 'bad')
    expect([faultsAt('n1'), faultsAt('n2')]).toEqual([[], [expect.stringContaining('3')]])
  }))

test('replicated groups have their rows in panels, which follow a shard that is moved', () =>
  withTables(6, { tables: CARS, replicas: '3' }, async ({ run, ask, picture }) => {
    const rowsOf = ({ panels = [] }: Picture) => panels.map(({ rows = [] }) => rows.map(({ items }) => items.map(textOf).join()))
    await ask('insert cars a 4', 'insert cars b 60', 'select cars price=4')
    expect(rowsOf(await picture())).toEqual([['a,4'], ['b,60']])

    await ask('move p16 g2 timeout=30s', 'select cars price=4')
    const moved = await picture()
    expect(rowsOf(moved)).toEqual([['a,4', 'b,60']])
    const leader = run.lab.scene.nodes.slice(3, 6).find(({ weight }) => weight === 'lead')
    expect(arrowsOf(moved)).toEqual([`c0 ${leader?.id} strong`])
  }))
