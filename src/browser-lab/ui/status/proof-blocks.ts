import { printable } from '../../../util/text-width.ts'

export interface ProofBlock {
  /** A table keeps its columns. Other text may be wrapped. */
  readonly isTable: boolean
  readonly text: string
}

/** Divides the lines of a proof into paragraphs and tables. A line belongs to a table if it is indented, or has spaces that align it. */
export function proofBlocks(lines: readonly string[]): readonly ProofBlock[] {
  const blocks: ProofBlock[] = []
  for (const text of lines.map(printable)) {
    const isTable = /^ | {2}/.test(text)
    if (isTable && blocks.at(-1)?.isTable === true) blocks.push({ isTable, text: `${blocks.pop()?.text}\n${text}` })
    else if (text !== '') blocks.push({ isTable, text })
  }
  return blocks
}
