/** Draws a lesson's text, without an element around it. */
import './rich.css'
import type { ComponentChild, JSX } from 'preact'
import type { RichNode, RichText } from '../../lesson/rich-text.ts'
import { Figure } from './Figure.tsx'
import { Term } from './Term.tsx'

/** An element that may scroll sideways takes the focus, so that the arrow keys can scroll it. */
const SCROLLABLE = { class: 'rich-block rich-scroll', role: 'group', tabIndex: 0 } as const

export function Rich({ text }: { readonly text: RichText }): JSX.Element {
  return <>{text.map(draw)}</>
}

function draw(node: RichNode, at: number): ComponentChild {
  if (typeof node === 'string') return node
  switch (node.kind) {
    case 'term':
      return <Term key={node.word} term={node} />
    case 'figure':
      return <Figure key={`${at} ${node.lesson} ${node.source}`} figure={node} />
    case 'link':
      return (
        <a class="rich-link" href={node.href} target={node.href.startsWith('#') ? undefined : '_blank'} rel="noopener noreferrer">
          {node.children.map(draw)}
        </a>
      )
    case 'table':
      return drawTable(node.rows)
    case 'pre':
      return <pre {...SCROLLABLE}>{node.children.map(draw)}</pre>
    case 'ol':
      return (
        <ol class="rich-block" start={node.start}>
          {node.children.map(draw)}
        </ol>
      )
    case 'p':
    case 'ul':
    case 'blockquote':
      return <node.kind class="rich-block">{node.children.map(draw)}</node.kind>
    case 'code':
      return <code class="rich-code">{node.children.map(draw)}</code>
    case 'br':
    case 'hr':
      return <node.kind />
    default:
      return <node.kind>{node.children.map(draw)}</node.kind>
  }
}

function drawTable([head = [], ...body]: readonly (readonly RichText[])[]): JSX.Element {
  const drawHeader = (cell: RichText): JSX.Element => (cell.length === 0 ? <td /> : <th scope="col">{cell.map(draw)}</th>)
  const drawCell = (cell: RichText): JSX.Element => <td>{cell.map(draw)}</td>
  const drawRow = (row: readonly RichText[]): JSX.Element => <tr>{row.map(drawCell)}</tr>
  return (
    <div {...SCROLLABLE}>
      <table>
        <thead>
          <tr>{head.map(drawHeader)}</tr>
        </thead>
        <tbody>{body.map(drawRow)}</tbody>
      </table>
    </div>
  )
}
