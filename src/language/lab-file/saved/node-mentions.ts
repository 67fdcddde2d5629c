/** Finds the words of a command that stand for one node, so that `save` can replace them. */
import { isNode } from '../../../protocol/endpoint-ids.ts'
import type { EndpointId } from '../../../protocol/machine.ts'
import type { ParsedCommand, SetExpr, SetItem } from '../../command-ast.ts'
import { innermostCommand } from '../../command-classification.ts'

/** A range of the command's text. */
export interface Span {
  readonly from: number
  readonly to: number
}

export interface Mention extends Span {
  readonly item: SetItem
  /** Whether the command accepts a role in this place, and resolves it at once. */
  readonly takesRole: boolean
}

/** Returns the mentions in the order of the text. */
export function mentionsOf(command: ParsedCommand): readonly Mention[] {
  const takesRole = !('command' in command) && !('expectation' in command)
  const inSets = [...new Set(setsIn(command))].flatMap((set) => wordsOf(command.text, set, takesRole))
  return [...inSets, ...comparedNode(command)].sort((a, b) => a.from - b.from)
}

export function spanOf({ column, text }: SetExpr): Span {
  return { from: column - 1, to: column - 1 + text.length }
}

export function idsOf({ items }: SetExpr): readonly EndpointId[] {
  return items.flatMap((item) => (item.kind === 'node' ? [item.id] : []))
}

function setsIn(part: unknown): readonly SetExpr[] {
  if (typeof part !== 'object' || part === null) return []
  if ('items' in part && 'column' in part && 'text' in part) return [part as SetExpr, ...setsIn((part as SetExpr).except)]
  return Object.values(part).flatMap(setsIn)
}

/** A default set, such as the `all` of `peek city`, is not in the text. An item with arguments may be several words. */
function wordsOf(line: string, set: SetExpr, takesRole: boolean): readonly Mention[] {
  const { from, to } = spanOf(set)
  const words = [...set.text.matchAll(/[^\s,(]+(?:\([^)]*\))?/g)]
  if (line.slice(from, to) !== set.text || words.length !== set.items.length) return []
  return words.flatMap((word, at) => {
    const item = set.items[at]
    return item === undefined ? [] : [{ item, takesRole, from: from + word.index, to: from + word.index + word[0].length }]
  })
}

/** Finds the `n2` of `expect leader = n2`. */
function comparedNode(command: ParsedCommand): readonly Mention[] {
  const inner = innermostCommand(command)
  if (!('expectation' in inner) || inner.expectation.claim.kind !== 'comparison') return []
  const { fact, operand } = inner.expectation.claim
  if (fact.kind !== 'mode' || operand.kind !== 'text' || operand.exact || !isNode(operand.text)) return []
  const from = command.text.lastIndexOf(operand.text)
  return from < 0 ? [] : [{ item: { kind: 'node', id: operand.text }, takesRole: false, from, to: from + operand.text.length }]
}
