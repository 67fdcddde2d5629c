/** Moves each token of a compiler's output back to its line in the source, so that stack traces and guards need no source map. */
import { originalPositionFor, TraceMap } from '@jridgewell/trace-mapping'
import { getLineInfo, type Token, tokTypes } from 'acorn'
import { partitionPoint } from '../../binary-search.ts'
import { parseJavaScript } from './parse-javascript.ts'

/** A line break after these words would end the statement (ECMAScript, automatic semicolon insertion). */
const NO_BREAK_AFTER = /^(?:return|throw|yield|break|continue|async)$/
const NO_BREAK_BEFORE = [
  tokTypes.arrow,
  tokTypes.incDec,
  tokTypes.template,
  tokTypes.invalidTemplate,
  tokTypes.dollarBraceL,
  tokTypes.backQuote,
]

/** The code must end each statement with a semicolon, since its own line breaks are dropped. Throws SyntaxError with the source's `loc`. */
export function retainLines(code: string, sourceMap: string): string {
  const map = new TraceMap(sourceMap)
  const tokens = tokensOf(code, map)
  const lines = longestAscending(tokens.map(({ loc }) => (loc ? originalPositionFor(map, loc.start) : null)))
  const parts: string[] = []
  let line = 1
  let previous = { text: '', end: 0 }
  for (const [at, { type, start, end }] of tokens.entries()) {
    const text = code.slice(start, end)
    const mayBreak = !NO_BREAK_AFTER.test(previous.text) && !NO_BREAK_BEFORE.includes(type)
    const breaks = mayBreak ? Math.max(0, (lines.get(at) ?? 0) - line) : 0
    parts.push(breaks > 0 ? '\n'.repeat(breaks) : start > previous.end ? ' ' : '', text)
    line += breaks + text.split('\n').length - 1
    previous = { text, end }
  }
  return parts.join('')
}

function tokensOf(code: string, map: TraceMap): Token[] {
  const tokens: Token[] = []
  try {
    parseJavaScript(code, { sourceType: 'module', onToken: tokens })
  } catch (error) {
    // The compiler reports only errors of grammar, and not such as a name that is declared twice.
    if (!(error instanceof SyntaxError && 'pos' in error)) throw error
    throw Object.assign(error, { loc: { line: originalPositionFor(map, getLineInfo(code, Number(error.pos))).line ?? 1 } })
  }
  return tokens
}

interface Position {
  readonly line: number | null
  readonly column: number | null
}

/**
 * Returns the lines of a longest subsequence of ascending positions, by index. The compiler moves some code, such as a field's initialiser
 * into the constructor. Those tokens cannot keep their line, and must not push all later ones down.
 */
function longestAscending(positions: readonly (Position | null)[]): Map<number, number> {
  type Chain = { readonly at: number; readonly line: number; readonly column: number; readonly before: Chain | undefined }
  /** For each length, the chain with the earliest last position. */
  const chains: Chain[] = []
  for (const [at, position] of positions.entries()) {
    const { line = null, column = null } = position ?? {}
    if (line === null || column === null) continue
    const isEarlier = (chain: Chain | undefined): boolean => chain !== undefined && (chain.line - line || chain.column - column) < 0
    const length = partitionPoint(chains.length, (index) => isEarlier(chains[index]))
    // Of the tokens that come from one position, the first keeps its place.
    if (chains[length]?.line !== line || chains[length].column !== column) chains[length] = { at, line, column, before: chains[length - 1] }
  }
  const lines = new Map<number, number>()
  for (let chain = chains.at(-1); chain !== undefined; chain = chain.before) lines.set(chain.at, chain.line)
  return lines
}
