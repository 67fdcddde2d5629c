/** The student's choices for the parts of a move's pattern. No node is ever chosen for two arguments. */
import { formatMove, type MovePattern, type PatternPart } from '../../../language/challenge/move-pattern.ts'

/** The words of each part. A part that is left out has none. */
export type Choices = readonly (readonly string[])[]

function isNodeArgument({ option, takes }: PatternPart): boolean {
  return option === null && typeof takes === 'string'
}

export function offersOf({ parts }: MovePattern, part: PatternPart, nodes: readonly string[]): readonly string[] {
  if (typeof part.takes !== 'string') return part.takes
  const fixed = parts.flatMap(({ option, takes }) => (option === null && takes.length === 1 ? takes : []))
  return isNodeArgument(part) ? nodes.filter((id) => !fixed.includes(id)) : nodes
}

/** Returns the index of the side of a partition that takes all remaining nodes, or -1. */
function lastSide({ name, parts }: MovePattern, except = -1): number {
  const words = parts.flatMap(({ takes }) => takes)
  const namesAllSides = name === 'partition' && words.includes('|') && !words.includes('rest')
  return namesAllSides ? parts.findLastIndex(({ takes }, at) => takes === 'NODES' && at !== except) : -1
}

export function defaultChoices(pattern: MovePattern, nodes: readonly string[]): Choices {
  const singles = pattern.parts.filter((part, at) => isNodeArgument(part) && !part.isOptional && at !== lastSide(pattern))
  return pattern.parts.map((part, at) => {
    const offers = offersOf(pattern, part, nodes)
    if (at === lastSide(pattern)) return offers.slice(singles.length)
    const first = Math.max(0, singles.indexOf(part))
    return part.isOptional ? [] : offers.slice(first, first + 1)
  })
}

/** The nodes that the part gives up go to another side of a partition, or to the argument whose node it has taken. */
export function withChoice(pattern: MovePattern, choices: Choices, index: number, words: readonly string[]): Choices {
  const namesNodes = pattern.parts.map(isNodeArgument)
  const released = choices[index]?.filter((word) => !words.includes(word)) ?? []
  const emptied = choices.findIndex((own, at) => namesNodes[at] && own.length > 0 && own.every((word) => words.includes(word)))
  const receiver = emptied >= 0 ? emptied : lastSide(pattern, index)
  // The lab refuses a partition that leaves a node out.
  if (receiver < 0 && index === lastSide(pattern)) return choices
  return choices.map((own, at) => {
    if (at === index) return words
    if (!namesNodes[index] || !namesNodes[at]) return own
    return [...own.filter((word) => !words.includes(word)), ...(at === receiver ? released : [])]
  })
}

/** Returns null while a required part is empty. */
export function moveOf(pattern: MovePattern, choices: Choices): string | null {
  const values = choices.map((words) => words.toSorted().join(' ') || null)
  return pattern.parts.some(({ isOptional }, at) => !isOptional && values[at] === null) ? null : formatMove(pattern, values)
}
