/** A panel of a mode's picture: rows of items, a table of them, or a tree. */
// biome-ignore-all lint/suspicious/noArrayIndexKey: these lists hold no state, and an item is identified by its position.
import type { JSX } from 'preact'
import type { PictureItem, PicturePanel, PictureVertex } from '../../../../protocol/public/types.ts'
import type { PictureScene } from '../../../messages.ts'
import { lookOf } from '../items.ts'
import type { Seating } from '../layout/seats.ts'
import { sideName } from '../network.ts'
import { STATE_WORDS } from '../node-look.ts'
import { textWidth } from '../text-width.ts'
import { type TreeCell, treeCells } from './tree-cells.ts'
import { isBroad, treeLevels } from './tree-levels.ts'

/** The border of a vertex and its gap to the next, in a tree whose root is at the top. */
const VERTEX_MARGIN_EM = 0.45

interface PanelProps {
  readonly panel: PicturePanel
  readonly scene: PictureScene
  readonly seating: Seating
}

export function Panel({ panel, scene, seating }: PanelProps): JSX.Element {
  const { title, columns, rows = [], tree } = panel
  const conditionOf = (label: string): string => {
    const state = scene.nodes.find(({ id }) => id === label)?.state ?? 'live'
    return state === 'live' ? (sideName(scene, seating, label) ?? '') : STATE_WORDS[state]
  }
  return (
    <div class="panel" data-title={title}>
      <h3>{title}</h3>
      {tree !== undefined && <Tree tree={tree} />}
      {rows.length > 0 && (
        <table class={columns === undefined ? 'wrapped' : 'aligned'}>
          {columns !== undefined && (
            <tr>
              <td />
              {columns.map((name, at) =>
                name === '' ? (
                  <td key={at} />
                ) : (
                  <th key={at} scope="col">
                    {name}
                  </th>
                ),
              )}
            </tr>
          )}
          {rows.map(({ label, items, note }, row) => (
            <tr key={row} data-row={label}>
              <th scope="row">
                {label} <small>{conditionOf(label)}</small>
              </th>
              {columns?.map((_, at) => (
                <td key={at}>
                  <Item item={items[at] ?? null} />
                </td>
              ))}
              <td class={items.some(sizeOf) ? 'bar' : undefined}>
                {columns === undefined && items.map((item, at) => <Item key={at} item={item} />)}
                {note !== undefined && <small>{note}</small>}
              </td>
            </tr>
          ))}
        </table>
      )}
    </div>
  )
}

function Item({ item }: { readonly item: PictureItem | null }): JSX.Element {
  const { text, classes } = item === null ? { text: '', classes: 'item gap' } : lookOf(item)
  return (
    <span class={classes} style={{ flexGrow: sizeOf(item) }}>
      {text}
    </span>
  )
}

function sizeOf(item: PictureItem | null): number | undefined {
  return typeof item === 'string' ? undefined : item?.size
}

/** If the tree is too wide, its newest end is in sight, and the rest is reached by scrolling. */
function Tree({ tree }: { readonly tree: readonly PictureVertex[] }): JSX.Element {
  const cells = treeCells(tree)
  const isCompact = tree.every(({ item, note }) => !note && !(typeof item === 'string' ? item : item.text).includes('\n'))
  return (
    // biome-ignore lint/a11y/noNoninteractiveTabindex: a keyboard must be able to scroll the tree
    <div class="tree-box" tabIndex={0}>
      {isCompact && isBroad(cells) ? <TreeFromTop cells={cells} /> : <TreeFromLeft cells={cells} isCompact={isCompact} />}
    </div>
  )
}

function TreeFromLeft({ cells, isCompact }: { readonly cells: readonly TreeCell[]; readonly isCompact: boolean }): JSX.Element {
  return (
    <div class={isCompact ? 'tree compact' : 'tree'}>
      {cells.map(({ vertex, row, column, rise }) => (
        <div
          key={vertex.id}
          class={rise === null ? 'vertex' : rise === 0 ? 'vertex child' : 'vertex child branch'}
          data-vertex={vertex.id}
          style={{ gridArea: `${row + 1} / ${column + 1}`, '--rise': rise ?? 0 }}
        >
          <Item item={vertex.item} />
          {vertex.note && <small>{vertex.note}</small>}
        </div>
      ))}
    </div>
  )
}

function TreeFromTop({ cells }: { readonly cells: readonly TreeCell[] }): JSX.Element {
  const levels = treeLevels(cells, vertexWidthEm)
  const right = Math.max(...levels.flat().map(({ x, width }) => x + width / 2))
  return (
    <div class="tree-from-top" style={{ width: `${right}em` }}>
      {levels.map((level, depth) => (
        <div key={depth}>
          {depth > 0 && (
            <svg aria-hidden="true">
              {level.map(({ vertex, x, parentX }) => (
                <line key={vertex.id} class={styleOf(vertex.item)} x1={`${parentX}em`} y1="0" x2={`${x}em`} y2="100%" />
              ))}
            </svg>
          )}
          <div class="level">
            {level.map(({ vertex, x, width }) => (
              <div key={vertex.id} data-vertex={vertex.id} style={{ left: `${x - width / 2}em`, width: `${width}em` }}>
                <Item item={vertex.item} />
              </div>
            ))}
          </div>
        </div>
      ))}
    </div>
  )
}

function vertexWidthEm({ item }: PictureVertex): number {
  const { text, isBold = false } = lookOf(item)
  return textWidth(text, { px: 1, isBold }) + VERTEX_MARGIN_EM
}

function styleOf(item: PictureItem): string | undefined {
  return typeof item === 'string' ? undefined : item.style
}
